//! The rules of folders that keep one caller out, in a form that a list can ask for every video.

use vs_library::folder::FolderPath;

use crate::meta::table::FolderRule;

/// The folder rules that deny one caller access. Sorted by folder, so that a lookup stays cheap
/// with a thousand rules.
#[derive(Clone, Debug, Default)]
pub(super) struct Barriers(Vec<FolderRule>);

impl Barriers {
    pub(super) fn new<'a>(rules: impl Iterator<Item = &'a FolderRule>) -> Self {
        let mut rules: Vec<_> = rules.cloned().collect();
        rules.sort_by(|a, b| a.folder.cmp(&b.folder));
        Self(rules)
    }

    /// Returns the rules of `folder` and its ancestors, whoever has set them.
    pub(super) fn around<'a>(
        &'a self,
        folder: &'a FolderPath,
    ) -> impl Iterator<Item = &'a FolderRule> {
        let path = if self.0.is_empty() { "" } else { folder.as_str() };
        let is_end_of_name =
            move |at: &usize| *at == 0 || path.as_bytes().get(*at).is_none_or(|byte| *byte == b'/');
        (0..=path.len()).filter(is_end_of_name).flat_map(move |end| self.of(&path[..end]))
    }

    fn of<'a>(&'a self, path: &'a str) -> impl Iterator<Item = &'a FolderRule> {
        let first = self.0.partition_point(|rule| rule.folder.as_str() < path);
        self.0[first..].iter().take_while(move |rule| rule.folder.as_str() == path)
    }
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
