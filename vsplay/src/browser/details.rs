//! The poster and the details of the marked row.

use ratatui::{
    buffer::Buffer,
    layout::{Constraint, Layout, Rect},
    style::Color,
    text::Line,
    widgets::{Paragraph, Widget, Wrap},
};
use vs_core::{
    library::folder::FOLDER_TAG,
    text::{counted, sanitize},
    unit::format_length,
};
use vs_json::{values::timestamp, video::tag_text};
use vs_wire::v1::{self, entry::Item};
use vsplay_core::picture::{Frame, Palette, Rgb};

use super::listing::{Row, shelf_title};
use crate::ui::theme::Theme;

/// The poster is left out where it would leave fewer rows for the text.
const TEXT_ROWS_MIN: u16 = 5;

/// The video whose poster stands for an item.
pub(super) fn cover_of(item: &Item) -> Option<&str> {
    let id = match item {
        Item::Folder(folder) => &folder.cover,
        Item::Series(series) => &series.cover,
        Item::Video(video) => &video.id,
    };
    Some(id.as_str()).filter(|id| !id.is_empty())
}

pub(super) fn draw(
    cells: &mut Buffer,
    area: Rect,
    row: &Row,
    marked_moment: Option<&v1::Moment>,
    poster: Option<&Frame>,
    palette: Palette,
) {
    // The poster's place is kept while it loads, so that the text does not jump.
    let poster_rows = area.width * 9 / 32 + 1;
    let has_poster = matches!(row, Row::Item(_))
        && palette != Palette::None
        && area.height >= poster_rows + TEXT_ROWS_MIN;
    let poster_rows = Constraint::Length(if has_poster { poster_rows } else { 0 });
    let [poster_area, text_area] = Layout::vertical([poster_rows, Constraint::Fill(1)]).areas(area);
    if let Some(poster) = poster {
        draw_poster(cells, poster_area, poster, palette);
    }

    let theme = Theme::of(palette);
    let (title, facts, description) = match row {
        Row::Heading(shelf, _) => {
            (shelf_title(*shelf), vec!["Enter opens the whole list.".to_owned()], "")
        }
        Row::Item(item) => match &**item {
            Item::Folder(folder) => (folder.path.as_str(), folder_facts(folder), ""),
            Item::Series(series) => (series.name.as_str(), series_facts(series), ""),
            Item::Video(video) => {
                (video.title.as_str(), video_facts(video), video.description.as_str())
            }
        },
    };
    let mut lines = vec![Line::styled(sanitize(title), theme.strong())];
    if let Row::Item(item) = row
        && let Item::Video(video) = &**item
    {
        lines.extend(moment_lines(video, marked_moment, theme));
    }
    lines.extend(facts.iter().map(|fact| Line::styled(sanitize(fact), theme.dim())));
    lines.push(Line::default());
    lines.extend(description.lines().map(|line| Line::from(sanitize(line))));
    Paragraph::new(lines).wrap(Wrap { trim: true }).render(text_area, cells);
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

/// A half block shows two pixels, so each row of cells takes two of the picture.
fn draw_poster(cells: &mut Buffer, area: Rect, poster: &Frame, palette: Palette) {
    for (row, pixels) in area.rows().zip(poster.pixels.chunks_exact(2 * poster.width)) {
        let (upper, lower) = pixels.split_at(poster.width);
        for ((at, upper), lower) in row.positions().zip(upper).zip(lower) {
            cells[at].set_char('▀').set_fg(color(*upper, palette)).set_bg(color(*lower, palette));
        }
    }
}

fn color([red, green, blue]: Rgb, palette: Palette) -> Color {
    if palette == Palette::True {
        return Color::Rgb(red, green, blue);
    }
    // xterm's cube has the levels 0, 95, 135, 175, 215 and 255.
    let level = |value: u8| if value < 48 { 0 } else { ((value - 35) / 40).max(1) };
    Color::Indexed(16 + 36 * level(red) + 6 * level(green) + level(blue))
}

fn folder_facts(folder: &v1::Folder) -> Vec<String> {
    let mut facts = vec![counted(folder.videos, "video")];
    facts.extend(folder.viewers.as_ref().map(|viewers| audience(&viewers.names)));
    facts
}

fn series_facts(series: &v1::Series) -> Vec<String> {
    vec![
        format!("{} · {}", counted(series.seasons, "season"), counted(series.episodes, "episode")),
        format!("{} watched", series.watched),
    ]
}

fn video_facts(video: &v1::Video) -> Vec<String> {
    let mut summary = vec![format_length(video.duration_ms)];
    summary.extend((video.width > 0).then(|| format!("{}×{}", video.width, video.height)));
    let recorded = day(video.recorded_local_ms()).filter(|_| video.series.is_empty());
    summary.extend(video.year.map(|year| year.to_string()).or(recorded));
    let mut facts = vec![summary.join(" · ")];

    if !video.title.starts_with(&video.series) {
        facts.push(format!("Series: {}", video.series));
    }
    if video.position_ms > 0 {
        facts.push(format!("Goes on at {}", format_length(video.position_ms)));
    } else if video.watched {
        facts.push("Watched".to_owned());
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

fn audience(viewers: &[String]) -> String {
    if viewers.is_empty() {
        "Private".to_owned()
    } else {
        format!("Private, for {}", viewers.join(", "))
    }
}

/// Such as `2024-07-14`.
pub(super) fn day(wall_ms: u64) -> Option<String> {
    Some(timestamp(wall_ms)?.to_string().split_once('T')?.0.to_owned())
}
