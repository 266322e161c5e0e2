//! What the path of a file and its `.nfo` say of its video, and filling that in for a video that the
//! library has already.

use std::path::{Path, PathBuf};

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    library::{
        folder::{FOLDER_TAG, FolderPath},
        naming::{Naming, StoredNames, VideoFacts, episode_label, source_folder},
    },
    limit::{TAGS_MAX, TITLE_CHARS_MAX},
    natural::without_case_and_accents,
};
use vs_wire::v1;

use super::{
    naming::{folder_below, folder_on_disk, title_from_path},
    options::VideoOptions,
    sidecars::nfo::{Nfo, find_nfo, read_nfo},
};
use crate::app::App;

impl VideoOptions {
    /// These options, with what the path and the `.nfo` of a file add to them. `roots` are the
    /// uploaded folders. Also returns warnings.
    pub(crate) fn for_file(&self, path: &Path, roots: &[PathBuf]) -> (Self, Vec<String>) {
        let mut options = self.clone();
        let mut warnings = Vec::new();
        // A backup says all there is to say.
        if self.restored.file_name.is_some() {
            return (options, warnings);
        }

        if self.folder_tag().is_none() {
            // It must stay as far down as it can, since the folders on the way may have viewers.
            let whole = self.base_folder.join(&folder_below(roots, path).unwrap_or_default());
            let mut folder = whole.clone();
            while FolderPath::parse(folder.as_str()).is_err() {
                folder = folder.parent();
            }
            if folder != whole {
                warnings.push(format!(
                    "it is put into `{folder}`, as its own folder's path is too long or not valid"
                ));
            }
            if !folder.is_top() && (self.tags.len() < TAGS_MAX || !self.base_folder.is_top()) {
                options
                    .tags
                    .push(v1::Tag { key: FOLDER_TAG.to_owned(), value: folder.to_string() });
            }
        }

        let file_name = path.file_name().unwrap_or_default().to_string_lossy();
        let absolute = std::path::absolute(path).unwrap_or_default();
        let on_disk = absolute.parent().map(folder_on_disk).unwrap_or_default();
        options.facts.source_folder = source_folder(&on_disk, &options.folder(), &file_name);
        options.facts.is_title_set = self.title.is_some();
        options.title = self.title.clone().or_else(|| title_from_path(path).map(cut_to_fit));

        match find_nfo(path).map(|nfo| read_nfo(&nfo)) {
            Some(Ok(nfo)) => options.take_nfo(nfo, &file_name),
            Some(Err(warning)) => warnings.push(warning),
            None => {}
        }
        (options, warnings)
    }

    /// These options for standard input, which has no path.
    pub(super) fn for_stream(&self) -> Self {
        let mut options = self.clone();
        if !self.base_folder.is_top() {
            options
                .tags
                .push(v1::Tag { key: FOLDER_TAG.to_owned(), value: self.base_folder.to_string() });
        }
        options
    }

    /// How the library will show a file with these options.
    pub(super) fn naming(&self, file_name: &str) -> Naming {
        let title = &self.title_of(file_name);
        StoredNames { title, file_name, folder: &self.folder(), facts: &self.facts }.naming()
    }

    pub(super) fn folder_tag(&self) -> Option<&v1::Tag> {
        self.tags.iter().find(|tag| tag.key == FOLDER_TAG)
    }

    fn folder(&self) -> FolderPath {
        self.folder_tag().map(|tag| FolderPath::of_tag(&tag.value)).unwrap_or_default()
    }

    fn take_nfo(&mut self, nfo: Nfo, file_name: &str) {
        // Some episodes of `Coast (2019)` may have no `.nfo`, and must not become another series.
        let by_path = without_case_and_accents(&self.naming(file_name).series.unwrap_or_default());
        let only_lacks_year =
            |name: &String| by_path.starts_with(&(without_case_and_accents(name) + " ("));
        self.facts.series = nfo.series.filter(|name| !only_lacks_year(name));
        self.facts.season = nfo.season;
        self.facts.episode = nfo.episode;
        self.facts.year = nfo.year;
        if self.description.is_empty() {
            self.description = nfo.plot.unwrap_or_default();
        }

        let Some(name) = nfo.title.filter(|_| !self.facts.is_title_set) else { return };
        let naming = self.naming(file_name);
        let mut title = match (naming.series, naming.season.zip(naming.episode), nfo.year) {
            (Some(series), Some((season, episode)), _) => {
                format!("{series} {} {name}", episode_label(season, episode))
            }
            (.., Some(year)) if !name.ends_with(&format!("({year})")) => format!("{name} ({year})"),
            _ => name,
        };
        title.extend(naming.part.map(|part| format!(" Part {part}")));
        self.title = Some(cut_to_fit(title));
        self.facts.is_title_set = true;
    }
}

fn cut_to_fit(title: String) -> String {
    title.chars().take(TITLE_CHARS_MAX).collect()
}

/// Gives a video that the library had already the folder and the details that it has not got.
/// `given` are the options of the command, and `found` those for its file. Returns what was added.
pub(super) async fn fill_in(
    id: &str,
    given: &VideoOptions,
    found: &VideoOptions,
    app: &App,
) -> Result<Vec<&'static str>, Failure> {
    // A title or a description on the command line is for a new video, as it always was.
    let found_title =
        found.title.clone().filter(|_| found.facts.is_title_set && given.title.is_none());
    let found_plot = Some(found.description.clone()).filter(|plot| *plot != given.description);
    let found_folder = found.folder_tag().filter(|_| given.folder_tag().is_none());
    let found_facts = VideoFacts { is_title_set: false, ..found.facts.clone() };
    if found_title.is_none()
        && found_plot.is_none()
        && found_folder.is_none()
        && found_facts.is_empty()
    {
        return Ok(Vec::new());
    }

    let request = v1::GetVideoRequest { video: id.to_owned(), ..Default::default() };
    let video = app.query(request, rpc!(meta.get_video)).await?.video.unwrap_or_default();
    let Some(settings) = video.settings.clone() else { return Ok(Vec::new()) };
    let known = VideoFacts::from(settings.facts.unwrap_or_default());

    // A video that was moved to the top has a source folder and a later revision, and stays there.
    let was_moved = known.source_folder.is_some() && video.revision > 1;
    let mut edit = v1::EditVideoRequest {
        title: found_title.filter(|title| !settings.has_own_title && *title != video.title),
        description: found_plot.filter(|_| video.description.is_empty()),
        set_tags: Vec::from_iter(
            found_folder.filter(|_| video.folder().is_top() && !was_moved).cloned(),
        ),
        facts: Some(known.clone().or(found_facts)).filter(|all| *all != known).map(Into::into),
        if_revision: video.revision,
        video: video.id,
        ..Default::default()
    };
    if edit.facts.is_some() && !app.has_library_version().await? {
        edit.facts = None;
    }

    let parts = [
        ("title", edit.title.is_some()),
        ("description", edit.description.is_some()),
        ("folder", !edit.set_tags.is_empty()),
        ("details", edit.facts.is_some()),
    ];
    let added: Vec<_> =
        parts.into_iter().filter_map(|(part, is_new)| is_new.then_some(part)).collect();
    if !added.is_empty() {
        app.mutate(edit, rpc!(meta.edit_video)).await.map_err(|failure| match failure.code {
            ErrorCode::NotConfirmed => failure.because("`vsctl mv` moves it all the same"),
            _ => failure,
        })?;
    }
    Ok(added)
}
