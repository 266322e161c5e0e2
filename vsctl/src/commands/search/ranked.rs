//! `vsctl search`: the best matches first, with the moments at which the words are said or seen.

use clap::Args;
use vs_client::{cli::OutputFormat, rpc};
use vs_core::{
    error::{Exit, Failure},
    limit::PAGE_ITEMS_MAX,
    text::sanitize,
    unit::format_length,
};
use vs_json::query::PageToken;
use vs_wire::v1;
use vsctl_base::text::short_id;
use vsctl_terminal::{app::App, output};

use crate::{
    commands::{
        files::list::mention_matches,
        ls::{self, LsArgs},
        posters,
    },
    tables::search::{FOUND_VIDEOS, FoundRow},
};

pub(crate) const AFTER_HELP: &str = "\
Examples:
  vsctl search coast episode 10
  vsctl search '\"happy birthday\"' --folder Family
  vsctl search --seen child on a red bicycle 2019

Ignores case and accents, and tolerates a typo in a title. With -q, --watch or
status=trashed, a search of words lists the same videos as `vsctl find`.";

#[derive(Args, Debug)]
pub(crate) struct SearchArgs {
    #[command(flatten)]
    pub(crate) list: LsArgs,
    /// Find the moments whose picture fits the words
    #[arg(long, conflicts_with_all = ["watch", "as_account", "files"])]
    seen: bool,
}

/// Runs `vsctl search`.
pub(crate) async fn run(
    SearchArgs { list: args, seen }: SearchArgs,
    app: &App,
) -> anyhow::Result<Exit> {
    // Scripts pipe bare ids into `rm`, so those must not grow by near matches, which only `--seen` asks for.
    let list = args.to_query(app)?;
    let is_ranked = app.style.format != OutputFormat::Name
        && !args.watch
        && !args.file_list.files
        && !list.filter.wants_trash();
    let ranked_offset = if is_ranked || seen { list.from.offset() } else { None };
    let Some(offset) = ranked_offset else {
        return ls::run(args, app).await;
    };
    FOUND_VIDEOS.check(&app.style)?;

    let found = fetch(&args, seen, offset, list.limit, app).await?;
    app.print_staleness(found.age_ms);
    if !found.notice.is_empty() {
        app.ui.message(&format!("! {}", sanitize(&found.notice)));
    }

    let next = found.next_offset(offset).map(|next| PageToken::at_offset(next).to_text());
    if args.posters {
        posters::draw(&Vec::from_iter(found.videos().cloned()), app).await?;
    } else {
        let rows: Vec<_> = found.videos().map(FoundRow::new).collect();
        output::list(&app.style, &FOUND_VIDEOS, &rows, next.as_deref())?;
    }
    app.print_next_page(next.as_deref());

    let has_videos = found.videos().next().is_some();
    let looks_for_files =
        app.style.is_for_people() && !seen && offset == 0 && !args.words.is_empty();
    let has_files = looks_for_files && mention_matches(&args.folder, &args.words, app).await;

    if app.style.is_for_people() && (has_videos || !has_files) {
        print_advice(&found, seen, app);
    }
    Ok(Exit::Ok)
}

/// Up to `count` matches, in as many calls as that takes.
async fn fetch(
    args: &LsArgs,
    seen: bool,
    offset: u64,
    count: usize,
    app: &App,
) -> Result<v1::BrowseResponse, Failure> {
    let mut entries = Vec::new();
    loop {
        let request = v1::FindRequest {
            text: args.words.join(" "),
            filter: args.filter.clone(),
            folder: args.folder.clone(),
            sort: args.sort.clone().unwrap_or_default(),
            offset: offset.saturating_add(entries.len() as u64),
            limit: u32::try_from(count - entries.len()).unwrap_or(u32::MAX).min(PAGE_ITEMS_MAX),
            consistency: app.consistency(),
            seen,
            ..Default::default()
        };
        let page_offset = request.offset;
        let mut page = app.query_long_running(request, rpc!(search.find)).await?;

        let is_last = page.next_offset(page_offset).is_none();
        entries.append(&mut page.entries);
        if is_last || entries.len() >= count {
            return Ok(v1::BrowseResponse { entries, ..page });
        }
    }
}

fn print_advice(found: &v1::BrowseResponse, seen: bool, app: &App) {
    let Some(first) = found.videos().next() else {
        let advice = if seen {
            "describe the picture in other English words"
        } else {
            "try fewer words, no quotes, or no filter"
        };
        return app.ui.message(&format!("no matches; {advice}"));
    };
    // The table may have cut the excerpt short.
    if let Some(moment) = &first.best_moment {
        let short_id = short_id(&first.id);
        let quote =
            if seen { String::new() } else { format!("“{}”\n", sanitize(&moment.excerpt)) };
        app.ui.message(&format!(
            "{quote}  play it: vsplay {short_id} --start {}",
            format_length(moment.start_ms / 1_000 * 1_000)
        ));
    }
}
