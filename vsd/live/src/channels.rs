//! Adds, lists, changes and removes channels.

use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::{AccountId, ChannelId, VideoId},
    natural::NaturalKey,
};
use vs_library::folder::FolderPath;
use vs_wire::v1::{self, ChannelAction};
use vsd_base::{
    boxed,
    call::Call,
    rpc::{find_account, previous_response},
    system::wall_ms,
};
use vsd_core_state::{
    access::{caller::Caller, routes::Need, visibility::Visibility},
    meta::{
        ChannelCommand, Command, View,
        table::{
            AccountRole, ChannelRecord, Scope,
            streams::{Schedule, StreamState},
        },
    },
};
use vsd_library::videos::find::{find_channel, find_own_channel};

use crate::{
    chat::{default_mode, mode_from_wire, mode_to_wire},
    manage::{access_for, key_from_wire, unless_zero},
    service::LiveService,
};

impl LiveService {
    #[boxed]
    pub async fn add_channel(
        &self,
        call: &Call,
        request: v1::AddChannelRequest,
    ) -> Result<v1::Channel, Failure> {
        let meta = &self.hub.meta;
        let state = meta.read().await?;
        self.check_takes_streams()?;

        // A repeated call has the same key, and so finds the same channel.
        let key = key_from_wire(&request.key_sha256)?;
        let folder = folder_named(&state.view(), &request.folder)?;
        let access = access_for(&state.view(), &call.caller, request.private)?;
        let chat = match request.chat {
            Some(mode) => mode_from_wire(mode)?,
            None => default_mode(&state.view(), &folder, &access)?,
        };
        let channel = ChannelRecord {
            id: ChannelId::from_random(Hash::of(&key.0).0.as_chunks().0[0]),
            name: request.name.trim().to_owned(),
            description: request.description,
            folder,
            access,
            chat,
            key,
            grace_ms: unless_zero(request.grace_ms),
            created_ms: wall_ms(),
            open_streams: Vec::new(),
            last_recording: None,
        };
        let add = Command::channel(channel.id, ChannelCommand::Add(channel.clone()));
        let state = meta.change(call, add, request.dry_run).await?;

        if !request.dry_run {
            self.update_ports();
            self.wait_for_ports().await;
        }
        self.describe_channel(&state.view(), call, &channel)
    }

    #[boxed]
    pub async fn list_channels(&self, call: &Call) -> Result<Vec<v1::Channel>, Failure> {
        let state = self.hub.meta.freshest().await;
        let view = state.view();
        let visibility = Visibility::new(&view, &call.caller)?;

        let mut channels = view.channels()?;
        channels.retain(|channel| visibility.sees_channel(channel));
        channels.sort_by_cached_key(|channel| NaturalKey::of(&channel.name));

        self.update_ports();
        channels.iter().map(|channel| self.describe_channel(&view, call, channel)).collect()
    }

    /// The pages of guests ask for this all the time, so they are answered from this node's state.
    #[boxed]
    pub async fn channel(&self, call: &Call, name: &str) -> Result<v1::Channel, Failure> {
        let meta = &self.hub.meta;
        let state = if call.caller.is_guest() { meta.local() } else { meta.freshest().await };
        let channel = find_channel(&state.view(), &call.caller, name)?;

        if call.caller.may_change(&channel.access) {
            self.update_ports();
        }
        self.describe_channel(&state.view(), call, &channel)
    }

    /// The stream that the owner of a channel would send to now. It is made if there is none.
    #[boxed]
    pub async fn due_stream(&self, call: &Call, name: &str) -> Result<VideoId, Failure> {
        let channel = find_own_channel(&self.hub.meta.read().await?.view(), &call.caller, name)?;
        call.audit(channel.id.to_string());
        self.hub.begin_in(&channel).await
    }

    #[boxed]
    pub async fn control_channel(
        &self,
        call: &Call,
        request: v1::ControlChannelRequest,
    ) -> Result<v1::Channel, Failure> {
        let meta = &self.hub.meta;
        let state = meta.read().await?;
        let view = state.view();
        if let Some(answered) = previous_response(&view, call)? {
            answered.into_result()?;
            return Ok(self.channel(call, &request.channel).await.unwrap_or_default());
        }

        let channel = find_own_channel(&view, &call.caller, &request.channel)?;
        let before = self.describe_channel(&view, call, &channel)?;
        let action = request.action();
        let dry_run = request.dry_run;
        let command = Command::channel(channel.id, command_for(&view, &call.caller, request)?);

        if action != ChannelAction::Set && !dry_run {
            for video in &channel.open_streams {
                let Some(stream) = view.stream(*video)? else { continue };
                self.release_publisher(&stream, action == ChannelAction::SetKey).await?;
            }
        }
        let state = meta.change(call, command, dry_run).await?;

        self.update_ports();
        match state.view().channel(channel.id)? {
            Some(channel) => self.describe_channel(&state.view(), call, &channel),
            None => Ok(v1::Channel { current: None, ..before }),
        }
    }

    fn describe_channel(
        &self,
        view: &View<'_>,
        call: &Call,
        channel: &ChannelRecord,
    ) -> Result<v1::Channel, Failure> {
        let caller = &call.caller;
        let visibility = Visibility::new(view, caller)?;
        let seen = |id| -> Result<_, Failure> {
            Ok(view.video(id)?.filter(|video| video.trashed.is_none() && visibility.sees(video)))
        };

        let mut current = None;
        for stream in view.programme(channel, wall_ms())? {
            // Viewers are not kept waiting for a stream that nobody has announced.
            let is_tried_out = stream.is_unplanned && stream.state() == StreamState::Scheduled;
            if !is_tried_out && let Some(video) = seen(stream.video)? {
                current = Some(self.status(view, caller, &video, &stream)?);
                break;
            }
        }
        let last_recording = channel.last_recording.map(seen).transpose()?.flatten();

        let mut described = v1::Channel {
            id: channel.id.to_string(),
            name: channel.name.clone(),
            description: channel.description.clone(),
            private: channel.access.viewers.is_some(),
            grace_ms: view
                .grace_ms(&Schedule { grace_ms: channel.grace_ms, ..Schedule::default() })?,
            created_at_ms: channel.created_ms,
            chat: mode_to_wire(channel.chat).into(),
            current,
            last_recording: last_recording.map(|video| video.id.to_string()).unwrap_or_default(),
            may_change: caller.may_change(&channel.access),
            base_url: self.base_url(call),
            ..v1::Channel::default()
        };
        if !caller.is_guest() {
            described.folder = channel.folder.to_string();
            described.owner = view.owner(&channel.access)?.map(|it| it.name).unwrap_or_default();
        }
        if described.may_change {
            described.rtmp_servers = self.rtmp_servers(call);
            described.warnings = self.warnings_for_publishers(&described.rtmp_servers);
            if channel.access.owner.is_some() && described.owner.is_empty() {
                described
                    .warnings
                    .push("its stream key will not work until it has a new owner".to_owned());
            }
        }
        Ok(described)
    }
}

fn command_for(
    view: &View<'_>,
    caller: &Caller,
    request: v1::ControlChannelRequest,
) -> Result<ChannelCommand, Failure> {
    Ok(match request.action() {
        ChannelAction::Set => ChannelCommand::Set {
            name: request.name.map(|name| name.trim().to_owned()),
            description: request.description,
            folder: request.folder.map(|path| folder_named(view, &path)).transpose()?,
            grace_ms: request.grace_ms,
            chat: request.chat.map(mode_from_wire).transpose()?,
            owner: request.owner.map(|name| new_owner(view, caller, &name)).transpose()?,
        },
        ChannelAction::SetKey => {
            ChannelCommand::SetKey { key: key_from_wire(&request.key_sha256)? }
        }
        ChannelAction::Remove => ChannelCommand::Remove,
        ChannelAction::Unspecified => {
            return Err(Failure::new(ErrorCode::Invalid, "no action specified"));
        }
    })
}

fn new_owner(view: &View<'_>, caller: &Caller, name: &str) -> Result<AccountId, Failure> {
    caller.require(Need::Scope(Scope::Operate))?;
    let account = find_account(view, name)?;
    if account.role < AccountRole::Uploader {
        let what = format!("{} is not allowed to upload, so the key would not work", account.name);
        return Err(Failure::new(ErrorCode::Invalid, what));
    }
    Ok(account.id)
}

fn folder_named(view: &View<'_>, typed: &str) -> Result<FolderPath, Failure> {
    Ok(view.folder_rules()?.respell(&FolderPath::parse(typed)?))
}
