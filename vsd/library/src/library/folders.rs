//! Moves videos between folders, renames folders, and sets their viewers.
//!
//! Invariant: a move that lets anybody see more is refused until the caller confirms it.

use std::collections::BTreeSet;

use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    id::{AccountId, UploadId, VideoId},
    library::folder::FolderPath,
    limit::PAGE_ITEMS_MAX,
    text::{counted, fold},
};
use vs_wire::v1;
use vsd_base::{
    boxed,
    call::Call,
    rpc::{find_account, previous_response},
    system::wall_ms,
};
use vsd_core_cluster::catalog::Catalog;
use vsd_core_state::{
    access::{
        caller::Caller,
        visibility::{Placed, Visibility},
        widening::Widening,
    },
    meta::{
        LibraryCommand, View,
        table::{FolderRename, Grant, VideoRecord, videos::folder_in},
    },
};

use super::{browse::no_folder, describe::viewer_names, find::find_own_video, service::Library};

/// The most videos, and the most uploads, that one command moves.
const STEP_ITEMS: usize = PAGE_ITEMS_MAX as usize;
const CONFIRM_HINT: &str =
    "if that is meant, confirm it: `--yes` for vsctl, `may_widen` in a request";

/// What a rename moves.
struct RenamePlan {
    videos: Vec<VideoId>,
    uploads: Vec<UploadId>,
    widening: Widening,
    counts: v1::RenameFolderResponse,
}

impl Library {
    /// Moves all the videos or none, and returns them as they are afterwards.
    #[boxed]
    pub async fn move_videos(
        &self,
        call: &Call,
        request: v1::MoveVideosRequest,
    ) -> Result<v1::MoveVideosResponse, Failure> {
        if !(1..=STEP_ITEMS).contains(&request.videos.len()) {
            let what = format!("one call moves 1 to {STEP_ITEMS} videos");
            return Err(Failure::new(ErrorCode::Invalid, what).hint("vsctl folder rename FROM TO"));
        }

        let caller = &call.caller;
        let state = self.meta.read().await?;
        let folder = self.target_folder(caller, &request.folder).await?;
        let find = |name: &String| find_own_video(&state.view(), caller, name);
        let records: Vec<_> = request.videos.iter().map(find).collect::<Result<_, _>>()?;
        if !request.may_widen {
            check_move(&state.view(), &records, &folder)?;
        }

        let ids: Vec<_> = records.iter().map(|video| video.id).collect();
        if !request.dry_run {
            let named: Vec<_> = ids.iter().map(|id| id.short()).collect();
            call.audit(format!("to {folder}: {}", named.join(",")));
        }
        let command = LibraryCommand::VideosMove { videos: ids.clone(), folder };
        let state = self.meta.change(call, command, request.dry_run).await?;

        let view = state.view();
        let context = self.describe_context(&view, caller)?;
        let mut videos = Vec::new();
        for id in ids {
            if let Some(record) = view.video(id)? {
                videos.push(self.describe(&view, &record, &context)?.0);
            }
        }
        Ok(v1::MoveVideosResponse { videos })
    }

    /// Renames a folder, a page of videos at a time.
    #[boxed]
    pub async fn rename_folder(
        &self,
        call: &Call,
        request: v1::RenameFolderRequest,
    ) -> Result<v1::RenameFolderResponse, Failure> {
        let caller = &call.caller;
        if let Some(response) = previous_response(&self.meta.read().await?.view(), call)? {
            response.into_result()?;
            return Ok(v1::RenameFolderResponse::default());
        }

        let typed = FolderPath::of_tag(&request.from);
        let from = self.find_folder(caller, &typed).await?.ok_or_else(|| no_folder(&typed))?;
        let mut to = FolderPath::parse(&request.to)?;
        if fold(to.as_str()) != fold(from.as_str()) {
            to = self.target_folder(caller, to.as_str()).await?;
        }
        check_not_nested(&from, &to)?;
        let rename = FolderRename { from, to, owner: caller.confined_to() };

        let (state, catalog) = self.meta.catalog().await?;
        let plan = block_in_place(|| plan_rename(&state.view(), &catalog, caller, &rename))?;
        drop(catalog);
        if plan.counts.moved == 0 {
            let what = "an uploader changes only what it has uploaded";
            return Err(Failure::new(ErrorCode::Denied, what).hint("ask an operator"));
        }
        if !request.may_widen {
            let narrowed = plan.widening.narrowed;
            check_not_wider(&state.view(), plan.widening)?;
            check_not_narrower(narrowed)?;
        }

        if !request.dry_run {
            call.audit(format!("{} to {}", rename.from, rename.to));
        }
        let mut videos = plan.videos.chunks(STEP_ITEMS).peekable();
        let mut uploads = plan.uploads.chunks(STEP_ITEMS);
        while let Some(step) = videos.next() {
            // A session records one answer for a call, which has to be that of the last step.
            let is_last = videos.peek().is_none();
            let call = if is_last { call.clone() } else { call.repeatable() };
            let command = LibraryCommand::FolderRename {
                rename: rename.clone(),
                videos: step.to_vec(),
                uploads: uploads.next().unwrap_or_default().to_vec(),
                is_last,
            };
            self.meta.change(&call, command, request.dry_run).await?;
        }
        Ok(plan.counts)
    }

    /// Limits a folder to some accounts, or lifts that limit.
    #[boxed]
    pub async fn set_folder_viewers(
        &self,
        call: &Call,
        request: v1::SetFolderViewersRequest,
    ) -> Result<v1::SetFolderViewersResponse, Failure> {
        let state = self.meta.read().await?;
        let folder = self.target_folder(&call.caller, &request.folder).await?;
        let id_of = |name: &String| find_account(&state.view(), name).map(|account| account.id);
        let viewers: Option<BTreeSet<_>> = match &request.viewers {
            Some(viewers) => Some(viewers.names.iter().map(id_of).collect::<Result<_, _>>()?),
            None => None,
        };

        if !request.dry_run {
            call.audit(match &request.viewers {
                Some(viewers) => format!("{folder} private {}", viewers.names.join(",")),
                None => format!("{folder} everyone"),
            });
        }
        let command = LibraryCommand::FolderViewersSet {
            folder: folder.clone(),
            owner: call.caller.confined_to(),
            viewers: viewers.clone(),
        };
        self.meta.change(call, command, request.dry_run).await?;

        let (state, catalog) = self.meta.catalog().await?;
        let meant = (!request.dry_run).then_some(&viewers);
        block_in_place(|| effect_of_viewers(&state.view(), &catalog, &call.caller, &folder, meant))
    }

    /// The viewers that [`Self::set_folder_viewers`] would replace for this caller.
    #[boxed]
    pub async fn own_viewers(
        &self,
        caller: &Caller,
        folder: &str,
    ) -> Result<Option<v1::Viewers>, Failure> {
        let state = self.meta.read().await?;
        let folder = self.target_folder(caller, folder).await?;

        let rules = state.view().folder_rules()?.rules;
        let own =
            rules.iter().find(|rule| rule.folder == folder && rule.owner == caller.confined_to());
        own.map(|rule| viewer_names(&state.view(), &rule.viewers)).transpose()
    }

    /// The existing folder that a typed path means, or else a new one. A mistake in case must not
    /// put a video beside a folder that has viewers.
    async fn target_folder(&self, caller: &Caller, typed: &str) -> Result<FolderPath, Failure> {
        let rules = self.meta.local().view().folder_rules()?;
        let typed = FolderPath::parse(typed)?;
        let mut existing = typed.clone();
        // This ends at the top, which always exists.
        loop {
            match self.find_folder(caller, &existing).await? {
                Some(found) => {
                    let below = existing.way_to(&typed).unwrap_or_default();
                    return Ok(rules.respell(&found.join(below)));
                }
                None => existing = existing.parent(),
            }
        }
    }
}

/// A rename that was interrupted could not tell the videos that have moved from the others.
fn check_not_nested(from: &FolderPath, to: &FolderPath) -> Result<(), Failure> {
    let refused = |what: String| Failure::new(ErrorCode::Invalid, what);
    if from == to {
        Err(refused(format!("the folder is called `{to}` already")))
    } else if from.contains(to) || to.contains(from) {
        Err(refused(format!("one of `{from}` and `{to}` is inside the other"))
            .hint("give the whole new path, such as `Shows/Coast`, or go by way of a third name"))
    } else {
        Ok(())
    }
}

fn plan_rename(
    view: &View<'_>,
    catalog: &Catalog,
    caller: &Caller,
    rename: &FolderRename,
) -> Result<RenamePlan, Failure> {
    let visibility = Visibility::new(view, caller)?;
    let mut plan = RenamePlan {
        videos: Vec::new(),
        uploads: Vec::new(),
        widening: Widening::new(view, Some(rename), wall_ms())?,
        counts: v1::RenameFolderResponse::default(),
    };

    // An upload may become a video before it is moved, so each step names both.
    for upload in catalog.open_upload_records(view)? {
        let folder = &folder_in(&upload.tags);
        let before = Placed { id: upload.video, folder, access: &upload.access, is_trashed: false };
        let moved = rename.new_path(folder).filter(|_| rename.includes(upload.access.owner));
        plan.widening
            .compare(before, Placed { folder: moved.as_ref().unwrap_or(folder), ..before });
        if moved.is_some() {
            plan.uploads.push(upload.id);
            plan.videos.push(upload.video);
        }
    }

    for video in catalog.videos() {
        let before = video.placed();
        match rename.new_path(&video.folder) {
            Some(folder) if rename.includes(video.access.owner) => {
                // A path that has become too long is refused before the first step.
                FolderPath::parse(folder.as_str())?;
                plan.widening.compare(before, Placed { folder: &folder, ..before });
                plan.videos.push(video.id);
                plan.counts.moved += u64::from(!before.is_trashed);
            }
            Some(_) => plan.counts.left += u64::from(visibility.sees_placed(before)),
            // The links that move there reach the videos that the new folder has already.
            None if rename.to.contains(&video.folder) => plan.widening.compare(before, before),
            None => {}
        }
    }
    Ok(plan)
}

/// Refuses to move these videos if somebody new would see one.
pub(super) fn check_move(
    view: &View<'_>,
    videos: &[VideoRecord],
    to: &FolderPath,
) -> Result<(), Failure> {
    let mut widening = Widening::new(view, None, wall_ms())?;
    for video in videos {
        widening.compare(Placed::new(video, &video.folder()), Placed::new(video, to));
    }
    check_not_wider(view, widening)
}

fn check_not_wider(view: &View<'_>, widening: Widening) -> Result<(), Failure> {
    let Some(gained) = widening.gained() else { return Ok(()) };

    let mut who = if gained.has_every_account {
        vec!["every account".to_owned()]
    } else {
        viewer_names(view, &gained.accounts)?.names
    };
    if !gained.links.is_empty() {
        who.push("whoever has a link to the folder".to_owned());
    }
    // The only new viewers may be accounts that were removed.
    if who.is_empty() {
        return Ok(());
    }

    let what =
        format!("{} would become visible to {}", counted(gained.videos, "video"), who.join(", "));
    Err(Failure::new(ErrorCode::NotConfirmed, what).hint(CONFIRM_HINT))
}

/// A rename into an existing folder joins the viewers of both, and an uploader's rename leaves the
/// links of others behind.
fn check_not_narrower(narrowed: usize) -> Result<(), Failure> {
    if narrowed == 0 {
        return Ok(());
    }
    let what = "some accounts or links would no longer reach videos that they reach now";
    Err(Failure::new(ErrorCode::NotConfirmed, what).hint(CONFIRM_HINT))
}

/// How many videos the caller's rule covers, and where it falls short of the viewers that were
/// `meant`. A dry run has none to compare with.
fn effect_of_viewers(
    view: &View<'_>,
    catalog: &Catalog,
    caller: &Caller,
    folder: &FolderPath,
    meant: Option<&Option<BTreeSet<AccountId>>>,
) -> Result<v1::SetFolderViewersResponse, Failure> {
    let visibility = Visibility::new(view, caller)?;
    let rules = view.folder_rules()?;
    let (covered, of_others): (Vec<_>, Vec<_>) = catalog
        .videos()
        .map(|video| video.placed())
        .filter(|video| folder.contains(video.folder) && !video.is_trashed)
        .filter(|video| visibility.sees_placed(*video))
        .partition(|video| caller.may_change(video.access));

    let mut warnings = Vec::new();
    if !of_others.is_empty() {
        let videos = counted(of_others.len(), "video");
        warnings.push(format!("this does not apply to {videos} of other accounts"));
    } else if covered.is_empty() {
        warnings.push("the folder has no videos yet, so check its spelling".to_owned());
    }

    let is_narrower =
        |video: &&Placed<'_>| meant.is_some_and(|meant| video.viewers(&rules) != *meant);
    let narrower = covered.iter().filter(is_narrower).count();
    if narrower > 0 {
        warnings.push(format!(
            "fewer accounts see {}, because the viewers of videos and of other folders still hold",
            counted(narrower, "video")
        ));
    }

    let is_link_into_it = |grant: &Grant| match grant {
        Grant::FolderLink { folder: shared, .. } => folder.contains(shared),
        Grant::Link { video, .. } => covered.iter().any(|placed| placed.id == *video),
        _ => false,
    };
    let mut links = view.tokens()?;
    links.retain(|token| token.is_open_link(wall_ms()) && is_link_into_it(&token.grant));
    if !links.is_empty() && meant.is_some_and(Option::is_some) {
        warnings.push(format!("this does not end {} to it", counted(links.len(), "shared link")));
    }
    Ok(v1::SetFolderViewersResponse { videos: covered.len() as u64, warnings })
}
