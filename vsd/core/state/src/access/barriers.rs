//! The rules of folders that keep one caller out, in a form that a list can ask for every video.

use std::iter;

use vs_library::folder::FolderPath;

use crate::meta::table::FolderRule;

/// The folder rules that deny one caller access, as a tree of folders. A lookup ends at the first folder below which
/// there is no rule, and so stays cheap with a thousand rules.
#[derive(Clone, Debug, Default)]
pub(super) struct Barriers {
    rules: Vec<FolderRule>,
    /// Sorted by [`name_order`].
    subfolders: Vec<(String, Self)>,
}

impl Barriers {
    pub(super) fn new<'a>(rules: impl Iterator<Item = &'a FolderRule>) -> Self {
        let mut top = Self::default();
        for rule in rules {
            let folder = rule.folder.names().fold(&mut top, Self::subfolder_mut);
            folder.rules.push(rule.clone());
        }
        top
    }

    /// Returns the rules of `folder` and its ancestors, whoever has set them.
    pub(super) fn around<'a>(
        &'a self,
        folder: &'a FolderPath,
    ) -> impl Iterator<Item = &'a FolderRule> {
        let mut names = folder.as_str().as_bytes().split(|byte| *byte == b'/');
        let downwards = iter::successors(Some(self), move |above| {
            if above.subfolders.is_empty() {
                return None;
            }
            Some(&above.subfolders[above.position_of(names.next()?).ok()?].1)
        });
        downwards.flat_map(|folder| &folder.rules)
    }

    fn subfolder_mut(&mut self, name: &str) -> &mut Self {
        let at = self.position_of(name.as_bytes()).unwrap_or_else(|at| {
            self.subfolders.insert(at, (name.to_owned(), Self::default()));
            at
        });
        &mut self.subfolders[at].1
    }

    fn position_of(&self, name: &[u8]) -> Result<usize, usize> {
        self.subfolders
            .binary_search_by_key(&name_order(name), |(known, _)| name_order(known.as_bytes()))
    }
}

/// Orders names by their length first, which settles most comparisons.
fn name_order(name: &[u8]) -> (usize, &[u8]) {
    (name.len(), name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_look_up_finds_the_rules_that_a_scan_finds() {
        let paths = ["Kids2", "Kids/Süß/Old", "", "Kids", "Kids 2", "Kids/Süß", "Kids", "Films"];
        let rules = paths.map(|path| FolderRule {
            folder: FolderPath::of_tag(path),
            owner: None,
            viewers: [].into(),
            set_ms: 0,
        });
        let barriers = Barriers::new(rules.iter());

        for folder in paths.into_iter().chain(["Kids/Süßes", "Z/Kids"]).map(FolderPath::of_tag) {
            let mut scanned = Vec::from_iter(rules.iter().filter(|it| it.folder.contains(&folder)));
            scanned.sort_by_key(|rule| &rule.folder);
            assert_eq!(Vec::from_iter(barriers.around(&folder)), scanned, "{folder}");
        }
    }
}
