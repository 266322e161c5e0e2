//! The thread that draws. It always takes the latest scene and frame, so a slow terminal never
//! delays playback.

use std::{
    io,
    sync::{Arc, Condvar, Mutex, PoisonError},
    thread::{self, JoinHandle},
    time::{Duration, Instant},
};

use ratatui::{
    backend::{Backend, CrosstermBackend},
    buffer::Buffer,
    layout::Rect,
};
use vs_core::sync::lock;
use vsplay_core::picture::{Frame, cells::Canvas, images, move_to};

use super::{
    draw::draw,
    gallery::{Gallery, Still},
    picture::{PictureArea, VIDEO_IMAGE_ID, glyphs},
    scene::Scene,
};
use crate::{options::VideoMode, terminal::line::Line};

/// How long closing waits for the last write.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(2);
const CLEAR: &[u8] = b"\x1b[2J";

/// All of a screen but the moving picture.
#[derive(Debug)]
pub(super) enum Content {
    Playback(Box<Scene>),
    Page(Buffer, Vec<Still>),
}

/// What the dashboard and the painter's thread exchange.
#[derive(Debug, Default)]
struct Mailbox {
    scene: Option<Content>,
    /// The scene responds to a key, and is drawn without the picture.
    is_urgent: bool,
    frame: Option<Frame>,
    is_closed: bool,
    /// The only field that the painter sets and the dashboard reads.
    is_too_slow_for_images: bool,
}

/// The handle of the thread that draws.
#[derive(Debug)]
pub(super) struct Painter {
    shared: Arc<(Mutex<Mailbox>, Condvar)>,
    thread: JoinHandle<io::Result<()>>,
}

impl Painter {
    pub(super) fn start(line: Line, has_unicode: bool) -> io::Result<Self> {
        let shared: Arc<(Mutex<Mailbox>, Condvar)> = Arc::default();
        let own = shared.clone();
        let thread = thread::Builder::new()
            .name("painter".to_owned())
            .spawn(move || paint(line, has_unicode, &own.0, &own.1))?;
        Ok(Self { shared, thread })
    }

    /// Hands over a scene, a frame or both. They replace any that have not been drawn yet.
    pub(super) fn show(&self, scene: Option<Content>, frame: Option<Frame>, is_urgent: bool) {
        let mut mailbox = lock(&self.shared.0);
        mailbox.scene = scene.or(mailbox.scene.take());
        mailbox.frame = frame.or(mailbox.frame.take());
        mailbox.is_urgent |= is_urgent;
        self.shared.1.notify_one();
    }

    pub(super) fn is_too_slow_for_images(&self) -> bool {
        lock(&self.shared.0).is_too_slow_for_images
    }

    /// Whether the thread has ended because the terminal accepts no more output.
    pub(super) fn has_failed(&self) -> bool {
        self.thread.is_finished()
    }
}

impl Drop for Painter {
    fn drop(&mut self) {
        lock(&self.shared.0).is_closed = true;
        self.shared.1.notify_one();

        // The thread is not joined, because it may be blocked on the terminal forever.
        let began = Instant::now();
        while !self.thread.is_finished() && began.elapsed() < CLOSE_TIMEOUT {
            thread::sleep(Duration::from_millis(5));
        }
    }
}

/// The loop of the painter's thread.
fn paint(
    mut line: Line,
    has_unicode: bool,
    mailbox: &Mutex<Mailbox>,
    changed: &Condvar,
) -> io::Result<()> {
    let mut screen = Screen { is_ascii: !has_unicode, ..Screen::default() };
    let mut out = Vec::new();

    loop {
        let is_idle = |mail: &mut Mailbox| {
            let is_complete = !screen.is_behind && !screen.gallery.has_waiting();
            mail.scene.is_none() && mail.frame.is_none() && !mail.is_closed && is_complete
        };
        let mail = {
            let mut mailbox =
                changed.wait_while(lock(mailbox), is_idle).unwrap_or_else(PoisonError::into_inner);
            let empty = Mailbox {
                is_too_slow_for_images: mailbox.is_too_slow_for_images,
                ..Mailbox::default()
            };
            std::mem::replace(&mut *mailbox, empty)
        };

        out.clear();
        if mail.is_closed {
            screen.delete_images(&mut out);
            return if out.is_empty() { Ok(()) } else { line.write(&out) };
        }

        if mail.frame.is_some() && mail.frame != screen.frame {
            screen.frame = mail.frame;
            screen.is_behind = true;
        }
        match mail.scene {
            Some(Content::Playback(scene)) => screen.draw_text(&scene, &mut out)?,
            Some(Content::Page(cells, stills)) => screen.draw_page(cells, stills, &mut out)?,
            None => screen.gallery.draw_next(&mut out),
        }

        // If the dashboard is about to change from images to characters, no further image is sent.
        let waits_for_characters = mail.is_too_slow_for_images && screen.may_step_down;
        if screen.is_behind && !mail.is_urgent {
            if waits_for_characters {
                screen.is_behind = false;
            } else {
                let bytes_max = line.budget_bytes().saturating_sub(out.len());
                screen.is_behind = !screen.draw_picture(bytes_max, &mut out);
            }
        }

        if !out.is_empty() {
            line.write(&out)?;
            lock(mailbox).is_too_slow_for_images = line.is_too_slow_for_images();
        }
    }
}

/// What the terminal shows. For ratatui the area of the picture stays blank.
#[derive(Debug, Default)]
struct Screen {
    is_ascii: bool,
    text: Buffer,
    area: Option<PictureArea>,
    canvas: Option<Canvas>,
    gallery: Gallery,
    frame: Option<Frame>,
    /// Whether part of the frame has not been drawn yet.
    is_behind: bool,
    may_step_down: bool,
}

impl Screen {
    /// Appends the output that brings everything except the picture up to date.
    fn draw_text(&mut self, scene: &Scene, out: &mut Vec<u8>) -> io::Result<()> {
        let area = scene.picture();
        self.clear_if_changed(scene.screen, area, out);
        self.gallery.replace(Vec::new(), &mut self.text, out);

        if self.area != area {
            self.area = area;
            self.is_behind = true;
            self.canvas = area.and_then(|area| {
                Some(Canvas::new(glyphs(area.mode)?, scene.palette, origin(area)))
            });
        }
        self.may_step_down = scene.may_step_down;

        let mut text = Buffer::empty(scene.screen);
        draw(&mut text, scene);
        self.replace_text(text, out)
    }

    fn draw_page(
        &mut self,
        cells: Buffer,
        stills: Vec<Still>,
        out: &mut Vec<u8>,
    ) -> io::Result<()> {
        self.clear_if_changed(cells.area, None, out);
        self.gallery.replace(stills, &mut self.text, out);
        self.frame = None;
        self.replace_text(cells, out)
    }

    /// Starts from a blank screen if its size or the place of the picture is new.
    fn clear_if_changed(&mut self, screen: Rect, area: Option<PictureArea>, out: &mut Vec<u8>) {
        let has_picture_moved = self.area.is_some() && self.area != area;
        if self.text.area != screen || has_picture_moved {
            self.delete_images(out);
            out.extend_from_slice(CLEAR);
            self.text = Buffer::empty(screen);
            self.area = None;
        }
    }

    fn replace_text(&mut self, mut text: Buffer, out: &mut Vec<u8>) -> io::Result<()> {
        if self.is_ascii {
            vs_screen::ascii::convert(&mut text);
        }

        let changes = self.text.diff(&text);
        if !changes.is_empty() {
            CrosstermBackend::new(out).draw(changes.into_iter())?;
        }
        self.text = text;
        Ok(())
    }

    /// Appends the output for the frame. Returns false if some of it is left to draw. `bytes_max`
    /// limits only characters; an image is always sent whole.
    fn draw_picture(&mut self, bytes_max: usize, out: &mut Vec<u8>) -> bool {
        // After a resize, a frame of the old size is not drawn.
        let fits =
            |(area, frame): &(PictureArea, &Frame)| area.pixels == (frame.width, frame.height());
        let Some((area, frame)) = self.area.zip(self.frame.as_ref()).filter(fits) else {
            return true;
        };

        if let Some(canvas) = &mut self.canvas {
            return canvas.draw(frame, bytes_max, out);
        }
        move_to(out, origin(area));
        match area.mode {
            VideoMode::Kitty => {
                images::kitty(VIDEO_IMAGE_ID, frame, area.cells.width, area.cells.height, out)
            }
            _ => images::sixel(frame, out),
        }
        true
    }

    fn delete_images(&mut self, out: &mut Vec<u8>) {
        self.gallery.replace(Vec::new(), &mut self.text, out);
        if self.area.is_some_and(|area| area.mode == VideoMode::Kitty) {
            images::delete_kitty(VIDEO_IMAGE_ID, out);
        }
    }
}

fn origin(area: PictureArea) -> (usize, usize) {
    (area.cells.x.into(), area.cells.y.into())
}
