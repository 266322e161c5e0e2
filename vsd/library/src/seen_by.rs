//! Says in words who sees a video.

use uuid::Uuid;
use vs_core::{
    id::{AccountId, VideoId},
    text::counted,
};
use vs_library::folder::FolderPath;
use vsd_core_state::{
    access::audience::{Audience, Audiences},
    meta::table::{AccountRecord, Placed, VideoAccess, VideoRecord},
};

/// The most accounts that one sentence names.
pub(crate) const NAMES_MAX: usize = 10;

/// Says who sees a video, as in `admin and ana, and whoever has a link`.
#[must_use]
pub fn seen_by(audiences: &Audiences, video: &VideoRecord) -> String {
    placed_seen_by(audiences, Placed::new(video, &video.folder()))
}

/// Says who would see a new clip of this account in this folder.
#[must_use]
pub fn new_clip_seen_by(audiences: &Audiences, owner: AccountId, folder: &FolderPath) -> String {
    let access = VideoAccess { owner: Some(owner), ..VideoAccess::default() };
    placed_seen_by(audiences, Placed::unrated(VideoId(Uuid::nil()), folder, &access))
}

fn placed_seen_by(audiences: &Audiences, video: Placed<'_>) -> String {
    with_links(&summary(&audiences.of(video)), audiences.links_to(video) > 0)
}

pub(crate) fn with_links(accounts: &str, has_links: bool) -> String {
    if has_links { format!("{accounts}, and anyone with a link") } else { accounts.to_owned() }
}

/// `every account`, `every account but tom`, or `admin, ana and ben`.
pub(crate) fn summary(audience: &Audience<'_>) -> String {
    match audience.kept_out().count() {
        0 if audience.is_open => "every account".to_owned(),
        1..=NAMES_MAX if audience.is_open => {
            format!("every account but {}", names_of(audience.kept_out()))
        }
        _ => names_of(audience.admitted()),
    }
}

/// `ana, ben and cem`. It gives the names of the accounts, since display names need not be unique.
pub fn names_of<'a>(accounts: impl IntoIterator<Item = &'a AccountRecord>) -> String {
    let mut names: Vec<_> = accounts.into_iter().map(|account| account.name.clone()).collect();
    names.sort();
    if names.len() > NAMES_MAX {
        let others = names.split_off(NAMES_MAX);
        names.push(counted(others.len(), "other account"));
    }

    match names.split_last() {
        Some((last, [])) => last.clone(),
        Some((last, others)) => format!("{} and {last}", others.join(", ")),
        None => "no account".to_owned(),
    }
}
