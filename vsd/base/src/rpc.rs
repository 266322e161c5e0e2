//! What every gRPC service needs: on whose behalf a call is made, pages of a list, and failures as
//! statuses.

use std::str::FromStr;

use tonic::{Request, Response, Status};
use vs_core::{
    error::{ErrorCode, Failure},
    limit::PAGE_ITEMS_MAX,
};
use vs_wire::{CallId, status_from_failure};
use vsd_core_state::meta::{
    View,
    table::{
        self, AccountRecord, ClientId, ClusterTime, GroupRecord, Principals, groups::GROUP_PREFIX,
    },
};

use crate::{
    call::{Call, CommandOrigin},
    system::wall_ms,
};

/// Items on a page when the client does not say.
const PAGE_ITEMS_DEFAULT: u32 = 100;

/// The call that the gate has admitted, with its place in the client's session, and its message.
pub fn split<T>(request: Request<T>) -> Result<(Call, T), Status> {
    let id = CallId::from_metadata(request.metadata())
        .map_err(|why| status_from_failure(&Failure::new(ErrorCode::Invalid, why.to_string())))?;

    let (_, mut extensions, message) = request.into_parts();
    let mut call: Call = extensions.remove().unwrap_or_default();
    if let Some(id) = id {
        call.origin = CommandOrigin::Client(ClientId(id.client), id.seq);
    }
    Ok((call, message))
}

/// The response to an earlier attempt of the same call: names in the request may mean something
/// else by now.
pub fn previous_response(view: &View<'_>, call: &Call) -> Result<Option<table::Response>, Failure> {
    let CommandOrigin::Client(client, seq) = call.origin else { return Ok(None) };
    let session = view.client(client)?;
    Ok(session.filter(|session| session.seq == seq).and_then(|session| session.response))
}

/// The result of a call as gRPC has it.
pub fn reply<T>(result: Result<T, Failure>) -> Result<Response<T>, Status> {
    result.map(Response::new).map_err(status)
}

/// What a gRPC method returns.
pub type Reply<T> = Result<Response<T>, Status>;

/// Awaits an operation, and converts its result with [`reply`].
pub async fn answer<T>(result: impl Future<Output = Result<T, Failure>>) -> Reply<T> {
    reply(result.await)
}

/// The account with this name, or the error that there is none.
pub fn find_account(view: &View<'_>, name: &str) -> Result<AccountRecord, Failure> {
    let mut found = view.accounts_called(name)?;
    if found.len() > 1 {
        let mut names: Vec<_> = found.into_iter().map(|account| account.name).collect();
        names.sort();
        return Err(Failure::new(
            ErrorCode::Invalid,
            format!("several accounts have the display name `{name}`"),
        )
        .hint(format!("use one of these account names: {}", names.join(", "))));
    }

    found.pop().ok_or_else(|| {
        Failure::new(ErrorCode::NotFound, format!("account `{name}` not found"))
            .hint("`vsctl user ls` lists the accounts, and `vsctl user add` creates one")
    })
}

/// The group with this name, which may begin with `group:`.
pub fn find_group(view: &View<'_>, name: &str) -> Result<GroupRecord, Failure> {
    let name = name.strip_prefix(GROUP_PREFIX).unwrap_or(name);
    view.group_named(name)?.ok_or_else(|| {
        Failure::new(ErrorCode::NotFound, format!("group `{name}` not found"))
            .hint("`vsctl group ls` lists the groups, and `vsctl group add` creates one")
    })
}

/// The accounts and groups with these names, as viewers of a video or a folder.
pub fn find_viewers(view: &View<'_>, names: &[String]) -> Result<Principals, Failure> {
    let find = |name: &String| {
        if name.starts_with(GROUP_PREFIX) {
            return Ok(find_group(view, name)?.id.into());
        }
        match find_account(view, name) {
            Err(failure) if view.group_named(name)?.is_some() => {
                Err(failure.hint(format!("for the group, use `{GROUP_PREFIX}{name}`")))
            }
            account => Ok(account?.id.into()),
        }
    };
    names.iter().map(find).collect()
}

/// A failure as a gRPC status. Internal errors are logged here.
pub fn status(failure: Failure) -> Status {
    if failure.code == ErrorCode::Internal {
        tracing::error!(%failure, "a call failed");
    }
    status_from_failure(&failure)
}

/// When cluster time reaches `at`, by the wall clock.
pub fn to_wall_ms(view: &View<'_>, at: ClusterTime) -> Result<u64, Failure> {
    let now_ms = wall_ms();
    let now = view.clock()?.estimate_at(now_ms);
    Ok(now_ms.saturating_add(at.0.saturating_sub(now.0)))
}

/// The number of items a page may have.
pub fn check_limit(limit: u32) -> Result<usize, Failure> {
    let limit = if limit == 0 { PAGE_ITEMS_DEFAULT } else { limit };
    if limit > PAGE_ITEMS_MAX {
        let what = format!("the page size {limit} exceeds the maximum of {PAGE_ITEMS_MAX}");
        return Err(Failure::new(ErrorCode::Invalid, what));
    }
    usize::try_from(limit).map_err(|_| Failure::new(ErrorCode::Invalid, "invalid limit"))
}

/// The last item of the page before, as its token names it; none for the first page.
pub fn page_start<T: FromStr>(token: &str) -> Result<Option<T>, Failure> {
    if token.is_empty() {
        return Ok(None);
    }
    token.parse().map(Some).map_err(|_| Failure::new(ErrorCode::Invalid, "invalid page token"))
}
