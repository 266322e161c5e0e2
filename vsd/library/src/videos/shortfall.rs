//! Finds out beforehand whether a change of viewers lets in all whom it names, and where it would.

use vs_core::{error::Failure, id::AccountId};
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsd_base::system::wall_ms;
use vsd_core_state::{
    access::audience::{Audience, Audiences},
    meta::{
        View,
        table::{
            AccountRecord, Directory, FolderRename, Placed, Principals, VideoAccess, VideoRecord,
            verdict::DenialReason,
        },
    },
};

use super::{
    audience::{NO_VIDEO, denial_text},
    describe::viewer_names,
};
use crate::seen_by::names_of;

/// An account that is meant to see a video, and what keeps it out.
type Blocked<'a> = (&'a AccountRecord, DenialReason<'a>);

/// What is wrong with giving a video these viewers, if anything. `None` stands for every account.
pub fn shortfall_of_video(
    view: &View<'_>,
    video: &VideoRecord,
    viewers: Option<&Principals>,
) -> Result<Option<v1::Shortfall>, Failure> {
    let audiences = Audiences::new(view, wall_ms())?;
    let folder = video.folder();
    let audience_in = |folder: &FolderPath, viewers: Option<&Principals>| {
        let access = &VideoAccess { viewers: viewers.cloned(), ..video.access.clone() };
        audiences.of(Placed { access, is_trashed: false, ..Placed::new(video, folder) })
    };

    let after = audience_in(&folder, viewers);
    let kept_out = blocked(&after, viewers);
    let Some(mut what) = describe(&kept_out) else { return Ok(None) };

    let before = audience_in(&folder, video.access.viewers.as_ref());
    let is_losing = |account: &&AccountRecord| after.kept_out().any(|it| it.id == account.id);
    let losing: Vec<_> = before.admitted().filter(is_losing).collect();
    if !losing.is_empty() {
        what += &format!("; {} would no longer see it", names_of(losing));
    }

    // Outside its folder, the video has to name those whom the folder lets in now.
    let present = audiences.rules.viewers(view, &Directory::default(), &folder, &video.access)?;
    let offered = viewers.map(|asked| asked | &present.unwrap_or_default());
    let works_in =
        |folder: &FolderPath| blocked(&audience_in(folder, offered.as_ref()), viewers).is_empty();
    Ok(Some(v1::Shortfall {
        what,
        move_to: folders_around(&folder).find(works_in).map(|it| it.as_str().to_owned()),
        viewers: offered.as_ref().map(|ids| viewer_names(view, ids)).transpose()?,
    }))
}

/// Reports which intended viewers of a folder would still be denied access, if any. `rule_owner` is
/// as in `FolderRule`, and `uploader` is the account whose videos are considered.
pub(super) fn shortfall_of_folder(
    view: &View<'_>,
    folder: &FolderPath,
    rule_owner: Option<AccountId>,
    uploader: Option<AccountId>,
    viewers: Option<&Principals>,
) -> Result<Option<v1::Shortfall>, Failure> {
    let mut audiences = Audiences::new(view, wall_ms())?;
    audiences.rules.set(folder, rule_owner, viewers.cloned(), 0);
    let access = &VideoAccess { owner: uploader, ..VideoAccess::default() };
    let video = Placed::for_all_ages(NO_VIDEO, folder, access);

    let Some(what) = describe(&blocked(&audiences.of(video), viewers)) else { return Ok(None) };

    let rules = audiences.rules.clone();
    for around in folders_around(folder).skip(1) {
        let to = around.join(folder.name());
        let rename =
            FolderRename { from: folder.clone(), to, owner: rule_owner, moves_limits: false };
        audiences.rules = rules.clone();
        audiences.rules.copy(view, &rename)?;

        if blocked(&audiences.of(Placed { folder: &rename.to, ..video }), viewers).is_empty() {
            let move_to = Some(rename.to.as_str().to_owned());
            return Ok(Some(v1::Shortfall { what, move_to, viewers: None }));
        }
    }
    Ok(Some(v1::Shortfall { what, move_to: None, viewers: None }))
}

/// Returns the accounts that `viewers` includes but that cannot see the video. `None` includes
/// every account, except those that an admin has limited.
fn blocked<'a>(audience: &Audience<'a>, viewers: Option<&Principals>) -> Vec<Blocked<'a>> {
    let is_meant = |(account, denial): &Blocked<'_>| match (viewers, denial) {
        (None, DenialReason::OutsideLimit | DenialReason::AgeLimit(_)) => false,
        (None, _) => true,
        (Some(viewers), _) => account.named_in(viewers).is_some(),
    };
    let kept_out = audience.verdicts.iter().filter_map(|(it, verdict)| Some((*it, verdict.err()?)));
    kept_out.filter(is_meant).collect()
}

/// `None` if nobody is blocked.
fn describe(blocked: &[Blocked<'_>]) -> Option<String> {
    let (first, denial) = blocked.first()?;
    let names = names_of(blocked.iter().map(|(account, _)| *account));
    Some(format!("{names} would not see it, since {} {}", first.name, denial_text(*denial)))
}

/// The folders that contain this one, the nearest first and the top last.
fn folders_around(folder: &FolderPath) -> impl Iterator<Item = FolderPath> {
    let parent_of = |folder: &FolderPath| (!folder.is_top()).then(|| folder.parent());
    std::iter::successors(parent_of(folder), parent_of)
}
