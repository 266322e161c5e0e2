//! What every RPC and HTTP route needs. What is not listed here is not served to a token.

use crate::meta::table::Scope;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Need {
    Nothing,
    /// Any token of an account. The service checks the rest.
    Account,
    /// The scope `read`, or a link to the video.
    Play,
    /// The scope `read`, or a link that allows downloads.
    Download,
    Scope(Scope),
    /// The certificate of a member.
    Node,
}

/// The path of an RPC, or method and path of a route. `*` is one part of a path, and `GET` covers `HEAD`.
pub const ROUTES: &[(Need, &[&str])] = &[
    (
        Need::Nothing,
        &[
            "GET /ping",
            "GET /livez",
            "GET /readyz",
            "GET /login",
            "POST /login",
            "POST /logout",
            "GET /assets/*/*",
            "/grpc.health.v1.Health/Check",
            "/vs.v1.Access/Login",
        ],
    ),
    (
        Need::Account,
        &[
            "/vs.v1.Access/GetIdentity",
            "/vs.v1.Access/ChangePassword",
            "/vs.v1.Access/CreateToken",
            "/vs.v1.Access/ListTokens",
            "/vs.v1.Access/RevokeToken",
            "/vs.v1.Meta/OpenClient",
            "/vs.v1.Meta/CloseClient",
            "/grpc.health.v1.Health/Watch",
            "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
            "GET /openapi.json",
        ],
    ),
    (
        Need::Play,
        &[
            "GET /watch/*",
            "POST /videos/*/views",
            "GET /videos/*/thumbnail",
            "GET /videos/*/master.m3u8",
            "GET /videos/*/source.m3u8",
            "GET /videos/*/manifest.mpd",
            "GET /videos/*/source.mpd",
            "GET /videos/*/tracks/*/*/*",
        ],
    ),
    (Need::Download, &["GET /videos/*/stream"]),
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
            "/vs.v1.Admin/Status",
            "/vs.v1.Admin/ListNodes",
            "/vs.v1.Admin/GetLayout",
            "/vs.v1.Cluster/Watch",
            "GET /",
            "GET /chunk/*/*",
            "GET /videos",
            "GET /search",
            "GET /videos/*",
            "GET /videos/*/views",
            "GET /videos/*/manifest",
            "GET /videos/*/thumbnail.ppm",
            "GET /nodes",
            "GET /cluster/status",
            "GET /redundancy",
            "GET /health",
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
            "/vs.v1.Meta/SetRedundancy",
            "/vs.v1.Upload/Begin",
            "/vs.v1.Upload/Append",
            "/vs.v1.Upload/Finish",
            "/vs.v1.Upload/Watch",
            "/vs.v1.Upload/Abort",
            "/vs.v1.Upload/ListSessions",
            "/vs.v1.Access/SetViewers",
            "/vs.v1.Admin/GetJob",
            "POST /watch/*",
            "PATCH /videos/*",
            "DELETE /videos/*",
            "POST /videos/*/restore",
            "GET /upload",
            "POST /upload",
            "OPTIONS /uploads",
            "POST /uploads",
            "GET /uploads/*",
            "PATCH /uploads/*",
            "DELETE /uploads/*",
        ],
    ),
    (Need::Scope(Scope::Metrics), &["GET /metrics", "GET /healthz"]),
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
            "/vs.v1.Operations/CheckNode",
            "/vs.v1.Operations/CheckCluster",
            "/vs.v1.Operations/GetUpgrade",
            "/vs.v1.Operations/FinishUpgrade",
            "/vs.v1.Operations/RecordBackup",
            "/vs.v1.Operations/HideNode",
            "GET /status",
            "GET /jobs",
            "GET /events",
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
            "/vs.v1.Access/ListAudit",
            "/vs.v1.Operations/SaveSnapshot",
        ],
    ),
    (Need::Node, &["PUT /chunk/*/*"]),
];

/// The line of the table for a request. An RPC has no method.
#[must_use]
pub fn find_route(method: Option<&str>, path: &str) -> Option<(&'static str, Need)> {
    let method = method.map(|method| if method == "HEAD" { "GET" } else { method });
    let matches = |route: &str| {
        let Some(method) = method else { return route == path };
        let Some(pattern) = route.strip_prefix(method).and_then(|rest| rest.strip_prefix(' '))
        else {
            return false;
        };
        let mut parts = path.split('/');
        pattern
            .split('/')
            .all(|wanted| parts.next().is_some_and(|part| wanted == "*" || wanted == part))
            && parts.next().is_none()
    };
    ROUTES
        .iter()
        .find_map(|(need, routes)| Some((*routes.iter().find(|route| matches(route))?, *need)))
}
