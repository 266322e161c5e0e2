//! After random uploads and tidying, every way out returns the tree that a simple model predicts.
//!
//! The model is the local folder `model`, which each step changes as the library's folder `Top` should change.

use std::{
    fs,
    path::{Path, PathBuf},
};

use nix::sys::signal::Signal;
use vs_tests::{
    Node, Tools, files_below, http,
    line::{must, text, vsctl},
    random::Rng,
};

use super::layouts::{SONY, assert_same_tree, write_file};
use crate::extract::support::extract;

const WORK_FILES: [&str; 6] =
    ["a.mp4", "b.mp4", "edit.kdenlive", "Sub/a.mp4", "Sub/notes.txt", "Sub/photo.jpg"];
/// These are never removed, so no folder of the model becomes empty.
const FIXED_FILES: [&str; 2] = ["first.mp4", "Sub/readme.txt"];
const STEPS: [Step; 9] = [
    Step::UploadChanges,
    Step::UploadChanges,
    Step::UploadCard,
    Step::MoveVideo,
    Step::CutClip,
    Step::RenameFolder,
    Step::Remove,
    Step::Restore,
    Step::Purge,
];

#[derive(Clone, Copy, Debug)]
enum Step {
    UploadChanges,
    UploadCard,
    MoveVideo,
    CutClip,
    RenameFolder,
    Remove,
    Restore,
    Purge,
}

struct History<'a> {
    tools: &'a Tools,
    rng: Rng,
    /// The present name of the working folder below `Top`.
    work: String,
    /// The files of the working folder that are in the trash. The model keeps them in the folder `trash`.
    trashed: Vec<&'static str>,
    /// The files of the working folder that are in the trash or were purged.
    removed: Vec<&'static str>,
    /// The takes of the card, in the order of their first uploads.
    takes: Vec<u64>,
}

impl History<'_> {
    fn local(&self, name: &str) -> PathBuf {
        self.tools.home().join("model").join(&self.work).join(name)
    }

    fn in_trash(&self, name: &str) -> PathBuf {
        self.tools.home().join("trash").join(name.replace('/', "_"))
    }

    fn upload_work(&self) {
        must(self.tools, &format!("upload -r model/{0} --all-files --folder Top/{0}", self.work));
    }

    fn any_work_file(&mut self) -> Option<&'static str> {
        Some(WORK_FILES[self.rng.index(WORK_FILES.len())])
            .filter(|name| !self.removed.contains(name))
    }

    fn any_video(&mut self) -> String {
        let files = self.tools.items(&["ls", "--files", "--folder", "Top"]);
        let videos = Vec::from_iter(files.iter().filter_map(|file| file["video_id"].as_str()));
        videos[self.rng.index(videos.len())].to_owned()
    }

    fn take(&mut self, step: Step, number: usize) {
        let tools = self.tools;
        match step {
            Step::UploadChanges => {
                for name in [self.any_work_file(), self.any_work_file()].into_iter().flatten() {
                    write_file(&self.local(name), &format!("{name} {number}"));
                }
                self.upload_work();
            }
            Step::UploadCard => self.upload_card(),
            Step::MoveVideo => {
                let id = self.any_video();
                must(tools, &format!("rename {id} Title{number}"));
                must(tools, &format!("mv {id} Top/Tidy{number}"));
            }
            Step::CutClip => {
                must(tools, &format!("clip {} --to 1 --title Clip{number}", self.any_video()))
            }
            Step::RenameFolder => {
                let name = format!("Work{number}");
                must(tools, &format!("folder rename Top/{} Top/{name}", self.work));
                tools.shell(&format!("mv model/{} model/{name}", self.work)).ok();
                self.work = name;
            }
            Step::Remove => {
                let Some(name) = self.any_work_file() else { return };
                must(tools, &format!("rm Top/{}/{name}", self.work));
                rename(&self.local(name), &self.in_trash(name));
                self.trashed.push(name);
                self.removed.push(name);
            }
            Step::Restore => {
                let Some(name) = self.trashed.pop() else { return };
                must(tools, &format!("restore Top/{}/{name}", self.work));
                rename(&self.in_trash(name), &self.local(name));
                self.removed.retain(|removed| *removed != name);
            }
            Step::Purge => {
                let Some(name) = self.trashed.pop() else { return };
                must(tools, &format!("purge --yes Top/{}/{name}", self.work));
            }
        }
    }

    fn upload_card(&mut self) {
        let take = self.rng.below(3);
        if !self.takes.contains(&take) {
            self.takes.push(take);
        }

        let card = format!("card{take}");
        SONY.write(self.tools, &card, take);
        must(self.tools, &format!("upload -r {card} --folder Top/Cards"));
        match self.takes.iter().position(|known| *known == take) {
            Some(earlier @ 1..) => {
                SONY.write(self.tools, &format!("model/Cards/Card {}", earlier + 1), take)
            }
            _ => SONY.write(self.tools, "model/Cards", take),
        }
    }

    /// The exit code of a command that returns the tree.
    fn exit_code(&self) -> i32 {
        if self.removed.is_empty() { 0 } else { 9 }
    }

    fn assert_download_matches(&self, tools: &Tools, to: &str) {
        let downloaded = vsctl(tools, &format!("download --folder Top --to {to} --as-uploaded"))
            .exits(self.exit_code());
        if !self.removed.is_empty() {
            let present = files_below(&tools.home().join("model")).len();
            downloaded.says(&[&format!("{present} of {} files", present + self.removed.len())]);
        }
        assert_same_tree(tools, "model", to);
    }
}

fn rename(from: &Path, to: &Path) {
    fs::rename(from, to).expect("the file is moved");
}

fn assert_webdav_matches(node: &Node) {
    let model = node.tools().home().join("model");
    for file in files_below(&model) {
        let path = file.strip_prefix(&model).expect("it is in the model").display().to_string();
        let answer =
            http::get(node.addr(), &format!("/dav/.as-uploaded/Top/{}", path.replace(' ', "%20")));
        assert!(answer.expect("it answers").body == fs::read(&file).expect("it is read"), "{path}");
    }
}

#[test]
fn the_tree_follows_its_model_through_a_random_history() {
    let mut node = Node::start(&[]);
    let tools = &node.tools().clone();
    let work = "Work".to_owned();
    let mut history = History {
        tools,
        rng: Rng::new(),
        work,
        trashed: Vec::new(),
        removed: Vec::new(),
        takes: Vec::new(),
    };
    tools.shell("mkdir trash").ok();
    WORK_FILES.iter().chain(&FIXED_FILES).for_each(|name| write_file(&history.local(name), name));
    history.upload_work();

    for number in 0..24 {
        let step = STEPS[history.rng.index(STEPS.len())];
        history.take(step, number);
        if number % 4 == 3 {
            history.assert_download_matches(tools, &format!("out{number}"));
        }
    }
    assert_webdav_matches(&node);
    let listed = tools.items(&["ls", "--files", "--folder", "Top"]);
    assert_eq!(listed.len(), files_below(&tools.home().join("model")).len());
    assert!(listed.iter().all(|file| text(&file["version"]) == "newest"));

    let code = history.exit_code();
    vsctl(tools, "verify --folder Top --copies 1").exits(code);
    vsctl(tools, "export exported --as-uploaded").exits(code);
    must(tools, "backup create saved");
    node.stop(Signal::SIGTERM);
    vsctl(tools, "backup extract saved --to unpacked --as-uploaded").exits(code);
    extract(&[node.data_dir().join("chunks")], &tools.home().join("extracted"), &["--as-uploaded"])
        .exits(code);
    for folder in ["exported", "unpacked", "extracted"] {
        // Clips have no uploaded path, and arrive under their titles.
        tools.shell(&format!("find {folder} -name 'Clip[0-9]*' -delete; find {folder}/Top -name 'Tidy*' -empty -delete")).ok();
        assert_same_tree(tools, "model", &format!("{folder}/Top"));
    }

    let other = Node::start(&[]);
    let tools = &tools.at(other.addr());
    must(tools, "backup restore saved");
    history.assert_download_matches(tools, "restored");
}
