//! The fields without which Jellyfin's Kotlin SDK refuses a whole response. They are those of its
//! releases 1.7.1 and 1.8.12, and of its main branch in August 2026. Other clients also need `Path`, `ProviderIds` and
//! `PlayState`.

use serde_json::Value;

const LIST: &str = "Items TotalRecordCount StartIndex";
const ITEM: &str = "Id Type Path ProviderIds";
const USER_DATA: &str = "PlaybackPositionTicks PlayCount IsFavorite Played Key ItemId";
const SOURCE: &str = "Protocol Type IsRemote ReadAtNativeFramerate IgnoreDts IgnoreIndex GenPtsInput \
    SupportsTranscoding SupportsDirectStream SupportsDirectPlay IsInfiniteStream \
    RequiresOpening RequiresClosing RequiresLooping SupportsProbing \
    TranscodingSubProtocol HasSegments";
const STREAM: &str = "Type Index IsInterlaced IsDefault IsForced IsHearingImpaired IsExternal \
    IsTextSubtitleStream SupportsExternalStream IsOriginal";
const CHAPTER: &str = "StartPositionTicks ImageDateModified";
const SEGMENT: &str = "Id ItemId StartTicks EndTicks";
const USER: &str = "Id HasPassword HasConfiguredPassword HasConfiguredEasyPassword";
const POLICY: &str = "IsAdministrator IsHidden IsDisabled ForceRemoteSourceTranscoding \
    InvalidLoginAttemptCount LoginAttemptsBeforeLockout MaxActiveSessions \
    RemoteClientBitrateLimit AuthenticationProviderId PasswordResetProviderId \
    SyncPlayAccess EnableUserPreferenceAccess EnableRemoteControlOfOtherUsers \
    EnableSharedDeviceControl EnableRemoteAccess EnableLiveTvManagement \
    EnableLiveTvAccess EnableMediaPlayback EnableAudioPlaybackTranscoding \
    EnableVideoPlaybackTranscoding EnablePlaybackRemuxing EnableContentDeletion \
    EnableContentDownloading EnableSyncTranscoding EnableMediaConversion EnableAllDevices \
    EnableAllChannels EnableAllFolders EnablePublicSharing";
const CONFIGURATION: &str = "PlayDefaultAudioTrack DisplayMissingEpisodes GroupedFolders SubtitleMode \
    DisplayCollectionsView EnableLocalPassword OrderedViews LatestItemsExcludes \
    MyMediaExcludes HidePlayedInLatest RememberAudioSelections RememberSubtitleSelections \
    EnableNextEpisodeAutoPlay";
const SESSION: &str = "PlayState PlayableMediaTypes UserId LastActivityDate LastPlaybackCheckIn IsActive \
    SupportsMediaControl SupportsRemoteControl HasCustomDeviceName SupportedCommands";
const DISPLAY_PREFERENCES: &str = "RememberIndexing PrimaryImageHeight PrimaryImageWidth CustomPrefs ScrollDirection \
    ShowBackdrop RememberSorting SortOrder ShowSidebar";
const QUICK_CONNECT: &str =
    "Authenticated Secret Code DeviceId DeviceName AppName AppVersion DateAdded";
const SYSTEM: &str = "HasPendingRestart IsShuttingDown SupportsLibraryMonitor WebSocketPortNumber";

/// The fields that the SDK parses as UUIDs.
const IDS: &str = "Id ItemId UserId ParentId SeriesId SeasonId ParentBackdropItemId";

/// Checks the response to a request, and all objects in it.
pub(super) fn assert_complete(url: &str, answer: &Value) {
    let path = url.split('?').next().unwrap_or_default().to_lowercase();
    let segments: Vec<_> = path.split('/').skip(1).collect();

    let (is_array, fields) = match segments[..] {
        [.., "ping" | "enabled" | "filters" | "filters2"] => return,
        // Its id is any text.
        ["displaypreferences", _] => return assert_has(url, answer, DISPLAY_PREFERENCES),
        ["system", "info", ..] => (false, SYSTEM),
        ["branding", _] => (false, "SplashscreenEnabled"),
        ["quickconnect", _] => (false, QUICK_CONNECT),
        ["users"] | ["users", "public"] => (true, USER),
        ["system", "configuration", _] => (false, "EnableSubtitleExtraction"),
        ["localization", _] => (true, "DisplayName ThreeLetterISOLanguageName"),
        ["users", "authenticatebyname" | "authenticatewithquickconnect"] => {
            (false, "AccessToken ServerId User")
        }
        ["users", _] => (false, USER),
        ["sessions"] => (true, SESSION),
        ["search", "hints"] => (false, "SearchHints TotalRecordCount"),
        [.., "playbackinfo"] => (false, "MediaSources"),
        [.., "images"] => (true, "ImageType Size"),
        [.., "latest" | "localtrailers" | "specialfeatures" | "plugins"] => (true, ITEM),
        ["userplayeditems" | "userfavoriteitems", _] | [.., "userdata"] => (false, USER_DATA),
        [.., "items", id] if id.len() >= 32 => (false, ITEM),
        _ => (false, LIST),
    };
    assert_eq!(answer.is_array(), is_array, "{url}: {answer}");
    assert_objects(url, answer, fields);
}

/// `value` is an object, or an array of them.
fn assert_objects(url: &str, value: &Value, fields: &str) {
    if let Value::Array(objects) = value {
        return objects.iter().for_each(|object| assert_objects(url, object, fields));
    }

    assert_has(url, value, fields);
    for (name, field) in value.as_object().expect("it is an object") {
        assert_well_formed(url, name, field);
        let inner = match name.as_str() {
            "Items" if url.starts_with("/MediaSegments") => SEGMENT,
            "Items" => ITEM,
            "UserData" => USER_DATA,
            "MediaSources" => SOURCE,
            "MediaStreams" => STREAM,
            "Chapters" => CHAPTER,
            "People" | "GenreItems" => "Id",
            "User" => USER,
            "Policy" => POLICY,
            "Configuration" => CONFIGURATION,
            "SessionInfo" => SESSION,
            _ => continue,
        };
        assert_objects(url, field, inner);
    }
}

fn assert_has(url: &str, object: &Value, fields: &str) {
    for field in fields.split(' ') {
        assert!(!object[field].is_null(), "{url}: {field} is missing in {object}");
    }
}

fn assert_well_formed(url: &str, name: &str, value: &Value) {
    let text = value.as_str().unwrap_or_default();
    let is_well_formed = if IDS.split(' ').any(|id| id == name) {
        text.len() == 32 && text.bytes().all(|digit| matches!(digit, b'0'..=b'9' | b'a'..=b'f'))
    } else if name.contains("Date") {
        text.replace(char::is_numeric, "0") == "0000-00-00T00:00:00.000Z"
    } else {
        !value.is_null()
    };
    assert!(is_well_formed, "{url}: {name} is {value}");
}
