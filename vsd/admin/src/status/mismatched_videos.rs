//! The videos whose copied tracks have failed the background check, as a problem of the cluster.

use vs_core::text::counted;

use super::problems::{Problem, Subject};

/// The videos that `vsctl status` names.
const TITLES_MAX: usize = 5;

#[derive(Debug, Default)]
pub(crate) struct MismatchedVideos {
    count: usize,
    titles: Vec<String>,
}

impl MismatchedVideos {
    /// Adds so many videos of one asset. `titles` is called only while more are named.
    pub(crate) fn add<E>(
        &mut self,
        videos: usize,
        titles: impl FnOnce() -> Result<Vec<String>, E>,
    ) -> Result<(), E> {
        self.count += videos;
        if self.titles.len() < TITLES_MAX {
            self.titles.extend(titles()?.iter().map(|title| format!("\"{title}\"")));
            self.titles.truncate(TITLES_MAX);
        }
        Ok(())
    }

    pub(crate) fn problem(&self) -> Option<Problem> {
        if self.count == 0 {
            return None;
        }

        let mut titles = self.titles.join(", ");
        if self.count > self.titles.len() {
            titles += &format!(" and {} more", self.count - self.titles.len());
        }
        let what = format!("{} may not play correctly", counted(self.count, "video"));
        let remedy = "`vsctl show TITLE` says why, and what to do";
        Some(Problem::warning(Subject::Videos, what, remedy).with_detail(&titles))
    }
}
