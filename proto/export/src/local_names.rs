//! Finds a local name for each uploaded one, on a file system that may not hold them all.
//!
//! exFAT refuses characters such as `:` and ignores case, and most file systems refuse names of over 255 bytes. The rules differ
//! between drivers, so an unusual name is tried in a temporary folder.

use std::{
    collections::HashMap,
    fs::{self, File},
    path::{Path, PathBuf},
};

use tempfile::TempDir;
use vs_core::hash::Hash;
use vs_library::{
    file_names::portable_name,
    kept::{numbering::split_extension, path::KeptPath},
};

use crate::written_files::lower_case;

const NAME_BYTES_MAX: usize = 255;
/// Every file system holds an ordinary name of this length. The strictest is eCryptfs.
const SAFE_NAME_BYTES: usize = 143;
const SUBSTITUTE_STEM_BYTES: usize = 100;
const SUBSTITUTE_EXTENSION_BYTES: usize = 16;

/// The local path of each file and folder.
#[derive(Debug, Default)]
pub(crate) struct LocalNames {
    /// Relative to the top.
    paths: HashMap<KeptPath, PathBuf>,
    /// The files and folders whose own names were replaced.
    pub(crate) substituted: Vec<KeptPath>,
}

/// What a file system does with names.
pub(crate) trait NameRules {
    /// Whether a file gets exactly this name.
    fn holds(&self, name: &Path) -> bool;

    fn ignores_case(&self) -> bool;
}

/// Tries names in a temporary folder on the target. Without one, as in a dry run, it knows only the usual length limit.
pub(crate) struct Probe(Option<TempDir>);

impl Probe {
    pub(crate) fn inside(root: Option<&Path>) -> Self {
        Self(root.and_then(|root| TempDir::with_prefix_in(".vsctl-", root).ok()))
    }

    /// Creates a file, and returns what `look` finds while it exists.
    fn with_file(folder: &Path, name: &Path, look: impl FnOnce() -> bool) -> bool {
        let found = File::create(folder.join(name)).is_ok() && look();
        let _ = fs::remove_file(folder.join(name));
        found
    }
}

impl NameRules for Probe {
    fn holds(&self, name: &Path) -> bool {
        let Some(folder) = &self.0 else { return name.as_os_str().len() <= NAME_BYTES_MAX };

        // exFAT accepts a name that ends with a dot, but drops the dot.
        let is_listed = || {
            fs::read_dir(folder)
                .is_ok_and(|mut all| all.any(|it| it.is_ok_and(|it| it.file_name() == name)))
        };
        Self::with_file(folder.path(), name, is_listed)
    }

    fn ignores_case(&self) -> bool {
        self.0.as_ref().is_some_and(|folder| {
            Self::with_file(folder.path(), Path::new("a"), || folder.path().join("A").exists())
        })
    }
}

impl LocalNames {
    /// Names these paths and the folders around them. The same paths always get the same names, so that a download can resume.
    pub(crate) fn of<'a>(paths: impl Iterator<Item = &'a KeptPath>, rules: &dyn NameRules) -> Self {
        let mut sorted = Vec::from_iter(paths);
        sorted.sort();

        let mut names = Self::default();
        names.paths.insert(KeptPath::new(""), PathBuf::new());
        let mut spellings = rules.ignores_case().then(HashMap::new);
        for path in sorted {
            let around = std::iter::successors(Some(path.clone()), |path| {
                Some(KeptPath::new(path.folder().as_str()))
            });
            let unnamed = Vec::from_iter(around.take_while(|path| !names.paths.contains_key(path)));
            unnamed.into_iter().rev().for_each(|path| names.add(path, rules, spellings.as_mut()));
        }
        names
    }

    /// Returns the path below the top. One that was not named in advance is taken as it is.
    pub(crate) fn get(&self, path: &KeptPath) -> PathBuf {
        self.paths.get(path).cloned().unwrap_or_else(|| path.to_local())
    }

    /// `spellings` has the first path for each local path in lower case, if the file system ignores case.
    fn add(
        &mut self,
        path: KeptPath,
        rules: &dyn NameRules,
        spellings: Option<&mut HashMap<String, KeptPath>>,
    ) {
        let folder = self.get(&KeptPath::new(path.folder().as_str()));
        let name = KeptPath::new(path.name()).to_local();

        let fits = is_ordinary(path.name()) || rules.holds(&name);
        let mut local = folder.join(name);
        let is_first_spelling = spellings.is_none_or(|all| {
            *all.entry(lower_case(&local)).or_insert_with(|| path.clone()) == path
        });
        if !fits || !is_first_spelling {
            local.set_file_name(substitute(path.name()));
            self.substituted.push(path.clone());
        }
        self.paths.insert(path, local);
    }
}

fn is_ordinary(name: &str) -> bool {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || " ._-()".contains(c);
    name.len() <= SAFE_NAME_BYTES && name.chars().all(is_plain) && !name.ends_with(['.', ' '])
}

/// Returns a name such as `12_30 take~1a2b3c4d.mp4`. The hash keeps two names from getting one substitute.
fn substitute(name: &str) -> String {
    let shown = KeptPath::new(name).to_string();
    let (stem, extension) = match split_extension(&shown) {
        (stem, extension)
            if extension.len() <= SUBSTITUTE_EXTENSION_BYTES && is_ordinary(extension) =>
        {
            (stem, extension)
        }
        _ => (shown.as_str(), ""),
    };

    let stem = portable_name(stem);
    let stem = &stem[..stem.floor_char_boundary(SUBSTITUTE_STEM_BYTES)];
    format!("{stem}~{:.8}{extension}", Hash::of(name.as_bytes()).to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Exfat;

    impl NameRules for Exfat {
        fn holds(&self, name: &Path) -> bool {
            name.to_str().is_some_and(|name| name.len() <= 255 && !name.contains(':'))
        }

        fn ignores_case(&self) -> bool {
            true
        }
    }

    fn local_paths(paths: &[&str], rules: &dyn NameRules) -> Vec<String> {
        let paths = Vec::from_iter(paths.iter().map(|path| KeptPath::new(path)));
        let names = LocalNames::of(paths.iter(), rules);
        paths.iter().map(|path| names.get(path).display().to_string()).collect()
    }

    #[test]
    fn only_the_names_that_the_target_refuses_are_replaced() {
        let found = local_paths(&["Übung/12:30.mp4", "a:b/c.txt", "x/a.txt", "x/A.txt"], &Exfat);

        assert!(found[0].starts_with("Übung/12_30~") && found[0].ends_with(".mp4"), "{found:?}");
        assert!(found[1].starts_with("a_b~") && found[1].ends_with("/c.txt"), "{found:?}");
        assert!(found[2].starts_with("x/a~") && found[3] == "x/A.txt", "{found:?}");
    }

    #[test]
    fn a_real_folder_takes_odd_names_but_no_long_one() {
        let root = tempfile::tempdir().unwrap();
        let long = format!("{}.txt", "ü".repeat(130));
        let found = local_paths(&["a:b.", &long], &Probe::inside(Some(root.path())));

        assert_eq!(found[0], "a:b.");
        assert!(found[1].len() <= SAFE_NAME_BYTES && found[1].ends_with(".txt"), "{found:?}");
        assert_eq!(fs::read_dir(root.path()).unwrap().count(), 0, "the probe leaves nothing");
    }
}
