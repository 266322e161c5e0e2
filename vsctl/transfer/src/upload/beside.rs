//! Notices when the library has the files of an uploaded folder somewhere else than this upload
//! would put the new ones.
//!
//! After `upload -r Media`, `upload -r Media/Films` would put a new film at the top and not into
//! `Films`, where the viewers of that folder hold.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::PathBuf,
};

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    limit::PAGE_ITEMS_MAX,
    text::{counted, sanitize, shell_quote},
};
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsctl_base::{calls::fetch_audiences, context::Context};

use super::source::FileSource;
use crate::scan::{
    files::{Input, InputResult},
    naming::folder_below,
};

const PAGE: usize = PAGE_ITEMS_MAX as usize;

/// A file of this upload.
#[derive(Debug)]
struct LocalFile {
    name: v1::FileName,
    /// The file's folder, relative to the uploaded folder.
    below: FolderPath,
    /// The videos that the library has of it.
    videos: Vec<v1::FoundFile>,
}

/// The folder of the library under which the known files of an upload lie.
#[derive(Debug)]
struct KnownPlace {
    base: FolderPath,
    /// One video for each of those files.
    videos: Vec<v1::FoundFile>,
}

/// The folder to upload into if none was named. That is the top, unless a person chooses the place
/// of the known files. Fails if nobody can be asked, and more people would see the new files.
pub async fn base_folder(
    inputs: &[InputResult],
    roots: &[PathBuf],
    is_private: bool,
    context: &Context,
) -> Result<FolderPath, Failure> {
    let top = FolderPath::default();
    let mut files: Vec<_> =
        inputs.iter().flatten().filter_map(|it| local_file(it, roots)).collect();
    match find_videos(&mut files, context).await {
        // A token that may only upload cannot look for videos.
        Err(failure) if failure.code == ErrorCode::Denied => return Ok(top),
        found => found?,
    }

    let new: Vec<_> = files.iter().filter(|file| file.videos.is_empty()).collect();
    let Some(known) = known_place(&files, roots).filter(|it| !it.base.is_top() && !new.is_empty())
    else {
        return Ok(top);
    };
    let is_wider = is_wider(&new, &known, is_private, context).await?;

    let what = sanitize(&format!(
        "the library has {} from this upload in {}, but {} would go elsewhere{}",
        counted(known.videos.len(), "file"),
        known.base,
        counted(new.len(), "new file"),
        if is_wider { ", and would be visible to more people" } else { "" },
    ));
    let flag = sanitize(&format!("--folder={}", shell_quote(known.base.as_str())));

    if context.ui.asks() {
        let question = sanitize(&format!("{what}. Upload into {}?", known.base));
        if context.ui.confirm(&question).await.is_ok() {
            return Ok(known.base);
        }
        // Pressing Enter must not be what opens a video to more people.
        if is_wider {
            context.ui.confirm("upload them and make them visible to more people?").await?;
        }
    } else {
        if is_wider && context.ui.confirm(&what).await.is_err() {
            return Err(Failure::new(ErrorCode::NotConfirmed, what)
                .because("nothing was uploaded")
                .hint(format!(
                    "add `{flag}` to put them with the others, or `--yes` to continue"
                )));
        }
        context.ui.message(&format!("! {what}; `{flag}` puts new files with the others"));
    }
    Ok(top)
}

fn local_file(input: &Input, roots: &[PathBuf]) -> Option<LocalFile> {
    let Input::File(path, _) = input else { return None };
    let source = FileSource::open(path).ok()?;
    Some(LocalFile {
        name: v1::FileName { name: source.file_name(), bytes: source.version.size },
        below: FolderPath::of_tag(&folder_below(roots, path).unwrap_or_default()),
        videos: Vec::new(),
    })
}

async fn find_videos(files: &mut [LocalFile], context: &Context) -> Result<(), Failure> {
    for page in files.chunks_mut(PAGE) {
        let request =
            v1::FindFilesRequest { files: page.iter().map(|it| it.name.clone()).collect() };
        for found in context.query(request, rpc!(library.find_files)).await?.found {
            if let Some(file) = page.get_mut(found.index as usize) {
                file.videos.push(found);
            }
        }
    }
    Ok(())
}

/// The place under which known files lie as they do on the disk. One that is called like an uploaded
/// folder comes first. Any other needs half of the known files, since single ones are often moved.
fn known_place(files: &[LocalFile], roots: &[PathBuf]) -> Option<KnownPlace> {
    let mut by_base: BTreeMap<FolderPath, Vec<_>> = BTreeMap::new();
    for file in files {
        let base_and_video = |found: &v1::FoundFile| {
            Some((without_end(&FolderPath::of_tag(&found.folder), &file.below)?, found.clone()))
        };
        let places: BTreeMap<_, _> = file.videos.iter().filter_map(base_and_video).collect();
        for (base, video) in places {
            by_base.entry(base).or_default().push(video);
        }
    }

    let is_namesake = |base: &FolderPath| {
        let mut roots = roots.iter().filter_map(|root| std::path::absolute(root).ok());
        !base.is_top() && roots.any(|root| root.ends_with(base.name()))
    };
    let known = files.iter().filter(|file| !file.videos.is_empty()).count();
    by_base.retain(|base, videos| is_namesake(base) || 2 * videos.len() >= known);

    // Of two places with as many files, the one nearer to the top counts.
    let places = by_base.into_iter().rev();
    let (base, videos) = places.max_by_key(|(base, videos)| (is_namesake(base), videos.len()))?;
    Some(KnownPlace { base, videos })
}

/// `Media/Films` for `Media/Films/Old` and `Old`.
fn without_end(whole: &FolderPath, end: &FolderPath) -> Option<FolderPath> {
    let base = end.names().fold(whole.clone(), |folder, _| folder.parent());
    (base.join(end.as_str()) == *whole).then_some(base)
}

/// Whether an account or a link would see a new file that sees none of the known ones, or that would
/// not see it beside them.
async fn is_wider(
    new: &[&LocalFile],
    known: &KnownPlace,
    is_private: bool,
    context: &Context,
) -> Result<bool, Failure> {
    let of_known = audience_of(&known.videos, context).await?;

    // Each folder is compared by itself, since an open one may lie beside a closed one.
    for below in new.iter().map(|file| file.below.as_str()).collect::<BTreeSet<_>>() {
        let known_folder = known.base.join(below);
        let at_top = audience_in([below].into_iter(), is_private, context).await?;
        let beside = audience_in([known_folder.as_str()].into_iter(), is_private, context).await?;
        if has_more(&at_top, &beside) || has_more(&at_top, &of_known) {
            return Ok(true);
        }
    }
    Ok(false)
}

fn has_more(audience: &v1::GetAudiencesResponse, other: &v1::GetAudiencesResponse) -> bool {
    let others: BTreeSet<_> = other.accounts.iter().collect();
    audience.accounts.iter().any(|name| !others.contains(name))
        || (audience.has_links && !other.has_links)
}

async fn audience_of(
    videos: &[v1::FoundFile],
    context: &Context,
) -> Result<v1::GetAudiencesResponse, Failure> {
    let of_page = |page: &[v1::FoundFile]| v1::GetAudiencesRequest {
        videos: page.iter().map(|found| found.video.clone()).collect(),
        ..Default::default()
    };
    let audience = fetch_audiences(videos.chunks(PAGE).map(of_page).collect(), context).await?;

    // The library does not tell who sees the videos of other accounts, but it does for their folders.
    if audience.placements.is_empty() {
        return audience_in(videos.iter().map(|found| found.folder.as_str()), false, context).await;
    }
    Ok(audience)
}

/// Who would see videos that are uploaded into these folders.
async fn audience_in(
    folders: impl Iterator<Item = &str>,
    is_private: bool,
    context: &Context,
) -> Result<v1::GetAudiencesResponse, Failure> {
    let folders = Vec::from_iter(BTreeSet::from_iter(folders.map(str::to_owned)));
    let of_page = |page: &[String]| v1::GetAudiencesRequest {
        new_in: page.to_vec(),
        new_is_private: is_private,
        ..Default::default()
    };
    fetch_audiences(folders.chunks(PAGE).map(of_page).collect(), context).await
}

#[cfg(test)]
mod tests {
    use super::*;

    fn file(below: &str, in_library: &[&str]) -> LocalFile {
        let found =
            |folder: &&str| v1::FoundFile { folder: (*folder).to_owned(), ..Default::default() };
        LocalFile {
            name: v1::FileName::default(),
            below: FolderPath::of_tag(below),
            videos: in_library.iter().map(found).collect(),
        }
    }

    fn base_of(files: &[LocalFile]) -> Option<String> {
        known_place(files, &["Media/Adult".into()]).map(|place| place.base.to_string())
    }

    #[test]
    fn the_place_is_where_most_known_files_lie_as_on_the_disk() {
        let files = [
            file("", &["Films"]),
            file("Old", &["Films/Old"]),
            file("Old", &["Kids"]),
            file("", &["Elsewhere"]),
            file("", &[]),
        ];
        assert_eq!(base_of(&files).as_deref(), Some("Films"));
    }

    #[test]
    fn the_folder_of_the_same_name_counts_although_files_were_moved_out_of_it() {
        let files = [file("", &[""]), file("", &[""]), file("", &["Adult"]), file("", &[])];
        assert_eq!(base_of(&files).as_deref(), Some("Adult"));
    }

    #[test]
    fn a_file_that_is_also_where_the_upload_would_put_it_is_in_its_place() {
        assert_eq!(base_of(&[file("Old", &["Films/Old", "Old"])]).as_deref(), Some("/"));
    }

    #[test]
    fn a_file_that_was_moved_to_another_folder_tells_nothing() {
        assert_eq!(base_of(&[file("Old", &["Kids"]), file("Old", &[])]), None);

        let renamed = || file("Family", &["Home"]);
        assert_eq!(base_of(&[renamed(), renamed(), file("", &["Home"])]), None);
    }
}
