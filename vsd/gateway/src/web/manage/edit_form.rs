//! The fields of the Edit page, and the edit that they make.

use std::collections::{BTreeMap, BTreeSet};

use maud::{Html, html};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_core::error::Failure;
use vs_json::{dates::parse_date, video::tag_text};
use vs_library::{
    about::{Actor, parse_rating},
    field::Field,
    folder::{FOLDER_TAG, FolderPath},
    naming::{NUMBER_MAX, VideoFacts, VideoKind},
    patch::VideoPatch,
};
use vs_wire::v1;
use vsd_access::video_edit::NewViewers;
use vsd_library::videos::change::Edit;

use super::audience::Audience;
use crate::web::parts::shown::{EditForm, Setting};

/// The details of a video, as the page shows and sends them.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub(crate) struct VideoForm {
    /// The revision that the page has shown.
    pub(super) revision: u64,
    /// Hashes of the values that the page has shown.
    #[serde(default)]
    pub(super) shown: String,
    pub(super) title: String,
    pub(super) description: String,
    /// One on each line.
    pub(super) tags: String,
    pub(super) folder: String,
    /// A year, a month, a day or a time, such as `1987-06`.
    pub(super) recorded: String,
    pub(super) series: String,
    pub(super) season: Option<u32>,
    pub(super) episode: Option<u32>,
    pub(super) year: Option<u32>,
    /// `film`, `episode`, `clip` or `extra`.
    pub(super) kind: Option<String>,
    /// Whether the form has the fields from `edition` to `set`. Emptying one of them, a number or the date then removes it.
    #[serde(default)]
    pub(super) with_details: bool,
    #[serde(default)]
    pub(super) edition: String,
    #[serde(default)]
    pub(super) extra_of: String,
    /// One on each line, like `directors`, and `cast` as `NAME=ROLE`.
    #[serde(default)]
    pub(super) genres: String,
    #[serde(default)]
    pub(super) directors: String,
    #[serde(default)]
    pub(super) cast: String,
    #[serde(default)]
    pub(super) rating: String,
    #[serde(default)]
    pub(super) age_rating: String,
    #[serde(default)]
    pub(super) set: String,
    /// The fields whose stored values are removed.
    #[serde(default)]
    pub(super) clear: Vec<String>,
    pub(super) audience: Option<Audience>,
    #[serde(default)]
    pub(super) viewer: Vec<String>,
    /// Whether a move may let more people see it.
    #[serde(default)]
    pub(super) confirmed: bool,
    /// Whether to set the viewers although some of them will not see it.
    #[serde(default)]
    pub(super) anyway: bool,
    /// Whether copies, parts and extras are meant too. Without it, they follow, and a page asks before it opens them.
    pub(super) with_related: Option<bool>,
    /// The fields whose values were set, and not guessed. A browser does not send them.
    #[serde(skip)]
    pub(super) stored: BTreeSet<Field>,
}

impl EditForm for VideoForm {
    const SETTINGS: &[Setting] = &[
        ("the title", &["title"]),
        ("the description", &["description"]),
        ("the tags", &["tags"]),
        ("the folder", &["folder"]),
        ("the date", &["recorded"]),
        ("the series", &["series", "season", "episode"]),
        ("the year", &["year"]),
        ("the kind", &["kind", "edition", "extra_of"]),
        ("the genres", &["genres"]),
        ("the directors", &["directors"]),
        ("the cast", &["cast"]),
        ("the rating", &["rating"]),
        ("the age rating", &["age_rating"]),
        ("the collection", &["set"]),
        ("the viewers", &["audience", "viewer"]),
    ];

    fn shown(&self) -> &str {
        &self.shown
    }
}

impl VideoForm {
    pub(super) fn of(video: &v1::Video) -> Self {
        let tags = video.tags.iter().filter(|tag| tag.key != FOLDER_TAG);
        let (audience, viewer) = Audience::of(video.settings.clone().and_then(|own| own.viewers));
        let facts = stored_facts(video);
        let stored = Field::ALL.into_iter().filter(|field| field.has_value_in(&facts)).collect();
        let about = facts.about.unwrap_or_default();
        let cast = about.cast.iter().map(|actor| tag_text(&actor.name, &actor.role));
        let form = Self {
            shown: String::new(),
            revision: video.revision,
            title: video.title.clone(),
            description: video.description.clone(),
            tags: tags.map(|tag| tag_text(&tag.key, &tag.value)).collect::<Vec<_>>().join("\n"),
            folder: video.folder().as_str().to_owned(),
            recorded: video
                .local_date()
                .map(|date| date.without_time().to_string())
                .unwrap_or_default(),
            series: video.series.clone(),
            season: video.season,
            episode: video.episode,
            year: video.year,
            kind: Some(video.video_kind().as_str().to_owned()),
            with_details: true,
            edition: video.edition.clone(),
            extra_of: video.extra_of.clone(),
            genres: about.genres.join("\n"),
            directors: about.directors.join("\n"),
            cast: Vec::from_iter(cast).join("\n"),
            rating: about
                .rating_tenths
                .map(|tenths| (f64::from(tenths) / 10.0).to_string())
                .unwrap_or_default(),
            age_rating: about.age_rating.unwrap_or_default(),
            set: about.set.unwrap_or_default(),
            clear: Vec::new(),
            audience: Some(audience),
            viewer,
            confirmed: false,
            anyway: false,
            with_related: None,
            stored,
        };
        Self { shown: form.hashes(), ..form }
    }

    /// The edit that turns `before` into this form. It has only what differs, so that a title or a
    /// date that comes from the file stays so.
    pub(super) fn changes_to(&self, before: &Self) -> Result<Edit, Failure> {
        let mut edit = Edit {
            title: changed(self.title.trim(), &before.title),
            // Browsers send the lines of a text area with CRLF.
            description: changed(&self.description.replace("\r\n", "\n"), &before.description),
            patch: self.patch_to(before)?,
            if_revision: self.revision,
            may_widen: self.confirmed,
            ..Edit::default()
        };

        let old_tags = before.parsed_tags();
        edit.set_tags = self.parsed_tags();
        edit.unset_tags =
            old_tags.keys().filter(|key| !edit.set_tags.contains_key(*key)).cloned().collect();
        edit.set_tags.retain(|key, value| old_tags.get(key) != Some(value));
        if self.folder != before.folder {
            edit.move_to(&FolderPath::parse(self.folder.trim())?);
        }
        Ok(edit)
    }

    fn patch_to(&self, before: &Self) -> Result<VideoPatch, Failure> {
        let mut clear: BTreeSet<_> =
            self.clear.iter().map(|name| Field::parse(name)).collect::<Result<_, _>>()?;

        // Emptying a field removes what was set. Emptying a guess says that the video has no such value.
        let mut absent = BTreeSet::new();
        for field in Field::ALL {
            if !self.with_details || !self.is_blank(field) || before.is_blank(field) {
                continue;
            }
            if Field::OPTIONAL.contains(&field) && !before.stored.contains(&field) {
                absent.insert(field);
            } else {
                clear.insert(field);
            }
        }

        let details = if self.with_details { self } else { before };
        let kind = if self.kind == before.kind { None } else { self.kind.as_deref() };
        Ok(VideoPatch {
            kind: kind.map(VideoKind::parse).transpose()?,
            edition: changed(details.edition.trim(), before.edition.trim()),
            extra_of: changed(details.extra_of.trim(), before.extra_of.trim()),
            series: changed(self.series.trim(), &before.series),
            season: changed_number(self.season, before.season),
            episode: changed_number(self.episode, before.episode),
            year: changed_number(self.year, before.year),
            recorded: new_lines(&self.recorded, &before.recorded)
                .first()
                .map(|day| parse_date(day))
                .transpose()?,
            genres: new_lines(&details.genres, &before.genres),
            directors: new_lines(&details.directors, &before.directors),
            cast: new_lines(&details.cast, &before.cast)
                .iter()
                .map(|line| Actor::parse(line))
                .collect(),
            rating_tenths: new_lines(&details.rating, &before.rating)
                .first()
                .map(|text| parse_rating(text))
                .transpose()?,
            age_rating: new_lines(&details.age_rating, &before.age_rating).pop(),
            set: new_lines(&details.set, &before.set).pop(),
            clear,
            absent,
        })
    }

    /// Whether a field has no value. An empty name is a value: it says that the video has none.
    fn is_blank(&self, field: Field) -> bool {
        match field {
            Field::Kind | Field::Edition | Field::ExtraOf | Field::Series => false,
            Field::Season => self.season.is_none(),
            Field::Episode => self.episode.is_none(),
            Field::Year => self.year.is_none(),
            Field::RecordedAt => self.recorded.is_empty(),
            Field::Genres => self.genres.trim().is_empty(),
            Field::Directors => self.directors.trim().is_empty(),
            Field::Cast => self.cast.trim().is_empty(),
            Field::Rating => self.rating.trim().is_empty(),
            Field::AgeRating => self.age_rating.trim().is_empty(),
            Field::Set => self.set.trim().is_empty(),
        }
    }

    /// `None` if they stay as they are.
    pub(super) fn new_viewers(&self, before: &Self) -> Option<NewViewers> {
        let ticked: BTreeSet<_> = self.viewer.iter().collect();
        let is_same = self.audience == before.audience && ticked == before.viewer.iter().collect();
        if is_same {
            return None;
        }
        match self.audience? {
            Audience::Everyone => Some(NewViewers::Everyone),
            Audience::Chosen => Some(NewViewers::Chosen(self.viewer.clone())),
        }
    }

    fn parsed_tags(&self) -> BTreeMap<String, String> {
        lines(&self.tags).map(vs_wire::parse_tag).map(|tag| (tag.key, tag.value)).collect()
    }
}

fn kind_field(chosen: Option<&str>) -> Html {
    html! {
        label {
            "Kind"
            select name="kind" {
                @for name in VideoKind::ALL.map(VideoKind::as_str) {
                    option selected[chosen == Some(name)] { (name) }
                }
            }
        }
    }
}

fn changed_number<T: PartialEq>(new: Option<T>, old: Option<T>) -> Option<T> {
    if new == old { None } else { new }
}

fn changed(new: &str, old: &str) -> Option<String> {
    (new != old).then(|| new.to_owned())
}

fn lines(text: &str) -> impl Iterator<Item = &str> {
    text.lines().map(str::trim).filter(|line| !line.is_empty())
}

/// Returns the lines of a field, or none if they are as before.
fn new_lines(new: &str, old: &str) -> Vec<String> {
    if lines(new).eq(lines(old)) { Vec::new() } else { lines(new).map(str::to_owned).collect() }
}

fn stored_facts(video: &v1::Video) -> VideoFacts {
    video.settings.as_ref().map(v1::VideoSettings::video_facts).unwrap_or_default()
}

pub(super) fn fact_fields(form: &VideoForm, video: &v1::Video) -> Html {
    let stored = stored_facts(video);
    let names = [
        (Field::Kind, "kind"),
        (Field::Series, "series"),
        (Field::Edition, "edition"),
        (Field::ExtraOf, "main film"),
        (Field::Year, "year"),
        (Field::Season, "season"),
        (Field::Episode, "episode"),
        (Field::RecordedAt, "date"),
    ];

    // A number or a date that was set is cleared by emptying its field, so it needs no box.
    let has_box = |field: Field| {
        if Field::OPTIONAL.contains(&field) {
            stored.absent.contains(&field)
        } else {
            field.is_set_in(&stored)
        }
    };

    html! {
        .columns {
            label {
                "Recording date"
                input name="recorded" placeholder="1987, 1987-06 or 1987-06-21" value=(form.recorded);
            }
            (number_field("Year", "year", form.year))
            (kind_field(form.kind.as_deref()))
        }
        .columns {
            label { "Series" input name="series" value=(form.series); }
            (number_field("Season", "season", form.season))
            (number_field("Episode", "episode", form.episode))
        }
        @if form.with_details {
            details {
                summary { "More details" }
                .fields {
                    (detail_fields(form))
                    @for (field, words) in names.into_iter().filter(|(field, _)| has_box(*field)) {
                        label.row {
                            input type="checkbox" name="clear" value=(field.name())
                                checked[form.clear.iter().any(|name| name == field.name())];
                            "Reset the " (words) " from the "
                            @if field != Field::RecordedAt { "name of the " }
                            "file"
                        }
                    }
                }
            }
        }
    }
}

fn detail_fields(form: &VideoForm) -> Html {
    html! {
        input type="hidden" name="with_details" value="true";
        .columns {
            label { "Edition" input name="edition" value=(form.edition); }
            label { "Extra of" input name="extra_of" value=(form.extra_of); }
            label { "Film collection" input name="set" value=(form.set); }
        }
        label { "Genres, one per line" textarea name="genres" rows="2" { (form.genres) } }
        label { "Directors, one per line" textarea name="directors" rows="2" { (form.directors) } }
        label { "Cast, one Name or Name=Role per line" textarea name="cast" rows="3" { (form.cast) } }
        .columns {
            label { "Rating, from 0 to 10" input type="number" name="rating" min="0" max="10" step="0.1" value=(form.rating); }
            label { "Age rating" input name="age_rating" value=(form.age_rating); }
        }
    }
}

fn number_field(label: &str, name: &str, value: Option<u32>) -> Html {
    html! {
        label { (label) input type="number" name=(name) min="0" max=(NUMBER_MAX) value=[value]; }
    }
}
