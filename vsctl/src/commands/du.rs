//! `vsctl du`: what takes the space, by folder, and what deleting it would free.

use clap::Args;
use clap_complete::ArgValueCompleter;
use serde_json::Value;
use vs_client::{cli::OutputFormat, rpc};
use vs_core::{error::Exit, text::counted};
use vs_json::values::non_empty;
use vs_wire::v1::{self, folder_space::Kind};
use vsctl_terminal::{
    app::App,
    output::{
        self,
        human::text,
        schema::{Column, Schema, keys, row},
        style::Style,
    },
};

use crate::completion;

const AFTER_HELP: &str = "\
Examples:
  vsctl du
  vsctl du Family/2019 -o json

SIZE is that of one copy, and STORED includes replicas and parity. FREES is what
deleting the videos gives back, once they have left the trash. Bytes that videos
share count once in each row.";

/// Show what takes the space, by folder
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct DuArgs {
    /// The folder to look into [default: the whole library]
    #[arg(add = ArgValueCompleter::new(completion::folders))]
    folder: Option<String>,
}

row! {
    struct SpaceRow(part: &v1::FolderSpace) {
        folder: Option<String> = non_empty(&part.folder),
        kind: &'static str = match part.kind() {
            Kind::Subfolder => "subfolder",
            Kind::Own => "own",
            Kind::Trash => "trash",
            Kind::Total => "total",
        },
        videos: u64 = part.videos,
        logical_bytes: u64 = part.logical_bytes,
        physical_bytes: u64 = part.physical_bytes,
        tier_bytes: u64 = part.tier_bytes,
        freed_bytes: u64 = part.freed_bytes,
    }
}

static SPACE: Schema = Schema {
    id: "folder",
    keys: keys::<SpaceRow>,
    columns: &[
        Column::custom("folder", "FOLDER", show_part).elastic(),
        Column::number("videos", "VIDEOS"),
        Column::bytes("logical_bytes", "SIZE"),
        Column::bytes("physical_bytes", "STORED").essential(),
        Column::bytes("tier_bytes", "TIERS").on_screen_if(|part| part["tier_bytes"] != 0),
        Column::bytes("freed_bytes", "FREES").essential(),
    ],
};

fn show_part(part: &Value, _: &Style) -> String {
    match part["kind"].as_str() {
        Some("own") => "(here)".to_owned(),
        Some("trash") => "(trash)".to_owned(),
        Some("total") => "(total)".to_owned(),
        _ => text(part, "folder"),
    }
}

/// Runs `vsctl du`.
pub(crate) async fn run(args: DuArgs, app: &App) -> anyhow::Result<Exit> {
    SPACE.check(&app.style)?;
    let folder = args.folder.unwrap_or_default();
    let request = v1::GetDiskUsageRequest { folder, consistency: app.consistency() };
    let mut usage = app.query(request, rpc!(library.get_disk_usage)).await?;
    app.print_staleness(usage.age_ms);

    // Bare names get piped into other commands, where the folder itself would mean all of it.
    if app.style.format == OutputFormat::Name {
        usage.parts.retain(|part| part.kind() == Kind::Subfolder);
    }
    let rows = Vec::from_iter(usage.parts.iter().map(SpaceRow::new));
    output::list(&app.style, &SPACE, &rows, None)?;

    if usage.omitted > 0 {
        let omitted = counted(usage.omitted, "smaller folder");
        app.ui.message(&format!("note: the total includes {omitted}"));
    }
    Ok(Exit::Ok)
}
