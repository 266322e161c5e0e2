//! The caller's account. No app learns of any other.

use serde::Serialize;
use vs_core::{
    error::Failure,
    media::{choice::SUBTITLES_OFF, language::LanguageTag},
};
use vsd_base::http::problem::{Reply, not_found};

use crate::{
    protocol::{
        ids::ItemId,
        values::{EmptyList, reply},
    },
    request::AppRequest,
    server::{SERVER_NAME, server_id},
};

#[derive(Serialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct User {
    id: ItemId,
    name: String,
    server_id: ItemId,
    server_name: &'static str,
    has_password: bool,
    has_configured_password: bool,
    has_configured_easy_password: bool,
    configuration: Configuration,
    policy: Policy,
}

/// Apart from the languages, these are the fields that the Kotlin SDK demands.
#[derive(Default, Serialize)]
#[serde(rename_all = "PascalCase")]
struct Configuration {
    audio_language_preference: Option<&'static str>,
    subtitle_language_preference: Option<&'static str>,
    subtitle_mode: &'static str,
    play_default_audio_track: bool,
    enable_next_episode_auto_play: bool,
    display_missing_episodes: bool,
    display_collections_view: bool,
    enable_local_password: bool,
    hide_played_in_latest: bool,
    remember_audio_selections: bool,
    remember_subtitle_selections: bool,
    grouped_folders: Vec<ItemId>,
    ordered_views: Vec<ItemId>,
    latest_items_excludes: Vec<ItemId>,
    my_media_excludes: Vec<ItemId>,
}

/// What an app offers to its user. Jellyfin always sends these fields, and the Kotlin SDK demands most.
#[derive(Default, Serialize)]
#[serde(rename_all = "PascalCase")]
struct Policy {
    is_administrator: bool,
    is_hidden: bool,
    is_disabled: bool,
    force_remote_source_transcoding: bool,
    enable_user_preference_access: bool,
    enable_remote_control_of_other_users: bool,
    enable_shared_device_control: bool,
    enable_remote_access: bool,
    enable_live_tv_management: bool,
    enable_live_tv_access: bool,
    enable_media_playback: bool,
    enable_audio_playback_transcoding: bool,
    enable_video_playback_transcoding: bool,
    enable_playback_remuxing: bool,
    enable_content_deletion: bool,
    enable_content_downloading: bool,
    enable_sync_transcoding: bool,
    enable_media_conversion: bool,
    enable_all_devices: bool,
    enable_all_channels: bool,
    enable_all_folders: bool,
    enable_public_sharing: bool,
    invalid_login_attempt_count: u32,
    login_attempts_before_lockout: u32,
    max_active_sessions: u32,
    remote_client_bitrate_limit: u32,
    authentication_provider_id: &'static str,
    password_reset_provider_id: &'static str,
    sync_play_access: &'static str,
    enable_collection_management: bool,
    enable_subtitle_management: bool,
    enable_lyric_management: bool,
    blocked_tags: EmptyList,
    allowed_tags: EmptyList,
    access_schedules: EmptyList,
    block_unrated_items: EmptyList,
    enabled_folders: EmptyList,
    enabled_devices: EmptyList,
    enabled_channels: EmptyList,
}

impl Policy {
    /// Nobody is an administrator or has live TV, so apps hide those screens.
    fn for_watching() -> Self {
        Self {
            enable_remote_access: true,
            enable_media_playback: true,
            enable_audio_playback_transcoding: true,
            enable_video_playback_transcoding: true,
            enable_playback_remuxing: true,
            enable_content_downloading: true,
            enable_all_devices: true,
            enable_all_folders: true,
            authentication_provider_id: SERVER_NAME,
            password_reset_provider_id: SERVER_NAME,
            sync_play_access: "None",
            ..Self::default()
        }
    }
}

impl User {
    pub(super) fn of(request: &AppRequest) -> Result<Self, Failure> {
        let account = &request.login()?.account;
        let languages = request.library().languages(request.caller())?.unwrap_or_default();
        let code_of = |tag: &str| Some(LanguageTag::parse(tag)?.three_letter_code());

        let (subtitle_mode, subtitle_language_preference) = match languages.subtitles.as_deref() {
            None => ("Default", None),
            Some(SUBTITLES_OFF) => ("OnlyForced", None),
            Some(tag) => ("Always", code_of(tag)),
        };
        let configuration = Configuration {
            audio_language_preference: languages.audio.as_deref().and_then(code_of),
            subtitle_language_preference,
            subtitle_mode,
            play_default_audio_track: languages.audio.is_none(),
            enable_next_episode_auto_play: true,
            ..Configuration::default()
        };

        Ok(Self {
            id: ItemId(account.id.0),
            name: account.name.clone(),
            server_id: server_id(request.meta()),
            server_name: SERVER_NAME,
            // An app would otherwise try to log in with an empty one.
            has_password: true,
            has_configured_password: true,
            has_configured_easy_password: false,
            configuration,
            policy: Policy::for_watching(),
        })
    }
}

pub(crate) async fn own(request: AppRequest) -> Reply {
    let user = User::of(&request)?;
    if request.variables.get("user").is_some_and(|id| id.parse() != Ok(user.id)) {
        return Err(not_found("such user").into());
    }
    reply(&user)
}

pub(crate) async fn list(request: AppRequest) -> Reply {
    reply(&[User::of(&request)?])
}
