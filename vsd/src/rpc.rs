//! What every gRPC service needs: on whose behalf a call is made, pages of a list, and failures as statuses.

use std::str::FromStr;

use tonic::{Request, Response, Status};
use vs_core::{
    error::{ErrorCode, Failure},
    limit::PAGE_ITEMS_MAX,
};
use vs_wire::{CallId, status_from_failure};
use vsd_core::meta::{
    TableError, View,
    table::{self, AccountRecord, AssetRecord, ClientId},
};

use crate::meta::CommandOrigin;

/// Items on a page when the client does not say.
const PAGE_ITEMS_DEFAULT: u32 = 100;

/// On whose behalf a call changes something (CON-3).
pub(crate) fn command_origin<T>(request: &Request<T>) -> Result<CommandOrigin, Status> {
    let id = CallId::from_metadata(request.metadata())
        .map_err(|why| status_from_failure(&Failure::new(ErrorCode::Invalid, why.to_string())))?;
    Ok(id.map_or(CommandOrigin::Anonymous, |id| CommandOrigin::Client(ClientId(id.client), id.seq)))
}

/// The response to an earlier attempt of the same call: names in the request may mean something else by now.
pub(crate) fn previous_response(
    view: &View<'_>,
    origin: CommandOrigin,
) -> Result<Option<table::Response>, Failure> {
    let CommandOrigin::Client(client, seq) = origin else { return Ok(None) };
    let session = view.client(client).map_err(internal_error)?;
    Ok(session.filter(|session| session.seq == seq).and_then(|session| session.response))
}

/// The result of a call as gRPC has it.
pub(crate) fn reply<T>(result: Result<T, Failure>) -> Result<Response<T>, Status> {
    result.map(Response::new).map_err(status)
}

pub(crate) type Reply<T> = Result<Response<T>, Status>;

pub(crate) async fn answer<T>(result: impl Future<Output = Result<T, Failure>>) -> Reply<T> {
    reply(result.await)
}

pub(crate) fn find_account(view: &View<'_>, name: &str) -> Result<AccountRecord, Failure> {
    let found = view.account_named(name).map_err(internal_error)?;
    found.ok_or_else(|| {
        Failure::new(ErrorCode::NotFound, format!("no account `{name}`")).hint("vsctl user ls")
    })
}

pub(crate) fn status(failure: Failure) -> Status {
    if failure.code == ErrorCode::Internal {
        tracing::error!(%failure, "a call failed");
    }
    status_from_failure(&failure)
}

pub(crate) fn internal_error(error: TableError) -> Failure {
    Failure::new(ErrorCode::Internal, error.to_string())
}

/// The number of items a page may have.
pub(crate) fn check_limit(limit: u32) -> Result<usize, Failure> {
    let limit = if limit == 0 { PAGE_ITEMS_DEFAULT } else { limit };
    if limit > PAGE_ITEMS_MAX {
        let what = format!("a page of {limit} items is too long; the most are {PAGE_ITEMS_MAX}");
        return Err(Failure::new(ErrorCode::Invalid, what));
    }
    usize::try_from(limit).map_err(|_| Failure::new(ErrorCode::Invalid, "an impossible limit"))
}

/// The last item of the page before, as its token names it; none for the first page.
pub(crate) fn page_start<T: FromStr>(token: &str) -> Result<Option<T>, Failure> {
    if token.is_empty() {
        return Ok(None);
    }
    token
        .parse()
        .map(Some)
        .map_err(|_| Failure::new(ErrorCode::Invalid, "the page token is not valid"))
}

/// How long a video is: as long as its longest video or audio track, or as its source says while there are none.
pub(crate) fn duration_ms(asset: &AssetRecord) -> u64 {
    let played = asset.tracks.iter().filter(|track| track.kind.is_audio_or_video());
    let longest = played.map(|track| track.duration_us).max();
    longest.or(asset.source.as_ref().map(|source| source.duration_us)).unwrap_or(0) / 1000
}
