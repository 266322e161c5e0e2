//! The arguments of `vsctl download`.

use std::path::{Path, PathBuf};

use clap::{Args, ValueHint};
use clap_complete::ArgValueCompleter;
use vs_core::manifest::ORIGINAL_TRACK;
use vs_library::folder::FOLDER_TAG;
use vsctl_transfer::download::file::Verification;

use crate::completion;

const AFTER_HELP: &str = "\
Examples:
  vsctl download 8f3c2a1e film.mp4
  vsctl download --all --to /media/usb/films
  vsctl download --folder Trip --to card --as-uploaded
  vsctl download @last - --track v0 | ffprobe -i -

In the --to folder, files are named by title, and numbered if names collide.
Added subtitles and posters are saved next to them. Existing files are never
overwritten there. Rerun the command to resume.";

/// Download videos, verified byte for byte
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct DownloadArgs {
    /// Ids, unique prefixes, exact titles, @last, or paths of uploaded files. A second argument that
    /// is not a video is the output file, or - for stdout
    #[arg(value_name = "ID", required_unless_present_any = ["all", "as_uploaded"])]
    #[arg(add = ArgValueCompleter::new(completion::videos_or_paths))]
    pub(crate) words: Vec<PathBuf>,
    /// Output folder or, for one video, a file name with an extension
    #[arg(long, value_name = "DIR", value_hint = ValueHint::AnyPath)]
    pub(crate) to: Option<PathBuf>,
    /// Every video that is not in the trash
    #[arg(long, requires = "to", conflicts_with = "words")]
    pub(super) all: bool,
    /// Every video and kept file, under its uploaded path
    #[arg(long, requires = "to")]
    #[arg(conflicts_with_all = ["words", "all", "folder_tag", "track", "force", "salvage"])]
    pub(super) as_uploaded: bool,
    /// With --as-uploaded: only this folder of the library
    #[arg(long, value_name = "PATH", requires = "as_uploaded", add = ArgValueCompleter::new(completion::folders))]
    pub(super) folder: Option<String>,
    /// Also the earlier versions of uploaded files
    #[arg(long, conflicts_with_all = ["all", "salvage"])]
    pub(super) versions: bool,
    /// Name subfolders by this tag; `upload -r` sets `folder`
    #[arg(long, value_name = "K", default_value = FOLDER_TAG, requires = "to")]
    pub(super) folder_tag: String,
    /// The track: the uploaded file, or one listed by `show`
    #[arg(long, value_name = "NAME", default_value = ORIGINAL_TRACK)]
    pub(super) track: String,
    /// Resume an interrupted single-file download
    #[arg(long)]
    pub(super) resume: bool,
    /// Overwrite the file (single file only)
    #[arg(long)]
    pub(super) force: bool,
    /// Save what is readable as NAME.salvaged.EXT
    #[arg(long, conflicts_with_all = ["all", "resume"])]
    pub(super) salvage: bool,
    /// Read the file back and hash all of it (slower)
    #[arg(long)]
    pub(super) whole_hash: bool,
}

impl DownloadArgs {
    pub(super) fn verification(&self) -> Verification {
        if self.whole_hash { Verification::ReadBack } else { Verification::Chunks }
    }
}

pub(super) fn is_stdout(path: &Path) -> bool {
    path.as_os_str() == "-"
}

pub(super) fn is_folder(path: &Path) -> bool {
    path.is_dir() || path.as_os_str().as_encoded_bytes().ends_with(b"/")
}

/// Whether `--to` names a file rather than a folder.
pub(super) fn is_file(to: &Path) -> bool {
    is_stdout(to) || to.is_file() || (to.extension().is_some() && !is_folder(to))
}
