//! Creates, lists, changes, ends and removes streams.

use std::{
    cmp::Reverse,
    collections::BTreeMap,
    time::{Duration, Instant},
};

use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::VideoId,
    limit::PAGE_ITEMS_MAX,
};
use vs_library::folder::{FOLDER_TAG, FolderPath};
use vs_wire::v1::{self, StreamAction};
use vsd_base::{
    boxed,
    call::Call,
    rpc::{find_account, previous_response},
    system::wall_ms,
};
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::{
        ChatCommand, Command, NewStream, StreamCommand, View,
        table::{
            Reason, Role, VideoAccess, VideoRecord,
            chats::ChatMode,
            streams::{Schedule, StreamRecord, StreamState},
            videos::folder_in,
        },
    },
};
use vsd_library::{
    upload::begin::access_of,
    videos::find::{find_own_channel, find_own_video, find_video},
};
use vsd_meta::service::{StateRead, cluster_view::addrs_with_role};

use crate::{
    chat::default_mode,
    hub::{POLL_INTERVAL, Release, failure_of},
    service::LiveService,
};

/// How long the creation of a stream waits for the ports of RTMP. Another node tells of its port with
/// its next heartbeat.
const PORT_WAIT: Duration = Duration::from_secs(4);
/// A start may be this long ago, since clocks differ. An earlier one is a slip.
const PAST_START_MS_MAX: u64 = 300_000;

impl LiveService {
    #[boxed]
    pub async fn create(
        &self,
        call: &Call,
        request: v1::CreateStreamRequest,
    ) -> Result<v1::Stream, Failure> {
        let meta = &self.hub.meta;
        let new = new_stream(&meta.read().await?.view(), &call.caller, &request)?;
        self.check_takes_streams()?;

        // A stream of a channel has the mode of that.
        let mode = default_mode(&meta.local().view(), &folder_in(&new.tags), &new.access)?;
        let needs_mode = new.schedule.channel.is_none() && mode != ChatMode::Everyone;

        // A repeated call has the same key, and so finds the same video.
        let video = VideoId::from_random(Hash::of(&new.key.0).0.as_chunks().0[0]);
        meta.change(call, Command::stream(video, StreamCommand::Create(new)), request.dry_run)
            .await?;
        if request.dry_run {
            return Ok(v1::Stream {
                title: request.title,
                state: v1::StreamState::Scheduled.into(),
                ..Default::default()
            });
        }
        if needs_mode {
            meta.change_as_node(Command::Chat { video, command: ChatCommand::SetMode { mode } })
                .await?;
        }

        self.wait_for_ports().await;
        self.get(call, &video.to_string()).await
    }

    pub(crate) fn check_takes_streams(&self) -> Result<(), Failure> {
        if !self.has_role()
            && addrs_with_role(&self.hub.meta.cluster_state(), Role::Live).is_empty()
        {
            let failure = Failure::new(ErrorCode::NotSupported, "no node accepts live streams");
            return Err(failure.hint("add \"live\" to node.roles on a gateway and restart it"));
        }
        Ok(())
    }

    pub(crate) async fn wait_for_ports(&self) {
        let began = Instant::now();
        while !self.knows_ports_of_others() && began.elapsed() < PORT_WAIT {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    #[boxed]
    pub async fn get(&self, call: &Call, name: &str) -> Result<v1::Stream, Failure> {
        let state = self.hub.meta.freshest().await;
        let (video, stream) = find_stream(&state.view(), &call.caller, name)?;

        // Its addresses must work at once, also if this node has only just heard of it.
        self.update_ports();
        let mut described = self.describe(&state.view(), call, &video, &stream)?;
        described.warnings.extend(self.journal_warning(&state).await);
        Ok(described)
    }

    /// Waits until the metadata journal has the recorded lengths in this state (JRN-1). Returns a
    /// warning if it does not get them.
    async fn journal_warning(&self, state: &StateRead) -> Option<String> {
        let failure = self.hub.meta.confirm_journaled(state).await.err()?;
        Some(format!("the end of the recording is not safely stored yet: {}", failure.what))
    }

    #[boxed]
    pub async fn list(&self, call: &Call) -> Result<Vec<v1::Stream>, Failure> {
        self.list_matching(call, None, None).await
    }

    /// Lists the streams that are in this state and of this account, where those are given.
    #[boxed]
    pub async fn list_matching(
        &self,
        call: &Call,
        wanted_state: Option<StreamState>,
        wanted_owner: Option<&str>,
    ) -> Result<Vec<v1::Stream>, Failure> {
        let state = self.hub.meta.freshest().await;
        let warning = self.journal_warning(&state).await;
        let view = state.view();
        let visibility = Visibility::new(&view, &call.caller)?;
        let wanted_owner = wanted_owner.map(|name| find_account(&view, name)).transpose()?;

        let mut found = Vec::new();
        let mut page = view.streams(None)?;
        while let Some(last) = page.last().map(|stream| stream.video) {
            for stream in page {
                let video = view
                    .video(stream.video)?
                    .filter(|video| video.trashed.is_none() && visibility.sees(video));
                let Some(video) = video else { continue };

                let has_wanted_owner = match &wanted_owner {
                    Some(wanted) => {
                        view.owner(&video.access)?.is_some_and(|owner| owner.id == wanted.id)
                    }
                    None => true,
                };
                if has_wanted_owner && wanted_state.is_none_or(|wanted| wanted == stream.state()) {
                    found.push((video, stream));
                }
            }
            page = view.streams(Some(last))?;
        }

        found.sort_by_key(|(video, stream)| {
            (!stream.is_open(), stream.state() != StreamState::Live, Reverse(video.created_ms))
        });
        found.truncate(PAGE_ITEMS_MAX as usize);

        self.update_ports();
        let mut streams = Vec::new();
        for (video, stream) in &found {
            let mut described = self.describe(&view, call, video, stream)?;
            described.warnings.extend(warning.clone());
            streams.push(described);
        }
        Ok(streams)
    }

    #[boxed]
    pub async fn control(
        &self,
        call: &Call,
        request: v1::ControlStreamRequest,
    ) -> Result<v1::Stream, Failure> {
        let meta = &self.hub.meta;
        let command = command_for(&request)?;

        let state = meta.read().await?;
        if let Some(answered) = previous_response(&state.view(), call)? {
            answered.into_result()?;
            return Ok(self.get(call, &request.video).await.unwrap_or_default());
        }
        let (video, stream) = find_stream(&state.view(), &call.caller, &request.video)?;
        let id = find_own_video(&state.view(), &call.caller, &video.id.to_string())?.id;
        let before = self.describe(&state.view(), call, &video, &stream)?;

        let action = request.action();
        let shuts_out =
            matches!(action, StreamAction::End | StreamAction::Remove | StreamAction::SetKey);
        if shuts_out && !request.dry_run {
            // A command that will be refused must disconnect nobody.
            meta.dry_run(Command::stream(id, command.clone())).await?.into_result()?;
            self.release_publisher(&stream, action == StreamAction::SetKey).await?;
        }
        let state = meta.change(call, Command::stream(id, command), request.dry_run).await?;

        self.update_ports();
        match state.view().stream(id)? {
            Some(stream) => {
                let mut described = self.describe(&state.view(), call, &video, &stream)?;
                described.warnings.extend(self.journal_warning(&state).await);
                Ok(described)
            }
            None => Ok(v1::Stream {
                state: v1::StreamState::Ended.into(),
                reconnecting: false,
                on_break: false,
                ..before
            }),
        }
    }

    /// Records the last seconds of a publisher that is about to be shut out. A key that has become known
    /// must be replaced `in_any_case`.
    pub(crate) async fn release_publisher(
        &self,
        stream: &StreamRecord,
        in_any_case: bool,
    ) -> Result<(), Failure> {
        self.note_peak(stream).await;
        let Some(publisher) = stream.publisher else { return Ok(()) };

        if !self.hub.release(stream.video, publisher, Release::Now).await && !in_any_case {
            let what = "the last seconds of the stream are not stored yet";
            return Err(Failure::new(ErrorCode::Busy, what)
                .hint("try again once `vsctl status` shows the nodes as up"));
        }
        Ok(())
    }
}

fn command_for(request: &v1::ControlStreamRequest) -> Result<StreamCommand, Failure> {
    Ok(match request.action() {
        StreamAction::End => StreamCommand::End,
        StreamAction::Remove => StreamCommand::Remove,
        StreamAction::SetKey => StreamCommand::SetKey { key: key_from_wire(&request.key_sha256)? },
        StreamAction::Break => StreamCommand::Break { length_ms: unless_zero(request.break_ms) },
        StreamAction::Resume => StreamCommand::Resume,
        StreamAction::SetTimes => {
            check_start(request.starts_at_ms.and_then(unless_zero))?;
            StreamCommand::SetTimes { starts_ms: request.starts_at_ms, grace_ms: request.grace_ms }
        }
        StreamAction::Unspecified => {
            return Err(Failure::new(ErrorCode::Invalid, "no action specified"));
        }
    })
}

/// The wire has 0 for a time that is not given.
pub(crate) fn unless_zero(ms: u64) -> Option<u64> {
    Some(ms).filter(|ms| *ms > 0)
}

fn check_start(starts_ms: Option<u64>) -> Result<(), Failure> {
    if starts_ms.is_some_and(|at_ms| at_ms.saturating_add(PAST_START_MS_MAX) < wall_ms()) {
        return Err(Failure::new(ErrorCode::Invalid, "the start time is in the past")
            .hint("check the date and the year"));
    }
    Ok(())
}

fn new_stream(
    view: &View<'_>,
    caller: &Caller,
    request: &v1::CreateStreamRequest,
) -> Result<NewStream, Failure> {
    let schedule = Schedule {
        starts_ms: unless_zero(request.starts_at_ms),
        grace_ms: unless_zero(request.grace_ms),
        channel: None,
    };
    check_start(schedule.starts_ms)?;
    let mut new = NewStream {
        key: key_from_wire(&request.key_sha256)?,
        title: request.title.trim().to_owned(),
        description: request.description.clone(),
        tags: BTreeMap::new(),
        access: access_for(view, caller, request.private)?,
        schedule,
    };

    let folder = view.folder_rules()?.respell(&FolderPath::parse(&request.folder)?);
    if request.channel.is_empty() {
        new.tags.extend((!folder.is_top()).then(|| (FOLDER_TAG.to_owned(), folder.to_string())));
        return Ok(new);
    }

    if !folder.is_top() || request.private {
        let what = "a channel's streams always use the channel's folder and viewers";
        return Err(
            Failure::new(ErrorCode::Invalid, what).hint("move or hide its video afterwards")
        );
    }
    let channel = find_own_channel(view, caller, &request.channel)?;
    Ok(NewStream {
        tags: channel.tags(),
        description: if new.description.is_empty() { channel.description } else { new.description },
        access: channel.access,
        schedule: Schedule { channel: Some(channel.id), ..schedule },
        ..new
    })
}

/// Whose a new stream or channel is, and who sees it.
pub(crate) fn access_for(
    view: &View<'_>,
    caller: &Caller,
    private: bool,
) -> Result<VideoAccess, Failure> {
    access_of(view, caller, &v1::BeginRequest { private, ..Default::default() })
}

pub(crate) fn key_from_wire(bytes: &[u8]) -> Result<Hash, Failure> {
    vs_wire::hash_from_wire(bytes)
        .map_err(|error| Failure::new(ErrorCode::Invalid, error.to_string()))
}

/// Finds a stream by its id or its title. A weekly stream has the title of its earlier recordings,
/// so one that is open goes first.
fn find_stream(
    view: &View<'_>,
    caller: &Caller,
    name: &str,
) -> Result<(VideoRecord, StreamRecord), Failure> {
    let visibility = Visibility::new(view, caller)?;
    let mut titled = Vec::new();
    for stream in view.open_streams()? {
        titled.extend(
            view.video(stream.video)?.filter(|video| video.title == name && visibility.sees(video)),
        );
    }

    let video = match <[_; 1]>::try_from(titled) {
        Ok([only]) => only,
        Err(_) => find_video(view, caller, name).map_err(|failure| match failure.code {
            ErrorCode::NotFound => Failure::new(failure.code, format!("stream `{name}` not found"))
                .hint("vsctl live ls"),
            _ => failure,
        })?,
    };
    let stream = view.stream(video.id)?.ok_or_else(|| failure_of(Reason::NoStream))?;
    Ok((video, stream))
}
