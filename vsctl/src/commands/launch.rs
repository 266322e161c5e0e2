//! `vsctl play` and `vsctl open`: hand a video to the terminal player or to a browser.

use std::{env, ffi::OsString, os::unix::process::CommandExt, process::Command};

use clap::Args;
use clap_complete::ArgValueCompleter;
use vs_client::cli::Origin;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::sanitize,
};
use vsctl_base::calls::identity;
use vsctl_terminal::{
    app::App,
    output::{
        self,
        schema::{Schema, keys, row},
    },
    vsplay,
};

use super::names::find_video;
use crate::completion;

const OPEN_AFTER_HELP: &str = "\
Examples:
  vsctl open
  vsctl open @last

Prints the URL and opens it with $BROWSER, or xdg-open if there is a display.";

/// Play videos in the terminal, with vsplay
#[derive(Args, Debug)]
#[command(after_help = "Examples:\n  vsctl play @last\n  vsctl play 8f3c2a1e --start 1:30")]
pub(crate) struct PlayArgs {
    /// Videos, followed by any vsplay options [default: the library]
    #[arg(value_name = "ID", allow_hyphen_values = true)]
    #[arg(add = ArgValueCompleter::new(completion::videos))]
    words: Vec<OsString>,
}

/// Open a video or the library in a browser
#[derive(Args, Debug)]
#[command(after_help = OPEN_AFTER_HELP)]
pub(crate) struct OpenArgs {
    /// Id, unique prefix, exact title or @last
    #[arg(add = ArgValueCompleter::new(completion::videos))]
    pub(crate) id: Option<String>,
}

row! {
    struct PageRow(url: &str) {
        url: String = url.to_owned(),
    }
}

static PAGE: Schema = Schema { id: "url", keys: keys::<PageRow>, columns: &[] };

/// Replaces this process by `vsplay`, which so gets the terminal and its signals.
pub(crate) fn play(args: PlayArgs, app: &App) -> anyhow::Result<Exit> {
    if app.dry_run {
        app.ui.plan("plan: start vsplay");
        return Ok(Exit::Ok);
    }

    // The words after the first video were not parsed, and may have connection flags of their own.
    let mut player = Command::new(vsplay::path());
    let names_context = has_flag(&args.words, &["-C", "--context"]);
    let names_endpoint = has_flag(&args.words, &["-e", "--endpoint"]);
    let connection = &app.connection;
    if !names_endpoint && (!names_context || matches!(connection.endpoints.origin, Origin::Flag(_)))
    {
        player.args(["--endpoint", &connection.endpoints.value.join(",")]);
    }
    if !names_context && !names_endpoint {
        player.args(vsplay::context_flag(app));
    }
    if !has_flag(&args.words, &["--token-file"]) {
        player.args(vsplay::token_flag(app));
    }
    if app.connection.stale.value {
        player.env("VSPLAY_STALE", "true");
    }

    let error = player.args(args.words).exec();
    Err(Failure::new(ErrorCode::LocalFile, "cannot run vsplay")
        .because(error)
        .hint("install it in the same directory as vsctl")
        .into())
}

fn has_flag(words: &[OsString], spellings: &[&str]) -> bool {
    words.iter().any(|word| spellings.iter().any(|flag| word.to_string_lossy().starts_with(flag)))
}

/// Prints the address of a page, and replaces this process by a browser if there is one.
pub(crate) async fn open(args: OpenArgs, app: &App) -> anyhow::Result<Exit> {
    let path = match &args.id {
        Some(typed) => format!("watch/{}", find_video(typed, app).await?.id),
        None => String::new(),
    };
    let url = sanitize(&format!("{}/{path}", identity(app).await?.web_url));

    // The address comes from the server, and xdg-open would start other programs for other schemes.
    if !url.starts_with("http://") && !url.starts_with("https://") {
        return Err(Failure::new(
            ErrorCode::NotSupported,
            "the node has no web address configured",
        )
        .hint("set gateway.url in its configuration")
        .into());
    }
    output::item(&app.style, &PAGE, &PageRow::new(&url), |_, _| format!("{url}\n"))?;
    if !app.style.is_for_people() || app.dry_run {
        return Ok(Exit::Ok);
    }
    let Some(browser) = browser() else {
        return Ok(Exit::Ok);
    };
    let error = Command::new(&browser).arg(url).exec();
    Err(Failure::new(ErrorCode::LocalFile, format!("cannot run {}", browser.display()))
        .because(error)
        .hint("open the address yourself, or set BROWSER to the name of a program")
        .into())
}

fn browser() -> Option<OsString> {
    let has_display = ["DISPLAY", "WAYLAND_DISPLAY"].iter().any(|name| env::var_os(name).is_some());
    env::var_os("BROWSER")
        .filter(|name| !name.is_empty())
        .or(has_display.then(|| "xdg-open".into()))
}
