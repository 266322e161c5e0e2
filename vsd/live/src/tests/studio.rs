//! A library with its live service and its accounts, and a publisher of made-up pictures.

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use bytes::Bytes;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::{AccountId, VideoId},
    sync::lock,
};
use vs_wire::v1::{self, StreamAction};
use vsd_base::{boxed, call::Call};
use vsd_cluster::testing::call_of;
use vsd_core_media::frames::{Frame, FrameKind, Input};
use vsd_core_state::{
    access::caller::{Caller, TokenHolder},
    meta::{
        AccessCommand, AccountChanges, Command,
        table::{AccountRole, Grant, TlsStage, TokenRecord, streams::StreamRecord},
    },
    stream_format::{AudioFormat, VideoCodec, VideoFormat},
};
use vsd_library::testing::TempLibrary;
use vsd_meta::testing::propose_accepted;

use crate::{publication::Publication, service::LiveService};

pub(super) const TIMEOUT: Duration = Duration::from_secs(60);
/// The title of the stream that a studio begins with.
pub(super) const WEDDING: &str = "Wedding";
/// The length of what [`Studio::begin_take`] sends.
pub(super) const TAKE_MS: u64 = 4_000;
const PICTURE_MS: u64 = 100;
const KEYFRAME_INTERVAL_MS: u64 = 2_000;

/// A library with two uploaders, in which Ana has scheduled the stream [`WEDDING`].
pub(super) struct Studio {
    pub(super) live: Arc<LiveService>,
    pub(super) ana: Call,
    pub(super) ben: Call,
    pub(super) video: VideoId,
    pub(super) library: TempLibrary,
}

impl Studio {
    pub(super) async fn new() -> Self {
        Self::with(creation(WEDDING)).await
    }

    /// Creates a studio whose stream is private.
    pub(super) async fn private() -> Self {
        Self::with(v1::CreateStreamRequest { private: true, ..creation(WEDDING) }).await
    }

    #[boxed]
    async fn with(request: v1::CreateStreamRequest) -> Self {
        let library = TempLibrary::new().await;
        let node = &library.node;
        allow_accounts(&library).await;
        let ana = add_uploader(&library, 1, "ana").await;
        let ben = add_uploader(&library, 2, "ben").await;

        let live =
            LiveService::new(&node.config, node.meta.clone(), node.host.clone(), Arc::default());
        let created = live.create(&ana, request).await.expect("it is created");
        let video = created.video.parse().expect("it is an id");
        Self { live, ana, ben, video, library }
    }

    /// Somebody who has a link to the stream.
    pub(super) fn guest(&self) -> Call {
        let mut holder = self.ana.caller.holder().expect("she has a token").clone();
        holder.token.grant = Grant::Link { video: self.video, may_download: false };
        call_of(Caller::Token(Box::new(holder)))
    }

    #[boxed]
    pub(super) async fn propose(&self, command: Command) {
        propose_accepted(&self.library.node.meta, command).await;
    }

    pub(super) async fn change_ana(&self, changes: AccountChanges) {
        let account = self.ana.caller.account().expect("she has an account");
        self.propose(AccessCommand::AccountSet { account, changes, by_token: None }.into()).await;
    }

    /// The stream as its owner sees it.
    pub(super) async fn shown(&self) -> v1::Stream {
        self.live.get(&self.ana, &self.video.to_string()).await.expect("it is there")
    }

    /// A new key is that of the word `new`.
    pub(super) async fn control(
        &self,
        call: &Call,
        action: StreamAction,
    ) -> Result<v1::Stream, Failure> {
        let request = v1::ControlStreamRequest {
            video: self.video.to_string(),
            action: action.into(),
            key_sha256: key_of("new").0.into(),
            ..Default::default()
        };
        self.live.control(call, request).await
    }

    /// Connects with the key of this word. That of a new stream is its title.
    #[boxed]
    pub(super) async fn connect(&self, word: &str) -> Result<Publication, Failure> {
        Publication::begin(&self.live.hub, Some(key_of(word)), None).await
    }

    /// Connects, sends [`TAKE_MS`] of pictures, and waits until the first of them are recorded.
    #[boxed]
    pub(super) async fn begin_take(&self, word: &str) -> Publication {
        let takes_before = self.live.hub.stream(self.video).expect("it is there").takes.len();
        let publication = self.connect(word).await.expect("it is admitted");
        for input in take() {
            publication.push(input).await.expect("it is taken");
        }

        self.wait_until("the take", |stream| stream.takes.len() > takes_before).await;
        publication
    }

    /// Sends a take, leaves, and waits until all of it is recorded.
    pub(super) async fn record_take(&self) {
        drop(self.begin_take(WEDDING).await);
        self.wait_until("the pause", |stream| stream.publisher.is_none()).await;
    }

    pub(super) async fn wait_until(&self, what: &str, holds: impl Fn(&StreamRecord) -> bool) {
        let began = Instant::now();
        while !holds(&self.live.hub.stream(self.video).expect("it is there")) {
            assert!(began.elapsed() < TIMEOUT, "waited in vain for {what}");
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    }
}

/// The ports' tasks hold the hub, and so the metadata, whose folder is about to go.
impl Drop for Studio {
    fn drop(&mut self) {
        lock(&self.live.ports).close(&self.live.hub);
    }
}

/// A library with accounts needs a certificate authority and an admin.
async fn allow_accounts(library: &TempLibrary) {
    let hash = key_of("admin");
    for command in [
        AccessCommand::Secure { authority: hash, replaces: None, goal: TlsStage::Accepting },
        AccessCommand::AdminToken { account: AccountId::from_random([0; 16]), hash },
    ] {
        propose_accepted(&library.node.meta, command.into()).await;
    }
}

async fn add_uploader(library: &TempLibrary, number: u8, name: &str) -> Call {
    let meta = &library.node.meta;
    let id = AccountId::from_random([number; 16]);
    let changes = AccountChanges { role: Some(AccountRole::Uploader), ..Default::default() };
    let add = AccessCommand::AccountAdd { account: id, name: name.to_owned(), changes };
    propose_accepted(meta, add.into()).await;

    let account = meta.local().view().account(id).expect("readable").expect("added");
    let token = TokenRecord::new(key_of(name), Grant::Session, Some(id), "");
    call_of(Caller::Token(Box::new(TokenHolder { token, account })))
}

fn key_of(word: &str) -> Hash {
    Hash::of(word.as_bytes())
}

pub(super) fn creation(title: &str) -> v1::CreateStreamRequest {
    v1::CreateStreamRequest {
        title: title.to_owned(),
        key_sha256: key_of(title).0.into(),
        ..Default::default()
    }
}

/// Pictures from a publisher that announces audio, and sends none.
pub(super) fn take() -> Vec<Input> {
    [vec![Input::Audio(AudioFormat::Opus)], pictures()].concat()
}

/// A format and its pictures. Nothing on their way decodes them.
pub(super) fn pictures() -> Vec<Input> {
    let config = Bytes::from_static(&[1, 66, 0, 30, 0xff, 0xe0, 0]);
    let format = VideoFormat { codec: VideoCodec::H264, config, width: 64, height: 48 };

    let times_ms = (0..TAKE_MS / PICTURE_MS).map(|number| number * PICTURE_MS);
    let pictures = times_ms.map(|ms| Frame {
        kind: if ms.is_multiple_of(KEYFRAME_INTERVAL_MS) {
            FrameKind::Key
        } else {
            FrameKind::Delta
        },
        time_us: ms * 1_000,
        delay_us: 0,
        data: Bytes::from_static(&[0, 0, 0, 2, 0x65, 0]),
    });
    [Input::Video(format)].into_iter().chain(pictures.map(Input::Frame)).collect()
}

/// Requires a failure with this code, whose message has these words.
#[track_caller]
pub(super) fn assert_refused<T>(result: Result<T, Failure>, code: ErrorCode, words: &str) {
    let Err(failure) = result else { panic!("it was not refused with `{words}`") };
    assert!(failure.code == code && failure.to_string().contains(words), "{failure:?}");
}
