//! Serves renditions that are not finished: a request for a missing piece asks the workers for it, and
//! waits.

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use bytes::Bytes;
use tokio::time::{sleep, timeout};
use vs_core::{
    error::{ErrorCode, Failure},
    id::{AssetId, NodeId},
};
use vsd_base::{boxed, call::Call, concurrency_limit::ConcurrencyPermit};
use vsd_core_media::{
    encode::{
        blockers::{DISK_PERCENT_MAX, is_short_of_space},
        renditions::{
            draft::DraftReader,
            offer::{Offer, init_of},
            plan::Plan,
        },
    },
    packaging::presentation::{Presentation, Stream, rendition_version},
};
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        Command, PieceCommand, TableError, View,
        table::{AssetRecord, Grant, Role, renditions::RenditionKey},
    },
};
use vsd_meta::{Meta, service::cluster_view::ids_with_role};

use super::{media::Media, piece_waits::Waiter, service::Library};

/// Proxies give a request up after a minute.
const WAIT_MAX: Duration = Duration::from_secs(30);
/// A want is repeated before it expires, and because another viewer may have withdrawn it.
const WANT_INTERVAL: Duration = Duration::from_secs(2);
const CHECK_PAUSE: Duration = Duration::from_millis(10);
/// hls.js asks for a piece together with the init segment, and other players only afterwards. So a
/// request for that waits this long for a want, and then this long for its piece, before it wants one.
const INIT_ALONE: Duration = Duration::from_millis(150);
const INIT_BESIDE_PIECE: Duration = Duration::from_secs(5);
/// Workers are told of a viewer who comes this close to a missing piece.
const NOTICE_US: u64 = 45_000_000;

impl Library {
    /// All that playlists list: the stored tracks, and the renditions that are made on request.
    pub fn offered(&self, media: &Media) -> Result<Presentation, Failure> {
        self.with_offer(media, |offer, workers| offer.presentation(workers))
    }

    /// Like [`Self::offered`], with every size that a device may need.
    pub fn offered_to_apps(&self, media: &Media) -> Result<Presentation, Failure> {
        self.with_offer(media, |offer, workers| offer.presentation_for_apps(workers))
    }

    /// The sizes for a network that is too slow for all of [`Self::offered`].
    pub fn offered_to_slow_networks(&self, media: &Media) -> Result<Presentation, Failure> {
        let smaller =
            self.with_offer(media, |offer, workers| offer.presentation_for_slow_networks(workers))?;
        smaller.ok_or_else(|| {
            Failure::new(ErrorCode::NotFound, "this video has no smaller size").because(
                "it is small already, no worker can encode it, or renditions.ladder is set to off",
            )
        })
    }

    fn with_offer<T>(
        &self,
        media: &Media,
        present: fn(Offer<'_>, &[NodeId]) -> Result<T, TableError>,
    ) -> Result<T, Failure> {
        let state = self.meta.local();
        let view = state.view();
        let asset = require_asset(&view, media.manifest().asset)?;
        let workers = if is_short_of_space(&*self.host)? { Vec::new() } else { self.workers() };
        Ok(present(Offer { view, asset: &asset, stored: media.playable()? }, &workers)?)
    }

    /// The rendition with this name and version, if it is one that is made on request.
    pub fn unfinished(
        &self,
        caller: &Caller,
        media: &Media,
        name: &str,
        version: &str,
    ) -> Result<Option<UnfinishedRendition<'_>>, Failure> {
        let state = self.meta.local();
        let view = state.view();
        let asset = require_asset(&view, media.manifest().asset)?;
        if rendition_version(&view, &asset, name)? != version {
            return Ok(None);
        }

        let offer = Offer { view, asset: &asset, stored: media.playable()? };
        let is_app = caller.holder().is_some_and(|holder| holder.token.grant == Grant::App);
        let is_offered = offer.includes(name)?
            || (is_app && offer.for_apps()?.iter().any(|other| other == name));
        if !is_offered {
            return Ok(None);
        }

        let Some(plan) = media.plan(name) else { return Ok(None) };
        let key = RenditionKey { asset: asset.id, name: name.to_owned() };
        Ok(Some(UnfinishedRendition {
            library: self,
            key,
            stream: offer.stream(&plan, &[])?,
            plan,
        }))
    }

    fn workers(&self) -> Vec<NodeId> {
        ids_with_role(&self.meta.cluster_state(), Role::Worker)
    }
}

fn require_asset(view: &View<'_>, id: AssetId) -> Result<AssetRecord, Failure> {
    let asset = view.asset(id)?.filter(|asset| !asset.tracks.is_empty());
    asset.ok_or_else(|| Failure::new(ErrorCode::NotFound, "the video was purged"))
}

/// One version of a rendition. Its methods fail with `Fenced` once it has become a track or has got
/// another version, and the caller then looks it up again.
#[derive(Debug)]
pub struct UnfinishedRendition<'a> {
    library: &'a Library,
    key: RenditionKey,
    plan: Arc<Plan>,
    pub stream: Stream,
}

impl UnfinishedRendition<'_> {
    /// Returns the init segment. For video, waits until any one piece is encoded.
    #[boxed]
    pub async fn init(&self, call: &Call) -> Result<Bytes, Failure> {
        let began = Instant::now();
        let mut permit = None;
        loop {
            let asset = self.asset_in(&self.library.meta.local().view())?;
            if let Some(init) = init_of(&self.plan, &asset.rendition(&self.key.name)) {
                return Ok(init);
            }

            let init_timeout =
                if self.wanted()?.is_empty() { INIT_ALONE } else { INIT_BESIDE_PIECE };
            if began.elapsed() < init_timeout {
                if permit.is_none() {
                    permit = Some(self.library.piece_waits.count(call)?);
                }
                sleep(CHECK_PAUSE).await;
            } else {
                // The viewer may begin anywhere, so nothing is wanted after this piece.
                drop(permit.take());
                self.wait_for(call, 0).await?.withdraw();
            }
        }
    }

    /// The chunks of one of the stream's pieces.
    #[boxed]
    pub async fn piece(&self, call: &Call, piece: u32) -> Result<Vec<Bytes>, Failure> {
        let missing = self.first_missing(piece)?;
        if missing == piece {
            self.wait_for(call, piece).await?.keep();
        } else if missing < self.plan.piece_count()
            && self.plan.length_us(piece..missing) < NOTICE_US
        {
            self.give_notice(call, piece)?;
        }

        let draft = {
            let state = self.library.meta.local();
            DraftReader::open(
                &*self.library.host,
                &state.view(),
                &self.asset_in(&state.view())?,
                &self.plan,
            )?
        };
        draft.chunks(piece).await
    }

    async fn wait_for(&self, call: &Call, piece: u32) -> Result<WantGuard, Failure> {
        let waits = &self.library.piece_waits;
        let permit = waits.count(call)?;
        self.check_can_be_made().await?;
        let want_guard = WantGuard {
            meta: self.library.meta.clone(),
            pending: Some((Command::piece(&self.key, PieceCommand::Withdraw { piece }), permit)),
        };

        let began = Instant::now();
        let ended = tokio::select! {
            stored = self.until_stored(piece) => stored,
            refused = self.keep_wanting(piece) => refused,
            () = sleep(WAIT_MAX) => Err(not_made("timed out waiting for a worker")),
        };
        waits.record(began.elapsed());
        ended.map(|()| want_guard)
    }

    async fn until_stored(&self, piece: u32) -> Result<(), Failure> {
        let mut applied = self.library.meta.watch_applied();
        while self.first_missing(piece)? == piece {
            let _ = tokio::join!(applied.changed(), sleep(CHECK_PAUSE));
        }
        Ok(())
    }

    /// Returns only with the reason why the piece will not come.
    async fn keep_wanting(&self, piece: u32) -> Result<(), Failure> {
        let meta = &self.library.meta;
        loop {
            meta.propose(Command::piece(&self.key, PieceCommand::Want { piece }))
                .await?
                .into_result()?;
            sleep(WANT_INTERVAL).await;
            self.check_can_be_made().await?;
        }
    }

    async fn check_can_be_made(&self) -> Result<(), Failure> {
        // This fails without a quorum.
        self.library.meta.read().await?;

        if self.library.workers().is_empty() {
            return Err(not_made("no node with the role `worker` is up"));
        }
        if is_short_of_space(&*self.library.host)? {
            return Err(not_made(&format!("a node is at least {DISK_PERCENT_MAX} % full")));
        }
        Ok(())
    }

    /// Tells the workers where a viewer is, without waiting for the log.
    fn give_notice(&self, call: &Call, piece: u32) -> Result<(), Failure> {
        let is_known = self.wanted()?.contains(&piece);
        if !is_known && let Ok(permit) = self.library.piece_waits.count(call) {
            let want = Command::piece(&self.key, PieceCommand::Want { piece });
            propose_later(self.library.meta.clone(), want, permit);
        }
        Ok(())
    }

    fn wanted(&self) -> Result<Vec<u32>, Failure> {
        let state = self.library.meta.local();
        let now = state.view().cluster_time()?;
        let encoding = state.view().encoding(&self.key)?;
        Ok(encoding.iter().flat_map(|encoding| encoding.wanted(now)).collect())
    }

    fn first_missing(&self, from: u32) -> Result<u32, Failure> {
        let asset = self.asset_in(&self.library.meta.local().view())?;
        Ok(asset.rendition(&self.key.name).stored.first_missing(from))
    }

    fn asset_in(&self, view: &View<'_>) -> Result<AssetRecord, Failure> {
        let name = &self.key.name;
        let asset = require_asset(view, self.key.asset)?;
        if asset.track(name).is_some()
            || rendition_version(view, &asset, name)? != self.stream.version
        {
            return Err(Failure::new(
                ErrorCode::Fenced,
                format!("{name} was modified concurrently"),
            ));
        }
        Ok(asset)
    }
}

fn not_made(why: &str) -> Failure {
    Failure::new(ErrorCode::Busy, "this part of the video is not converted yet")
        .because(why)
        .hint("try again, or play source.m3u8 in a player such as VLC")
}

/// Withdraws a want when it is dropped. After a seek, the workers then turn to the new place at once.
struct WantGuard {
    meta: Meta,
    pending: Option<(Command, ConcurrencyPermit<Waiter>)>,
}

impl WantGuard {
    fn keep(mut self) {
        self.pending = None;
    }

    fn withdraw(self) {
        drop(self);
    }
}

impl Drop for WantGuard {
    fn drop(&mut self) {
        if let Some((withdraw, permit)) = self.pending.take() {
            propose_later(self.meta.clone(), withdraw, permit);
        }
    }
}

/// Proposes a command in the background, and holds the caller's permit until then. If the proposal fails, workers
/// only make pieces in a worse order.
fn propose_later(meta: Meta, command: Command, permit: ConcurrencyPermit<Waiter>) {
    tokio::spawn(async move {
        let _ = timeout(WANT_INTERVAL, meta.propose(command)).await;
        drop(permit);
    });
}
