//! What the path of a file and the files beside it say of its video.

use std::path::{Path, PathBuf};

use vs_core::{
    limit::{TAGS_MAX, TITLE_CHARS_MAX},
    natural::without_case_and_accents,
};
use vs_library::{
    LIVE_PHOTO_TAG,
    about::{About, Actor},
    dates::clues::DateClues,
    folder::{FOLDER_TAG, FolderPath},
    naming::{
        Naming, SERIES_TAG_PREFIX, StoredNames, VideoKind, database_tags, source_folder, stem_of,
        year_in,
    },
};
use vs_wire::v1;

use super::{options::VideoOptions, source::FileSource};
use crate::scan::{
    discs::{bluray::place_of, extra::DiscExtra},
    live_photo::is_half_of_live_photo,
    naming::{folder_below, folder_on_disk, title_from_path},
    sidecars::{
        detail_files::DetailFiles,
        info_json::{Download, read_info_json},
        nfo::{Nfo, read_nfo},
        takeout::{Findings, Takeout},
    },
};

impl VideoOptions {
    /// Returns the options for one file, with the metadata from its path and its sidecar files added. `roots` are the uploaded
    /// folders. Also returns warnings.
    pub fn for_file(&self, path: &Path, roots: &[PathBuf]) -> (Self, Vec<String>) {
        // A backup or an export says all there is to say.
        if self.purpose.saved_file().is_some() {
            return (self.clone(), Vec::new());
        }

        if let Some(extra) = DiscExtra::of(path) {
            return (self.for_extra(&extra, roots), Vec::new());
        }

        let (mut options, warning) = self.for_path(path, roots);
        let mut warnings = Vec::from_iter(warning);
        if is_half_of_live_photo(path) {
            options.add_tag(LIVE_PHOTO_TAG, "");
        }

        let file_name = path.file_name().unwrap_or_default().to_string_lossy();
        let files = DetailFiles::of(path);
        let has_nfo = files.nfo.is_some() || files.series_nfo.is_some();
        let mut read =
            |path: Option<PathBuf>| read_nfo(&path?).map_err(|why| warnings.push(why)).ok();
        options.take_nfos(read(files.nfo), read(files.series_nfo), &file_name);
        if let Some(whole) = read(files.nfo_of_whole) {
            options.take_nfo_of_whole(whole, &file_name);
        }

        match files.info_json.map(|path| read_info_json(&path)) {
            Some(Ok(download)) => {
                if !has_nfo && is_named_by_site(&file_name, &download) {
                    options.take_kind_of_site(&download);
                }
                options.take_download(download);
            }
            Some(Err(warning)) => warnings.push(warning),
            None => {}
        }

        let Findings { details, hiding, warning } = Findings::of(path, files.takeout.as_deref());
        if let Some(details) = details {
            options.take_takeout(details);
        }
        options.hiding = hiding;
        warnings.extend(warning);
        (options, warnings)
    }

    /// A disc's other recordings lie beside its longest, and are named after it. Those of a film are its extras.
    fn for_extra(&self, extra: &DiscExtra, roots: &[PathBuf]) -> Self {
        let (main, _) = self.for_file(&extra.main, roots);
        let file_name =
            FileSource::open(&extra.main).map(|file| file.file_name()).unwrap_or_default();
        let naming = main.naming(&file_name);
        let is_of_film = naming.kind == VideoKind::Film;

        let mut options = self.clone();
        options.put_into_folder(&self.subfolder_of(place_of(&extra.main), roots));
        options.title = Some(cut_to_fit(format!("{} - {}", naming.title, extra.label)));
        options.facts.is_title_set = true;
        options.facts.kind = Some(if is_of_film { VideoKind::Extra } else { VideoKind::Clip });
        options.facts.extra_of = is_of_film.then(|| naming.film.unwrap_or(naming.title));
        options.facts.date_clues = main.facts.date_clues;

        // A menu may be only a still picture.
        options.keep_unplayable = self.keep_original;
        options
    }

    /// Returns the options for one file, with only the metadata from its path added, and any warning. The file need not exist.
    pub fn for_path(&self, path: &Path, roots: &[PathBuf]) -> (Self, Option<String>) {
        let path = place_of(path);
        let mut options = self.clone();
        let warning = options.put_into_folder(&self.subfolder_of(path, roots));

        let file_name = path.file_name().unwrap_or_default().to_string_lossy();
        let absolute = std::path::absolute(path).unwrap_or_default();
        let on_disk = absolute.parent().map(folder_on_disk).unwrap_or_default();
        options.facts.source_folder = source_folder(&on_disk, &options.folder(), &file_name);

        // The library does not learn the names of the folders above the uploaded one.
        let around = FolderPath::of_tag(&absolute.to_string_lossy()).parent();
        options.facts.date_clues =
            Some(DateClues::of_path(&around, &file_name)).filter(|clues| clues.in_path.is_some());
        options.facts.is_title_set = self.title.is_some();
        options.title = self.title.clone().or_else(|| title_from_path(path).map(cut_to_fit));

        for (key, id) in database_tags(&on_disk, &file_name) {
            options.add_tag(&key, &id);
        }
        (options, warning)
    }

    /// Returns the folder of the library that the paths of the uploaded files are below.
    pub fn top_folder(&self) -> FolderPath {
        if self.folder_tag().is_some() { self.folder() } else { self.base_folder.clone() }
    }

    /// Returns the folder of a file below the one that the command uploads into.
    fn subfolder_of(&self, file: &Path, roots: &[PathBuf]) -> String {
        let below = folder_below(roots, file).unwrap_or_default();
        file.parent().map_or(below.clone(), |folder| self.paths.with_subfolder(folder, &below))
    }

    /// Sets the tag of the folder, unless one was given. Returns a warning if that is not `below`.
    fn put_into_folder(&mut self, below: &str) -> Option<String> {
        if self.folder_tag().is_some() {
            return None;
        }

        // It must stay as far down as it can, since the folders on the way may have viewers.
        let whole = self.base_folder.join(below);
        let mut folder = whole.clone();
        while FolderPath::parse(folder.as_str()).is_err() {
            folder = folder.parent();
        }
        if !folder.is_top() && (self.tags.len() < TAGS_MAX || !self.base_folder.is_top()) {
            self.tags.push(v1::Tag { key: FOLDER_TAG.to_owned(), value: folder.to_string() });
        }
        (folder != whole).then(|| {
            format!("placed in `{folder}` because its own folder path is too long or invalid")
        })
    }

    /// Adds a tag, unless there is one with this key or no room for another.
    fn add_tag(&mut self, key: &str, value: &str) {
        if self.tags.len() < TAGS_MAX && self.tags.iter().all(|tag| tag.key != key) {
            self.tags.push(v1::Tag { key: key.to_owned(), value: value.to_owned() });
        }
    }

    /// Returns the options for an upload from standard input, which has no path.
    pub(crate) fn for_stream(&self) -> Self {
        let mut options = self.clone();
        if !self.base_folder.is_top() {
            options
                .tags
                .push(v1::Tag { key: FOLDER_TAG.to_owned(), value: self.base_folder.to_string() });
        }
        options
    }

    /// How the library will show a file with these options.
    pub fn naming(&self, file_name: &str) -> Naming {
        let title = &self.title_of(file_name);
        StoredNames { title, file_name, folder: &self.folder(), facts: &self.facts }.naming()
    }

    pub fn folder_tag(&self) -> Option<&v1::Tag> {
        self.tags.iter().find(|tag| tag.key == FOLDER_TAG)
    }

    pub fn folder(&self) -> FolderPath {
        self.folder_tag().map(|tag| FolderPath::of_tag(&tag.value)).unwrap_or_default()
    }

    fn take_nfos(&mut self, own: Option<Nfo>, of_series: Option<Nfo>, file_name: &str) {
        let own = own.unwrap_or_default();
        let by_path = self.naming(file_name);
        if by_path.kind != VideoKind::Extra {
            let is_episode = by_path.kind == VideoKind::Episode || own.episode.is_some();
            if !is_episode && let Some(series) = &of_series {
                self.take_rating_of_series(series);
            }
            let of_series = if is_episode && !own.is_movie { of_series } else { None };
            self.take_place(&own, of_series, &by_path);
        }

        self.facts.year = own.year;
        self.facts.about = own.about.unless_empty();
        self.is_watched = own.is_watched;
        if self.description.is_empty() {
            self.description = own.plot.unwrap_or_default();
        }
        for (database, id) in &own.ids {
            self.add_tag(database, id);
        }

        // The title of an extra has to say that it is one. One that the path gives too counts as not set,
        // so that it follows an edit of the edition or the numbers.
        let naming = self.naming(file_name);
        let name =
            own.title.filter(|name| naming.kind != VideoKind::Extra && *name != naming.title);
        let year = if naming.kind == VideoKind::Film { own.year.or(naming.year) } else { own.year };
        let title = name.map(|name| full_title(name, &naming, year));
        if let Some(title) = title.filter(|title| *title != naming.title) {
            self.suggest_title(title);
        }
    }

    /// An extra belongs to its film or series under the name that its `.nfo` gives that.
    fn take_nfo_of_whole(&mut self, whole: Nfo, file_name: &str) {
        if !whole.is_movie {
            self.take_rating_of_series(&whole);
        }

        let by_path = self.naming(file_name).extra_of.unwrap_or_default();
        let year = if whole.is_movie { whole.year.or_else(|| year_in(&by_path)) } else { None };
        let name = whole.title.map(|name| full_title(name, &Naming::default(), year));
        self.facts.extra_of =
            name.filter(|name| *name != by_path && !is_short_for(name, &by_path)).map(cut_to_fit);
    }

    /// A file in the folder of a series has its rating, even if its name is no episode's.
    fn take_rating_of_series(&mut self, series: &Nfo) {
        let age_rating = series.about.age_rating.clone();
        self.facts.about_series = About { age_rating, ..About::default() }.unless_empty();
    }

    /// Takes the kind and the edition of a video, or its series and its numbers.
    fn take_place(&mut self, own: &Nfo, of_series: Option<Nfo>, by_path: &Naming) {
        let is_film = own.is_movie && (own.year.is_some() || !own.ids.is_empty());
        self.facts.kind = (is_film && by_path.kind != VideoKind::Film).then_some(VideoKind::Film);
        self.facts.edition.clone_from(&own.edition);
        self.facts.season = own.season;
        self.facts.episode = own.episode;

        // Some episodes of `Coast (2019)` may have no `.nfo`, and must not become another series.
        let name = own.series.clone().or_else(|| of_series.as_ref()?.title.clone());
        let of_path = by_path.series.as_deref().unwrap_or_default();
        self.facts.series =
            name.clone().filter(|name| name != of_path && !is_short_for(name, of_path));

        // A folder may have the episodes of several series, and the `tvshow.nfo` of one.
        let is_own = |series: &Nfo| match series.title.as_ref().zip(name.as_ref()) {
            Some((title, name)) => {
                without_case_and_accents(title) == without_case_and_accents(name)
                    || is_short_for(title, name)
                    || is_short_for(name, title)
            }
            None => true,
        };
        let Some(series) = of_series.filter(is_own) else { return };
        for (database, id) in &series.ids {
            self.add_tag(&format!("{SERIES_TAG_PREFIX}{database}"), id);
        }
        self.facts.about_series =
            About { plot: series.plot, year: series.year, ..series.about }.unless_empty();
    }

    /// What a `.nfo` file has said counts more.
    fn take_download(&mut self, download: Download) {
        if let Some(title) = download.title {
            self.suggest_title(title);
        }
        if self.description.is_empty() {
            self.description = download.description.unwrap_or_default();
        }
        self.facts.recorded_ms = download.published_ms;
        self.facts.chapters = download.chapters;
        self.facts.marks = download.marks;
        for (key, value) in &download.tags {
            self.add_tag(key, value);
        }
        for keyword in &download.keywords {
            self.add_tag(keyword, "");
        }
    }

    /// A site's title follows no rule for the names of files, so its video is a clip unless the site says otherwise.
    fn take_kind_of_site(&mut self, download: &Download) {
        if download.series.is_some() {
            self.facts.series.clone_from(&download.series);
            self.facts.season = download.season;
            self.facts.episode = download.episode;
        } else {
            self.facts.kind = Some(VideoKind::Clip);
        }
    }

    fn take_takeout(&mut self, takeout: Takeout) {
        if self.description.is_empty() {
            self.description = takeout.caption;
        }
        self.facts.sidecar_date = takeout.date;
        self.is_favourite = takeout.is_favourite;

        let cast =
            takeout.people.into_iter().map(|name| Actor { name, role: String::new() }).collect();
        self.facts.about = self
            .facts
            .about
            .take()
            .unwrap_or_default()
            .or(About { cast, ..About::default() })
            .unless_empty();
    }

    /// Sets the title, unless one was chosen before.
    fn suggest_title(&mut self, title: String) {
        if !self.facts.is_title_set {
            self.title = Some(cut_to_fit(title));
            self.facts.is_title_set = true;
        }
    }
}

/// The name in a `.nfo` file, with what tells the video from others of that name.
fn full_title(name: String, naming: &Naming, year: Option<u32>) -> String {
    let mut title = match (naming.series.as_ref().zip(naming.label.as_ref()), year) {
        (Some((series, label)), _) => format!("{series} {label} {name}"),
        (None, Some(year)) if !name.contains(&format!("({year})")) => format!("{name} ({year})"),
        _ => name,
    };
    let edition = naming.edition.as_ref().filter(|edition| !title.contains(*edition));
    title.extend(edition.map(|edition| format!(" - {edition}")));
    let has_part =
        |part: &u32| [" Part ", " CD"].iter().any(|it| title.ends_with(&format!("{it}{part}")));
    let part = naming.part.filter(|part| !has_part(part));
    title.extend(part.map(|part| format!(" Part {part}")));
    title
}

/// Whether one name is the other without its year.
fn is_short_for(short: &str, long: &str) -> bool {
    without_case_and_accents(long).starts_with(&(without_case_and_accents(short) + " ("))
}

fn cut_to_fit(title: String) -> String {
    title.chars().take(TITLE_CHARS_MAX).collect()
}

/// Whether a file still has the name that yt-dlp gives it: the title or its start, and perhaps the id in brackets.
fn is_named_by_site(file_name: &str, download: &Download) -> bool {
    let stem = stem_of(file_name);
    let without_id = stem.rsplit_once(" [").map_or(stem, |(title, _)| title);
    let [name, title] = [without_id, download.title.as_deref().unwrap_or_default()]
        .map(|text| text.replace(|c: char| !c.is_alphanumeric(), ""));
    title.starts_with(&name)
}
