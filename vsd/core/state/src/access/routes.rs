//! What a caller needs for each RPC, and for chunks. The other HTTP routes say it where they are
//! defined. What has no need is not served to a token.

use std::fmt;

use crate::meta::table::Scope;

/// What a route asks of its caller.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Need {
    Nothing,
    /// Any token of an account. The service checks the rest.
    Account,
    /// The scope `read`, or a link to the video.
    Play,
    /// The scope `read`, or a link that allows downloads.
    Download,
    /// The scope `read`, or the password of a phone.
    WebDav,
    Scope(Scope),
    /// The certificate of a member.
    Node,
}

/// As the OpenAPI file names it.
impl fmt::Display for Need {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Nothing => f.write_str("nothing"),
            Self::Account => f.write_str("account"),
            Self::Play => f.write_str("play"),
            Self::Download => f.write_str("download"),
            Self::WebDav => f.write_str("webdav"),
            Self::Scope(scope) => write!(f, "{scope}"),
            Self::Node => f.write_str("node"),
        }
    }
}

/// The paths of RPCs, and method and path of the routes of chunks.
pub const ROUTES: &[(Need, &[&str])] = &[
    (Need::Nothing, &["/grpc.health.v1.Health/Check", "/vs.v1.Access/Login"]),
    (
        Need::Account,
        &[
            "/vs.v1.Access/GetIdentity",
            "/vs.v1.Access/ChangePassword",
            "/vs.v1.Access/ApproveLogin",
            "/vs.v1.Access/CreateToken",
            "/vs.v1.Access/ListTokens",
            "/vs.v1.Access/RevokeToken",
            "/vs.v1.Access/ResumeLinks",
            "/vs.v1.Meta/OpenClient",
            "/vs.v1.Meta/CloseClient",
            "/grpc.health.v1.Health/Watch",
            "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
        ],
    ),
    (
        Need::Scope(Scope::Read),
        &[
            "/vs.v1.Meta/ListVideos",
            "/vs.v1.Meta/GetVideo",
            "/vs.v1.Meta/GetManifest",
            "/vs.v1.Meta/GetPart",
            "/vs.v1.Meta/GetFragments",
            "/vs.v1.Meta/CountView",
            "/vs.v1.Meta/ListRedundancy",
            "/vs.v1.Library/Browse",
            "/vs.v1.Library/GetDiskUsage",
            "/vs.v1.Files/ListFiles",
            "/vs.v1.Files/GetFiles",
            "/vs.v1.Events/ReadEvents",
            "/vs.v1.Search/Find",
            "/vs.v1.Search/ListDuplicates",
            "/vs.v1.Live/ListStreams",
            "/vs.v1.Live/GetStream",
            "/vs.v1.Live/ListChannels",
            "/vs.v1.Live/GetChannel",
            "/vs.v1.Live/ReadChat",
            "/vs.v1.Live/PostMessage",
            "/vs.v1.Library/GetNeighbours",
            "/vs.v1.Library/SetPosition",
            "/vs.v1.Library/SetLanguages",
            "/vs.v1.Library/ChooseSkips",
            "/vs.v1.Playlists/CreatePlaylist",
            "/vs.v1.Playlists/ChangePlaylist",
            "/vs.v1.Admin/Status",
            "/vs.v1.Admin/ListNodes",
            "/vs.v1.Admin/GetLayout",
            "/vs.v1.Cluster/Watch",
            "GET /chunk/*/*",
        ],
    ),
    (
        Need::Scope(Scope::Upload),
        &[
            "/vs.v1.Meta/EditVideo",
            "/vs.v1.Meta/TrashVideo",
            "/vs.v1.Meta/RestoreVideo",
            "/vs.v1.Meta/PurgeVideo",
            "/vs.v1.Meta/AddTrack",
            "/vs.v1.Meta/RemoveTrack",
            "/vs.v1.Meta/ReprocessVideo",
            "/vs.v1.Meta/SetRedundancy",
            "/vs.v1.Library/MoveVideos",
            "/vs.v1.Library/RenameFolder",
            "/vs.v1.Library/SetFolderViewers",
            "/vs.v1.Library/GetAudiences",
            "/vs.v1.Library/ListRelated",
            "/vs.v1.Library/FindFiles",
            "/vs.v1.Search/StartFingerprinting",
            "/vs.v1.Files/NameFiles",
            "/vs.v1.Files/PlanFiles",
            "/vs.v1.Files/CheckFiles",
            "/vs.v1.Files/ChangeFiles",
            "/vs.v1.Files/AcceptGaps",
            "/vs.v1.Files/PlaceCard",
            "/vs.v1.Backup/LocateBackups",
            "/vs.v1.Backup/ReadBackup",
            "/vs.v1.Access/ListPhones",
            "/vs.v1.Access/AddPhone",
            "/vs.v1.Playlists/KeepAlbums",
            "/vs.v1.Library/FindLostUploads",
            "/vs.v1.Library/ListHealableVideos",
            "/vs.v1.Library/ListSources",
            "/vs.v1.Access/ListGroups",
            "/vs.v1.Upload/Begin",
            "/vs.v1.Upload/FindKnown",
            "/vs.v1.Upload/Append",
            "/vs.v1.Upload/Finish",
            "/vs.v1.Upload/Watch",
            "/vs.v1.Upload/Abort",
            "/vs.v1.Upload/VerifyStored",
            "/vs.v1.Upload/ListSessions",
            "/vs.v1.Access/SetViewers",
            "/vs.v1.Access/CloseExposures",
            "/vs.v1.Access/ListExposures",
            "/vs.v1.Access/ListStoppedLinks",
            "/vs.v1.Live/CreateStream",
            "/vs.v1.Live/ControlStream",
            "/vs.v1.Live/AddChannel",
            "/vs.v1.Live/ControlChannel",
            "/vs.v1.Clips/MakeClip",
            "/vs.v1.Clips/ReplaceContent",
            "/vs.v1.Clips/ChangeDates",
            "/vs.v1.Live/ModerateChat",
            "/vs.v1.Admin/GetJob",
        ],
    ),
    (
        Need::Scope(Scope::Operate),
        &[
            "/vs.v1.Admin/SetNode",
            "/vs.v1.Admin/RemoveNode",
            "/vs.v1.Admin/DrainNode",
            "/vs.v1.Admin/TransferLeadership",
            "/vs.v1.Admin/TakeSnapshot",
            "/vs.v1.Admin/VerifyReplicas",
            "/vs.v1.Admin/ListSettings",
            "/vs.v1.Admin/SetSetting",
            "/vs.v1.Admin/PlanLayout",
            "/vs.v1.Admin/RepairStatus",
            "/vs.v1.Tiers/ListTiers",
            "/vs.v1.Tiers/CheckTier",
            "/vs.v1.Tiers/ScrubTier",
            "/vs.v1.Tiers/PlanTiers",
            "/vs.v1.Tiers/ListBackupSchedules",
            "/vs.v1.Tiers/GetBackupSchedule",
            "/vs.v1.Admin/OrderRepair",
            "/vs.v1.Admin/RebalanceStatus",
            "/vs.v1.Admin/OrderRebalance",
            "/vs.v1.Admin/ListJobs",
            "/vs.v1.Admin/ControlJob",
            "/vs.v1.Admin/ListChunks",
            "/vs.v1.Admin/GetChunks",
            "/vs.v1.Admin/VerifyChunks",
            "/vs.v1.Admin/CheckChunks",
            "/vs.v1.Admin/GetCare",
            "/vs.v1.Admin/OrderCare",
            "/vs.v1.Fault/DescribeFaults",
            "/vs.v1.Fault/SetFaults",
            "/vs.v1.Fault/CorruptChunks",
            "/vs.v1.Fault/RecordSteps",
            "/vs.v1.Operations/ListLogs",
            "/vs.v1.Operations/ListEvents",
            "/vs.v1.Library/ListPlaybacks",
            "/vs.v1.Operations/CheckNode",
            "/vs.v1.Operations/CheckCluster",
            "/vs.v1.Operations/GetUpgrade",
            "/vs.v1.Operations/FinishUpgrade",
            "/vs.v1.Operations/RecordBackup",
            "/vs.v1.Operations/HideNode",
            "/vs.v1.Operations/ListDiskVideos",
            "/vs.v1.Operations/GetDiskWork",
            "/vs.v1.Operations/AcceptClusterSize",
            "/vs.v1.Search/GetIndex",
            "/vs.v1.Search/RebuildIndex",
            "/vs.v1.Access/SetOwner",
            "/vs.v1.Live/RestoreMessages",
            "/vs.v1.Backup/RestoreVideoDetails",
            "/vs.v1.Backup/ListChanges",
            "/vs.v1.Backup/JudgeVideos",
            "/vs.v1.Backup/CloseVideo",
            "/vs.v1.Backup/ListBackups",
            "/vs.v1.Backup/NoteBackup",
            "/vs.v1.Backup/ObserveBackup",
            "/vs.v1.Backup/ForgetBackup",
            "/vs.v1.Backup/CheckBackupPosition",
        ],
    ),
    (
        Need::Scope(Scope::Admin),
        &[
            "/vs.v1.Access/Secure",
            "/vs.v1.Access/ListAccounts",
            "/vs.v1.Access/AddAccount",
            "/vs.v1.Access/SetAccount",
            "/vs.v1.Access/RemoveAccount",
            "/vs.v1.Access/AddGroup",
            "/vs.v1.Access/SetGroup",
            "/vs.v1.Access/RemoveGroup",
            "/vs.v1.Access/ListAudit",
            "/vs.v1.Operations/SaveSnapshot",
            "/vs.v1.Operations/ReleaseGivenUp",
            "/vs.v1.Operations/ChangeDisks",
            "/vs.v1.Backup/SaveRows",
            "/vs.v1.Backup/RestoreRows",
            "/vs.v1.Events/ListSinks",
            "/vs.v1.Events/AddSink",
            "/vs.v1.Events/AddNotifier",
            "/vs.v1.Events/SetSink",
            "/vs.v1.Events/ControlSink",
            "/vs.v1.Events/TestSink",
            "/vs.v1.Tiers/AddTier",
            "/vs.v1.Tiers/SetTier",
            "/vs.v1.Tiers/ClaimTier",
            "/vs.v1.Tiers/GiveUpTier",
            "/vs.v1.Tiers/RemoveTier",
            "/vs.v1.Tiers/SnapshotTier",
            "/vs.v1.Tiers/SetBackupSchedule",
        ],
    ),
    (
        Need::Node,
        &[
            "PUT /chunk/*/*",
            "/vs.v1.Library/GetThumbnail",
            "/vs.v1.Search/GetCopyPairs",
            "/vs.v1.Search/GetSeenAssets",
            "/vs.v1.Access/FindDevices",
            "/vs.v1.Live/Relay",
            "/vs.v1.Live/Release",
        ],
    ),
];

/// The line of [`ROUTES`] for a request. An RPC has no method.
#[must_use]
pub fn find_route(method: Option<&str>, path: &str) -> Option<(&'static str, Need)> {
    let is_meant = |route: &&&str| match method {
        Some(method) => matches_route(route, method, path),
        None => **route == path,
    };
    ROUTES.iter().find_map(|(need, routes)| Some((*routes.iter().find(is_meant)?, *need)))
}

/// Whether a request is for a route such as `GET /videos/*`. `*` is one part of a path, and `GET`
/// covers `HEAD`.
#[must_use]
pub fn matches_route(route: &str, method: &str, path: &str) -> bool {
    let method = if method == "HEAD" { "GET" } else { method };
    let Some(pattern) = route.strip_prefix(method).and_then(|rest| rest.strip_prefix(' ')) else {
        return false;
    };

    let mut parts = path.split('/');
    let is_next = |wanted| parts.next().is_some_and(|part| wanted == "*" || wanted == part);
    pattern.split('/').all(is_next) && parts.next().is_none()
}
