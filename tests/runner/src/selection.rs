//! Which tests the words on the command line select, and what has to be built for them.

use std::collections::BTreeSet;

use crate::workspace::{Package, TargetKind};

/// The package of the black-box tests, and their program.
pub(crate) const BLACK_BOX_PACKAGE: &str = "vs-tests";
const BLACK_BOX_TARGET: &str = "black-box";
/// What the names of the browser tests have in place of a package.
const BROWSER: &str = "browser";
/// The package that is built from a patched copy of the sources.
pub(crate) const SIMULATOR: &str = "vs-sim";

/// One word of the command line.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Word {
    /// The beginning of the names of a subject with real processes, or of browser tests.
    BlackBox(String),
    /// The beginning of the names of a package's tests.
    Package { package: String, prefix: String },
    /// Any part of a name. Only the built tests know where it occurs.
    Anywhere(String),
}

impl Word {
    /// `subjects` are the folders of the black-box tests.
    pub(crate) fn parse(word: &str, packages: &[Package], subjects: &BTreeSet<String>) -> Self {
        let mut parts = word.split("::");
        let first = parts.next().unwrap_or_default();
        let second = parts.next();

        match second {
            Some(_) if first == BROWSER => Self::BlackBox(word.to_owned()),
            Some(_) if subjects.contains(first) => {
                Self::BlackBox(format!("{BLACK_BOX_PACKAGE}::{word}"))
            }
            Some(second) if first == BLACK_BOX_PACKAGE && subjects.contains(second) => {
                Self::BlackBox(word.to_owned())
            }
            Some(_) if packages.iter().any(|package| package.name == first) => {
                Self::Package { package: first.to_owned(), prefix: word.to_owned() }
            }
            _ => Self::Anywhere(word.to_owned()),
        }
    }

    pub(crate) fn selects(&self, test_name: &str) -> bool {
        match self {
            Self::BlackBox(prefix) | Self::Package { prefix, .. } => test_name.starts_with(prefix),
            Self::Anywhere(part) => test_name.contains(part),
        }
    }
}

/// What has to be built.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Needs {
    /// All tests but the simulator's. The next two fields then do not matter.
    pub(crate) whole_workspace: bool,
    /// The packages whose unit tests are wanted.
    pub(crate) libraries: BTreeSet<String>,
    /// Test programs outside a library. They start the three programs, so they need those too.
    pub(crate) test_targets: BTreeSet<String>,
    pub(crate) simulator: bool,
}

impl Needs {
    pub(crate) fn of(words: &[Word], packages: &[Package]) -> Self {
        let mut needs = Self { whole_workspace: words.is_empty(), ..Self::default() };
        for word in words {
            match word {
                Word::BlackBox(_) => needs.add_test_target(BLACK_BOX_TARGET),
                Word::Package { package, .. } if package == SIMULATOR => needs.simulator = true,
                Word::Package { package, .. } => {
                    let named = packages.iter().filter(|known| known.name == *package);
                    named.for_each(|package| needs.add_package(package));
                }
                Word::Anywhere(part) => {
                    needs.whole_workspace = true;
                    needs.simulator |= part.contains(SIMULATOR);
                }
            }
        }
        needs
    }

    fn add_test_target(&mut self, name: &str) {
        self.test_targets.insert(name.to_owned());
    }

    fn add_package(&mut self, package: &Package) {
        for target in package.targets.iter().filter(|target| target.has_tests) {
            match target.kind[..] {
                [TargetKind::Lib] => drop(self.libraries.insert(package.name.clone())),
                [TargetKind::Test] => self.add_test_target(&target.name),
                _ => self.whole_workspace = true,
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workspace::Target;

    fn package(name: &str, targets: &[(&str, TargetKind)]) -> Package {
        let target = |(name, kind): &(&str, TargetKind)| Target {
            name: (*name).to_owned(),
            kind: vec![*kind],
            has_tests: true,
        };
        Package {
            id: name.to_owned(),
            name: name.to_owned(),
            manifest_path: "Cargo.toml".into(),
            targets: targets.iter().map(target).collect(),
        }
    }

    fn packages() -> [Package; 4] {
        [
            package("vsd-search", &[("vsd_search", TargetKind::Lib)]),
            package("vsctl", &[("vsctl", TargetKind::Lib), ("daemon", TargetKind::Test)]),
            package("vs-tests", &[("vs_tests", TargetKind::Lib), ("black-box", TargetKind::Test)]),
            package("vs-sim", &[("vs_sim", TargetKind::Lib)]),
        ]
    }

    fn word(text: &str) -> Word {
        Word::parse(text, &packages(), &names(&["search"]))
    }

    fn needs(text: &str) -> Needs {
        Needs::of(&Vec::from_iter(text.split_whitespace().map(word)), &packages())
    }

    fn names(names: &[&str]) -> BTreeSet<String> {
        names.iter().map(|name| (*name).to_owned()).collect()
    }

    #[test]
    fn a_subject_needs_only_the_black_box_tests() {
        let black_box = Needs { test_targets: names(&["black-box"]), ..Needs::default() };
        for text in ["search::", "search::index::a_test", "vs-tests::search::", "browser::play"] {
            assert_eq!(needs(text), black_box, "{text}");
        }
    }

    #[test]
    fn a_subject_selects_no_module_of_the_same_name_elsewhere() {
        assert!(word("search::").selects("vs-tests::search::index::a_test"));
        assert!(!word("search::").selects("vsd-search::find::a_test"));
        assert!(!word("search::").selects("vsctl::commands::search::a_test"));
    }

    #[test]
    fn a_package_needs_only_its_own_tests() {
        let search = Needs { libraries: names(&["vsd-search"]), ..Needs::default() };
        assert_eq!(needs("vsd-search::find::"), search);

        let both = needs("vsctl:: vsd-search::");
        assert_eq!(both.libraries, names(&["vsctl", "vsd-search"]));
        assert_eq!(both.test_targets, names(&["daemon"]));

        assert_eq!(needs("vs-sim::"), Needs { simulator: true, ..Needs::default() });
    }

    #[test]
    fn any_other_word_needs_all_but_the_simulator() {
        let all = Needs { whole_workspace: true, ..Needs::default() };
        for text in ["", "search", "trash", "find::"] {
            assert_eq!(needs(text), all, "{text}");
        }
        assert!(word("find::").selects("vsd-search::find::a_test"));
    }
}
