//! Fetches the pictures that a screen asks for, and keeps them in the sizes in which they are drawn.

use std::{
    collections::HashMap,
    sync::Arc,
    time::{Duration, Instant},
};

use futures::{
    FutureExt,
    future::{BoxFuture, select_all},
};
use ratatui::layout::Rect;
use tokio::sync::OnceCell;
use vs_client::connect::chunk::ChunkClient;
use vs_library::artwork::PictureRole;
use vs_wire::v1;
use vsplay_core::picture::{Frame, Palette};

use crate::{
    playback::{
        gateway::{PICTURE_TIMEOUT, find_gateway},
        open::Library,
    },
    ui::{gallery::Still, picture::StillMode},
};

/// Pictures that are kept. Beyond that, those that are not on the screen are forgotten.
const KEPT_MAX: usize = 200;
const LOADING_MAX: usize = 6;
/// The gateway runs ffmpeg for a new picture, so none is asked for while the cursor passes by.
const DELAY: Duration = Duration::from_millis(80);
/// A new video may not have its picture yet, and a gateway may come back.
const RETRY_AFTER: Duration = Duration::from_secs(20);

/// The id of a video, and which of its pictures.
pub(super) type PictureId = (String, Motif);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Motif {
    Artwork(PictureRole),
    Frame { at_ms: u64 },
}

/// What becomes of a picture whose shape is not that of its room.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fit {
    /// Crops the image so that it fills the area.
    Fill,
    /// Shows the whole image, which may leave part of the area empty.
    Whole,
}

struct Picture {
    source: Frame,
    /// Each size that it was drawn in. The painter tells an unchanged picture by its address.
    scaled: HashMap<(Rect, (usize, usize)), Arc<Frame>>,
}

/// The pictures that have come, and those that are on their way.
pub(super) struct Posters {
    library: Library,
    http: ChunkClient,
    /// The address of the gateway that is asked. It is looked up again after a failure.
    gateway: Arc<OnceCell<String>>,
    /// For a picture that no gateway has sent, this has the time of that attempt.
    known: HashMap<PictureId, Result<Picture, Instant>>,
    loading: Vec<(PictureId, BoxFuture<'static, Option<Frame>>)>,
}

/// The pictures of one screen, while it is drawn.
pub(super) struct ScreenPictures<'a> {
    posters: &'a mut Posters,
    /// `None` if the terminal draws none.
    mode: Option<StillMode>,
    palette: Palette,
    asked: Vec<PictureId>,
    stills: Vec<Still>,
}

impl Posters {
    pub(super) fn new(library: Library) -> Self {
        let http = ChunkClient::new(library.cluster.connector());
        Self { library, http, gateway: Arc::default(), known: HashMap::new(), loading: Vec::new() }
    }

    pub(super) fn for_screen(
        &mut self,
        mode: Option<StillMode>,
        palette: Palette,
    ) -> ScreenPictures<'_> {
        ScreenPictures { posters: self, mode, palette, asked: Vec::new(), stills: Vec::new() }
    }

    pub(super) fn forget(&mut self) {
        self.known.clear();
    }

    /// Waits until one more picture has come, or for ever if none is on its way. Cancel-safe.
    pub(super) async fn next_loaded(&mut self) {
        if self.loading.is_empty() {
            return std::future::pending().await;
        }

        let (frame, at, _) = select_all(self.loading.iter_mut().map(|(_, load)| load)).await;
        let (id, _) = self.loading.remove(at);
        if frame.is_none() {
            self.gateway = Arc::default();
        }

        let picture = frame.map(|source| Picture { source, scaled: HashMap::new() });
        self.known.insert(id, picture.ok_or_else(Instant::now));
    }

    fn load_missing(&mut self, asked: &[PictureId]) {
        if self.known.len() > KEPT_MAX {
            self.known.retain(|id, _| asked.contains(id));
        }
        self.known.retain(|_, known| !known.as_ref().is_err_and(|at| at.elapsed() > RETRY_AFTER));
        self.loading.retain(|(id, _)| asked.contains(id));

        for id in asked {
            let is_new =
                !self.known.contains_key(id) && self.loading.iter().all(|(it, _)| it != id);
            if is_new && self.loading.len() < LOADING_MAX {
                let load = fetch(
                    self.library.clone(),
                    self.http.clone(),
                    self.gateway.clone(),
                    id.clone(),
                );
                self.loading.push((id.clone(), load.boxed()));
            }
        }
    }
}

impl ScreenPictures<'_> {
    pub(super) fn are_drawn(&self) -> bool {
        self.mode.is_some()
    }

    /// Puts a picture into a room, whose cells have to stay blank. Returns whether it is there yet.
    pub(super) fn place(&mut self, video: &str, motif: Motif, room: Rect, fit: Fit) -> bool {
        if room.is_empty() {
            return false;
        }
        let Some(mode) = self.mode else { return false };
        let id = (video.to_owned(), motif);
        self.asked.push(id.clone());
        let Some(Ok(picture)) = self.posters.known.get_mut(&id) else { return false };

        let pixels_of = |cells: u16, each: u16| usize::from(cells) * usize::from(each);
        let shape = match fit {
            Fit::Whole => (picture.source.width, picture.source.height()),
            Fit::Fill => (
                pixels_of(room.width, mode.cell_pixels.0),
                pixels_of(room.height, mode.cell_pixels.1),
            ),
        };
        let area = mode.fit(shape, room);

        let size = (Rect { x: 0, y: 0, ..room }, area.pixels);
        let scale = || Arc::new(picture.source.filling(shape, area.pixels));
        let frame = picture.scaled.entry(size).or_insert_with(scale).clone();
        self.stills.push(Still { area, frame, palette: self.palette });
        true
    }

    /// Whether no gateway has sent this picture when it was last asked for.
    pub(super) fn has_failed(&self, video: &str, motif: Motif) -> bool {
        matches!(self.posters.known.get(&(video.to_owned(), motif)), Some(Err(_)))
    }

    /// The frame of a moment that a search has found, if it can be had, and otherwise the artwork.
    pub(super) fn moment_or(
        &self,
        video: &str,
        moment: Option<&v1::Moment>,
        role: PictureRole,
    ) -> Motif {
        let frame = moment.map(|moment| Motif::Frame { at_ms: moment.start_ms });
        frame.filter(|frame| !self.has_failed(video, *frame)).unwrap_or(Motif::Artwork(role))
    }

    /// Takes away the pictures that would hide the text of an area.
    pub(super) fn clear(&mut self, area: Rect) {
        self.stills.retain(|still| !still.area.cells.intersects(area));
    }

    /// Begins to fetch the missing pictures, and returns those that are there.
    pub(super) fn finish(self) -> Vec<Still> {
        self.posters.load_missing(&self.asked);
        self.stills
    }
}

async fn fetch(
    library: Library,
    http: ChunkClient,
    gateway: Arc<OnceCell<String>>,
    (video, motif): PictureId,
) -> Option<Frame> {
    tokio::time::sleep(DELAY).await;
    let find = || find_gateway(&library.cluster).map(|addr| addr.ok_or(()));
    let addr = gateway.get_or_try_init(find).await.ok()?;

    let file = match motif {
        Motif::Artwork(role) => format!("thumbnail.ppm?picture={}", role.as_str()),
        Motif::Frame { at_ms } => format!("frame.ppm?at_ms={at_ms}"),
    };
    let path = format!("/videos/{video}/{file}");
    Frame::of_ppm(&http.get_from_gateway(addr, &path, PICTURE_TIMEOUT).await?)
}
