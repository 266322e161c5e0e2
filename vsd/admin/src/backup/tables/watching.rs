//! Positions, preferred languages and the marks to skip in a backup. A restore replaces no newer position, and no
//! preference that is set.

use serde::{Deserialize, Serialize};
use vs_core::{error::Failure, id::VideoId, limit::PAGE_ITEMS_MAX};
use vs_library::{marks::Skips, watching::Languages};
use vs_wire::v1;
use vsd_core_state::meta::{
    LibraryCommand, View,
    table::{Progress, ViewerId},
};

use super::plan::{Planner, Table, after_videos, cursor_of, page_of, saved_row};
use crate::backup::names::name_of_viewer;

#[derive(Debug, Serialize, Deserialize)]
struct SavedPosition {
    account: String,
    video: VideoId,
    position_ms: u64,
    watched: bool,
    at_ms: u64,
}

pub(super) struct Positions;

impl Table for Positions {
    fn describe(&self) -> v1::BackupTable {
        after_videos("position")
    }

    fn save(&self, view: &View<'_>, page_token: &str, _: u64) -> Result<v1::SavedRows, Failure> {
        let page = view.all_progress(cursor_of(page_token)?, PAGE_ITEMS_MAX)?;
        let next = page.get(PAGE_ITEMS_MAX as usize - 1).map(|(key, _)| *key);

        let mut rows = Vec::new();
        for ((viewer, video), Progress { position_ms, is_watched, at_ms }) in page {
            let Some(account) = name_of_viewer(view, viewer)? else { continue };
            let key = format!("{account}:{video}");
            let saved = SavedPosition { account, video, position_ms, watched: is_watched, at_ms };
            rows.push(v1::SavedRow { video: video.to_string(), ..saved_row(key, &saved) });
        }
        Ok(page_of(rows, next))
    }

    fn restore(&self, planner: &mut Planner<'_>) -> Result<(), Failure> {
        let mut reports = Vec::new();
        for SavedPosition { account, video, position_ms, watched, at_ms } in planner.values()? {
            let viewer = planner.ids.viewer(&planner.view, &account)?;
            let progress = Progress { position_ms, is_watched: watched, at_ms };
            reports.extend(viewer.map(|viewer| (viewer, video, progress)));
        }

        if !reports.is_empty() {
            planner.fill("positions", LibraryCommand::ProgressPut { reports });
        }
        Ok(())
    }
}

#[derive(Debug, Serialize, Deserialize)]
struct SavedPreferences {
    account: String,
    languages: Languages,
    #[serde(default)]
    skips: Skips,
}

pub(super) struct Preferences;

impl Table for Preferences {
    fn describe(&self) -> v1::BackupTable {
        after_videos("preference")
    }

    fn save(&self, view: &View<'_>, _: &str, _: u64) -> Result<v1::SavedRows, Failure> {
        let mut viewers = Vec::from_iter(view.accounts()?.iter().map(ViewerId::of));
        if !viewers.contains(&ViewerId::FIRST) {
            viewers.push(ViewerId::FIRST);
        }

        let mut rows = Vec::new();
        for viewer in viewers {
            let languages = view.languages(viewer)?;
            let skips = view.skips(viewer)?;
            if let Some(account) = name_of_viewer(view, viewer)?
                && (languages != Languages::default() || !skips.is_empty())
            {
                rows.push(saved_row(
                    account.clone(),
                    &SavedPreferences { account, languages, skips },
                ));
            }
        }
        Ok(v1::SavedRows { rows, ..Default::default() })
    }

    fn restore(&self, planner: &mut Planner<'_>) -> Result<(), Failure> {
        for SavedPreferences { account, languages, skips } in planner.values()? {
            let Some(viewer) = planner.ids.viewer(&planner.view, &account)? else { continue };

            let own = planner.view.languages(viewer)?;
            if own == Languages::default() && own != languages {
                planner.fill(
                    "preferred languages",
                    LibraryCommand::LanguagesSet { viewer, languages },
                );
            }
            if !skips.is_empty() && planner.view.skips(viewer)?.is_empty() {
                planner.fill("the marks to skip", LibraryCommand::SkipsSet { viewer, skips });
            }
        }
        Ok(())
    }
}
