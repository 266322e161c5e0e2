//! The picture and the details of the marked row.

use ratatui::{
    buffer::Buffer,
    layout::{Constraint, Layout, Rect},
    text::Line,
    widgets::{Paragraph, Widget, Wrap},
};
use vs_core::{
    text::{counted, sanitize},
    unit::{format_length, human_bytes},
};
use vs_json::{values::non_empty, video::tag_text};
use vs_library::{artwork::PictureRole, folder::FOLDER_TAG, naming::VideoKind, watching::is_begun};
use vs_screen::{text::truncate, theme::Theme};
use vs_wire::v1;

use super::{
    filmstrip,
    listing::Listing,
    load::Preview,
    posters::{Fit, ScreenPictures},
    row::{Place, Row, shelf_title},
    row_text::{RowText, recorded_day},
    shorten::shorten,
};

/// The picture is left out where it would leave fewer rows for the text.
const TEXT_ROWS_MIN: u16 = 8;
const PICTURE_ROWS_MAX: u16 = 18;
const ACTORS_MAX: usize = 6;
/// A long plot is cut, so that it leaves room for the extras.
const PLOT_SHARE_PERCENT: usize = 30;

pub(super) fn draw(
    cells: &mut Buffer,
    area: Rect,
    listing: &Listing,
    preview: &Preview,
    pictures: &mut ScreenPictures<'_>,
    theme: Theme,
) {
    let Some(row) = listing.marked() else { return };

    let used_rows = if !pictures.are_drawn() {
        0
    } else if let Some(clip) = row.video().filter(|it| it.video_kind() == VideoKind::Clip)
        && listing.marked_moment().is_none()
        && let room = (Rect { height: area.height.saturating_sub(TEXT_ROWS_MIN), ..area })
        && let Some(rows) = filmstrip::draw(cells, room, clip, pictures, theme)
    {
        rows + 1
    } else {
        place_cover(area, listing, preview, pictures)
    };

    let [_, text_area] =
        Layout::vertical([Constraint::Length(used_rows), Constraint::Fill(1)]).areas(area);
    let lines = lines_of(row, listing.marked_moment(), preview, text_area, theme);
    Paragraph::new(lines).wrap(Wrap { trim: false }).render(text_area, cells);
}

/// Puts the picture of the marked row at the top of `area`, and returns how many rows that takes.
fn place_cover(
    area: Rect,
    listing: &Listing,
    preview: &Preview,
    pictures: &mut ScreenPictures<'_>,
) -> u16 {
    let Some((row, video)) = listing.marked().and_then(|row| Some((row, row.cover()?))) else {
        return 0;
    };

    // The picture's place is kept while it loads, so that the text does not jump. On a small screen,
    // the videos of a folder and the extras of a film need the room.
    let rows = (area.width * 9 / 32).min(PICTURE_ROWS_MAX);
    let has_contents = matches!(row, Row::Folder(_) | Row::Playlist(_) | Row::Group(_))
        || !preview.rows.is_empty();
    let text_rows_min = if has_contents { 2 * TEXT_ROWS_MIN } else { TEXT_ROWS_MIN };
    if area.height < rows + text_rows_min {
        return 0;
    }

    let role = match (row.is_title(), listing.is_on_tile()) {
        (true, true) => PictureRole::Backdrop,
        (true, false) => PictureRole::Poster,
        (false, _) => PictureRole::Still,
    };
    let motif = pictures.moment_or(video, listing.marked_moment(), role);
    pictures.place(video, motif, Rect { height: rows, ..area }, Fit::Whole);
    rows + u16::from(rows > 8)
}

fn lines_of(
    row: &Row,
    moment: Option<&v1::Moment>,
    Preview { about, rows }: &Preview,
    area: Rect,
    theme: Theme,
) -> Vec<Line<'static>> {
    let (title, mut facts, plot) = match row {
        Row::Heading(shelf, _) => {
            (shelf_title(*shelf), vec!["Enter opens the whole list.".to_owned()], "")
        }
        Row::Group(group) => (group.title.as_str(), vec![counted(group.videos, "clip")], ""),
        Row::Folder(folder) => (folder.path.as_str(), folder_facts(folder), ""),
        Row::Playlist(playlist) => (playlist.name.as_str(), playlist_facts(playlist), ""),
        Row::Series(series) => (series.name.as_str(), series_facts(series), about.plot()),
        Row::Video(video) => (video.title.as_str(), video_facts(video), video.description.as_str()),
    };
    let genres = Some(about.genres.join(", ")).filter(|genres| !genres.is_empty());
    let ratings = genres.into_iter().chain(about.age_rating.clone()).chain(about.rating());
    facts.insert(facts.len().min(1), Vec::from_iter(ratings).join(" · "));

    let dim = |text: &String| Line::styled(sanitize(text), theme.dim());
    let mut lines = vec![Line::styled(sanitize(title), theme.strong())];
    lines.extend(row.video().into_iter().flat_map(|video| moment_lines(video, moment, theme)));
    lines.extend(facts.iter().filter(|fact| !fact.is_empty()).map(dim));

    let people = people(about);
    let cells = usize::from(area.width) * usize::from(area.height);
    let plot =
        truncate(plot, if rows.is_empty() { cells } else { cells * PLOT_SHARE_PERCENT / 100 });
    let paragraphs = [
        plot.lines().map(|line| Line::from(sanitize(line))).collect(),
        contents(row, rows, area.width.into(), theme),
        people.iter().map(dim).collect(),
    ];
    for paragraph in paragraphs.into_iter().filter(|lines: &Vec<_>| !lines.is_empty()) {
        lines.push(Line::default());
        lines.extend(paragraph);
    }
    lines
}

fn people(about: &v1::About) -> Vec<String> {
    let actors: Vec<_> =
        about.cast.iter().take(ACTORS_MAX).map(|actor| actor.name.as_str()).collect();
    let lists = [("By", about.directors.join(", ")), ("With", actors.join(", "))];
    let known = lists.into_iter().filter(|(_, names)| !names.is_empty());
    known.map(|(label, names)| format!("{label} {names}")).collect()
}

/// The start of a folder or a playlist, or the editions and extras of a film or a series.
fn contents(row: &Row, rows: &[Row], columns: usize, theme: Theme) -> Vec<Line<'static>> {
    let mut lines = Vec::new();
    if row.is_title() && !rows.is_empty() {
        lines.push(Line::styled("Editions and extras (ctrl-e)", theme.accent()));
    }

    // The name of the film or the series stands above them already.
    let own_name = match row {
        Row::Series(series) => series.name.as_str(),
        _ => row.video().map_or("", |film| film.title.as_str()),
    };
    let prefix = sanitize(own_name) + " - ";
    let texts: Vec<_> = rows.iter().map(|row| RowText::of_line(row, &Place::Home)).collect();
    let names: Vec<_> =
        texts.iter().map(|text| text.name.strip_prefix(&prefix).unwrap_or(&text.name)).collect();
    lines.extend(names.iter().map(|name| Line::from(shorten(name, &names, columns))));
    lines
}

/// What a search has found. It begins with the marked moment, so that this is always in view.
fn moment_lines(
    video: &v1::Video,
    marked: Option<&v1::Moment>,
    theme: Theme,
) -> Vec<Line<'static>> {
    let line = |moment: &v1::Moment| {
        let text = sanitize(&format!("{} {}", format_length(moment.start_ms), moment.excerpt));
        if marked == Some(moment) {
            Line::styled(format!("› {text}"), theme.accent())
        } else {
            Line::from(text)
        }
    };
    video
        .moments()
        .skip_while(|moment| marked.is_some_and(|marked| marked != *moment))
        .map(line)
        .collect()
}

fn folder_facts(folder: &v1::Folder) -> Vec<String> {
    let mut facts = vec![folder.counts()];
    facts.extend(folder.viewers.as_ref().map(|viewers| audience(&viewers.names)));
    facts
}

fn playlist_facts(playlist: &v1::Playlist) -> Vec<String> {
    let mut facts = vec![format!(
        "{} · {}",
        counted(playlist.videos, "video"),
        format_length(playlist.duration_ms)
    )];
    facts.extend(
        (!playlist.is_own && !playlist.owner.is_empty()).then(|| format!("By {}", playlist.owner)),
    );
    facts.extend(playlist.viewers.as_ref().map(|viewers| audience(&viewers.names)));
    facts
}

fn series_facts(series: &v1::Series) -> Vec<String> {
    let watched = (series.watched > 0).then(|| format!("{} watched", series.watched));
    vec![series.counts(), watched.unwrap_or_default()]
}

fn video_facts(video: &v1::Video) -> Vec<String> {
    let mut summary = vec![format_length(video.duration_ms)];
    summary.extend((video.width > 0).then(|| format!("{}×{}", video.width, video.height)));
    let recorded = if video.series.is_empty() { recorded_day(video) } else { None };
    summary.extend(video.year.map(|year| year.to_string()).or(recorded));
    let mut facts = vec![summary.join(" · ")];

    if video.video_kind() == VideoKind::Clip {
        facts.extend(footage_facts(video));
    }
    if !video.title.starts_with(&video.series) {
        facts.push(format!("Series: {}", video.series));
    }
    if is_begun(video.position_ms, video.duration_ms) {
        facts.push(format!("Resume at {}", format_length(video.position_ms)));
    } else if video.watched {
        facts.push("Watched".to_owned());
    }
    if video.favourites > 0 {
        facts.push(format!("Favourited by {}", counted(video.favourites, "account")));
    }
    if video.private {
        facts.push(audience(&video.viewers));
    }
    if !video.folder().is_top() {
        facts.push(format!("In {}", video.folder()));
    }

    let tags = video.tags.iter().filter(|tag| tag.key != FOLDER_TAG);
    let tags: Vec<_> = tags.map(|tag| tag_text(&tag.key, &tag.value)).collect();
    facts.extend((!tags.is_empty()).then(|| format!("Tags: {}", tags.join(", "))));
    facts
}

/// What tells one clip of a card from another. Lines without a value are empty.
fn footage_facts(video: &v1::Video) -> [String; 2] {
    let fps = (video.fps_milli > 0).then(|| format!("{} fps", f64::from(video.fps_milli) / 1e3));
    let timecode = non_empty(&video.timecode).map(|timecode| format!("TC {timecode}"));
    let lines = [
        vec![non_empty(&video.codec), fps, Some(human_bytes(video.logical_bytes))],
        vec![non_empty(&video.camera), timecode],
    ];
    lines.map(|facts| Vec::from_iter(facts.into_iter().flatten()).join(" · "))
}

fn audience(viewers: &[String]) -> String {
    if viewers.is_empty() {
        "Private".to_owned()
    } else {
        format!("Private, for {}", viewers.join(", "))
    }
}
