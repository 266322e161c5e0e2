//! The lines that end an upload, a move or a change of viewers: where the videos are, and who sees
//! them.

use std::{cmp::Reverse, collections::BTreeMap};

use vs_core::{
    error::ErrorCode,
    limit::PAGE_ITEMS_MAX,
    text::{counted, sanitize},
};
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsctl_base::calls::fetch_audiences;
use vsctl_terminal::app::App;

const LINES_MAX: usize = 10;

/// Prints them for these videos, of which it needs the whole ids.
pub(crate) async fn print_for_videos(ids: &[String], app: &App) {
    let requests = ids
        .chunks(PAGE_ITEMS_MAX as usize)
        .map(|page| v1::GetAudiencesRequest { videos: page.to_vec(), ..Default::default() });
    print(requests.collect(), app).await;
}

/// Prints them for the videos in a folder and below it.
pub(crate) async fn print_for_folder(folder: &str, app: &App) {
    let request = v1::GetAudiencesRequest { folder: Some(folder.to_owned()), ..Default::default() };
    print(vec![request], app).await;
}

/// The change is made by now, so a failure is only a warning.
async fn print(requests: Vec<v1::GetAudiencesRequest>, app: &App) {
    if app.dry_run || app.style.quiet {
        return;
    }
    match fetch_audiences(requests, app).await {
        Ok(audiences) => lines(&audiences).iter().for_each(|line| app.ui.message(line)),
        // The change may have hidden the videos from the caller, and not every token may ask.
        Err(failure) if matches!(failure.code, ErrorCode::NotFound | ErrorCode::Denied) => {}
        Err(failure) => app.ui.message(&format!("! cannot check visibility: {}", failure.what)),
    }
}

/// One line for each folder at the top and set of people, the one with the most videos first.
fn lines(audiences: &v1::GetAudiencesResponse) -> Vec<String> {
    let mut by_people: BTreeMap<_, (u64, FolderPath)> = BTreeMap::new();
    for placement in &audiences.placements {
        let folder = FolderPath::of_tag(&placement.folder);
        let key = (placement.folder.split('/').next(), &placement.seen_by);
        let (videos, around) = by_people.entry(key).or_insert((0, folder.clone()));
        *videos += placement.videos;
        while !around.contains(&folder) {
            *around = around.parent();
        }
    }

    let mut sets = Vec::from_iter(by_people);
    sets.sort_by_key(|(_, (videos, _))| Reverse(*videos));
    let others = sets.split_off(sets.len().min(LINES_MAX));
    let further =
        audiences.further_videos + others.iter().map(|(_, (videos, _))| videos).sum::<u64>();

    let mut lines = Vec::new();
    for ((_, seen_by), (videos, folder)) in sets {
        let videos = counted(videos, "video");
        lines.push(sanitize(&format!("  {videos} in {folder}, seen by {seen_by}")));
    }
    if further > 0 {
        lines.push(format!("  for {}, see `vsctl show ID`", counted(further, "other video")));
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn folders_that_the_same_people_see_are_summed_up() {
        let placement = |folder: &str, videos, seen_by: &str| v1::Placement {
            folder: folder.to_owned(),
            videos,
            seen_by: seen_by.to_owned(),
        };
        let placements = vec![
            placement("", 1, "ana and ben"),
            placement("Films/Old", 2, "ana and ben"),
            placement("Films/New", 3, "ana and ben"),
        ];

        let lines = lines(&v1::GetAudiencesResponse { placements, ..Default::default() });

        assert_eq!(
            lines,
            ["  5 videos in Films, seen by ana and ben", "  1 video in /, seen by ana and ben"]
        );
    }
}
