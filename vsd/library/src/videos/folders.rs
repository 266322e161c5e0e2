//! Moves videos between folders, and renames folders.
//!
//! Invariant: a move that lets anybody see more is refused until the caller confirms it.

use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    id::{UploadId, VideoId},
    limit::PAGE_ITEMS_MAX,
    text::{counted, fold},
};
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsd_base::{boxed, call::Call, rpc::previous_response, system::wall_ms};
use vsd_core_catalog::videos::Catalog;
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility, widening::Widening},
    meta::{
        LibraryCommand, View,
        table::{AccountRecord, FolderRename, Placed, Scope, VideoRecord, videos::folder_in},
    },
};

use super::{
    browse::no_folder, file_reader::FileReader, file_renames::FileRenames, find::find_own_video,
    service::Library,
};
use crate::{
    ages::{AgeCause, update_ages_or_warn},
    seen_by::names_of,
    upload::migration::record_stored_files,
};

/// The most videos, and the most uploads, that one command moves.
const STEP_ITEMS: usize = PAGE_ITEMS_MAX as usize;
const CONFIRM_HINT: &str = "to confirm, use `--yes` with vsctl, or `may_widen` in an API request";

/// What a rename moves.
struct RenamePlan {
    videos: Vec<VideoId>,
    uploads: Vec<UploadId>,
    widening: Widening,
    /// Who gains access to the videos that the caller does not see.
    of_hidden: Widening,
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
            let what = format!("expected 1 to {STEP_ITEMS} videos per request");
            return Err(Failure::new(ErrorCode::Invalid, what).hint("vsctl folder rename FROM TO"));
        }

        let caller = &call.caller;
        let state = self.meta.read().await?;
        let folder = self.target_folder(caller, &request.folder).await?;
        let find = |name: &String| find_own_video(&state.view(), caller, name);
        let mut records: Vec<_> = request.videos.iter().map(find).collect::<Result<_, _>>()?;
        if request.with_related {
            records.extend(self.moving_along(caller, &records, &folder).await?);
        }
        if !request.may_widen {
            check_move(&state.view(), &records, &folder)?;
        }

        if request.with_related && !request.dry_run {
            let (named, moving) = records.split_at(request.videos.len());
            self.confine_relatives(call, named, moving, &folder).await?;
        }

        let ids: Vec<_> = records.iter().map(|video| video.id).collect();
        if !request.dry_run {
            let named: Vec<_> = ids.iter().map(|id| id.short()).collect();
            call.audit(format!("to {folder}: {}", named.join(",")));
        }
        let command = LibraryCommand::VideosMove { videos: ids.clone(), folder };
        let state = self.meta.change(call, command, request.dry_run).await?;
        if !request.dry_run {
            update_ages_or_warn(&self.meta, AgeCause::Changed(&ids)).await;
        }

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
        let from =
            self.find_uploaded_folder(caller, &typed).await?.ok_or_else(|| no_folder(&typed))?;
        let mut to = FolderPath::parse(&request.to)?;
        let mut merges = false;
        if fold(to.as_str()) != fold(from.as_str()) {
            to = self.target_folder(caller, to.as_str()).await?;
            let has_files = self.with_files(caller, |reader| reader.has_files(&to)).await?;
            merges = has_files || self.find_folder(caller, &to).await?.is_some();
        }
        check_not_nested(&from, &to)?;
        if !request.dry_run {
            record_stored_files(&self.meta).await?;
        }

        let (state, catalog) = self.meta.catalog().await?;
        let (rename, plan, files) = block_in_place(|| {
            let rename = rename_for(&state.view(), caller, from, to)?;
            let plan = plan_rename(&state.view(), &catalog, caller, &rename)?;
            let files =
                FileRenames::plan(&mut FileReader::new(state.view(), &catalog, caller)?, &rename)?;
            Ok::<_, Failure>((rename, plan, files))
        })?;
        drop(catalog);
        if plan.counts.moved == 0 && files.shown_files == 0 {
            let what = if caller.has(Scope::Edit) {
                "editors can only move other people's videos between folders they can access"
            } else {
                "uploaders can only change their own uploads"
            };
            return Err(Failure::new(ErrorCode::Denied, what).hint("ask an operator"));
        }
        check_hidden_stay_closed(plan.of_hidden)?;
        if !request.may_widen {
            let narrowed = plan.widening.narrowed;
            check_not_wider(&state.view(), plan.widening)?;
            check_not_narrower(&state.view(), &rename, narrowed)?;
        }

        let counts = v1::RenameFolderResponse { merges, files: files.shown_files, ..plan.counts };
        if !request.dry_run {
            call.audit(format!("{} to {}", rename.from, rename.to));
            self.rename_files(call, &rename, files).await?;
        }

        // A folder without videos has a step too, which moves its viewers and its links.
        let steps = plan.videos.len().div_ceil(STEP_ITEMS).max(1);
        let mut videos = plan.videos.chunks(STEP_ITEMS);
        let mut uploads = plan.uploads.chunks(STEP_ITEMS);
        for number in 1..=steps {
            let step = videos.next().unwrap_or_default();
            // A session records one answer for a call, which has to be that of the last step.
            let is_last = number == steps;
            let call = if is_last { call.clone() } else { call.repeatable() };
            let command = LibraryCommand::FolderRename {
                rename: rename.clone(),
                videos: step.to_vec(),
                uploads: uploads.next().unwrap_or_default().to_vec(),
                is_last,
            };
            self.meta.change(&call, command, request.dry_run).await?;
            if !request.dry_run {
                update_ages_or_warn(&self.meta, AgeCause::Changed(step)).await;
            }
        }
        Ok(counts)
    }

    /// Refuses to save a form for a folder that has gone since the form was shown. A restriction of its old path would protect
    /// nothing.
    #[boxed]
    pub async fn check_folder_remains(&self, caller: &Caller, folder: &str) -> Result<(), Failure> {
        if self.find_folder(caller, &FolderPath::of_tag(folder)).await?.is_some() {
            return Ok(());
        }
        let what = format!(
            "nothing was saved: the folder {folder} was renamed or emptied while you were editing"
        );
        Err(Failure::new(ErrorCode::Conflict, what)
            .hint("find the folder under its new name, and edit it there"))
    }

    /// The existing folder that a typed path means, or else a new one. A mistake in case must not
    /// put a video beside a folder that has viewers.
    #[boxed]
    pub async fn target_folder(&self, caller: &Caller, typed: &str) -> Result<FolderPath, Failure> {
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
        Err(refused(format!("the folder is already named `{to}`")))
    } else if from.contains(to) || to.contains(from) {
        Err(refused(format!("one of `{from}` and `{to}` is inside the other")).hint(
            "specify the full new path, such as `Shows/Coast`, or rename via a temporary name",
        ))
    } else {
        Ok(())
    }
}

/// The rename as far as the caller may make it. One that is for everybody's videos also moves
/// everybody's rules, links and limits into the new folder, so the caller has to govern that too.
fn rename_for(
    view: &View<'_>,
    caller: &Caller,
    from: FolderPath,
    to: FolderPath,
) -> Result<FolderRename, Failure> {
    let visibility = Visibility::new(view, caller)?;
    let is_for_all = visibility.governs(&from) && visibility.governs(&to);

    let accounts = view.accounts()?;
    let mut limits = accounts.iter().flat_map(|account| account.limit_folders());
    let moves_limits = is_for_all && limits.any(|limit| from.contains(limit));

    let owner = if is_for_all { None } else { caller.account() };
    Ok(FolderRename { from, to, owner, moves_limits })
}

/// Refuses the change of an editor that lets anybody new see a video which is hidden from the editor.
pub(super) fn check_hidden_stay_closed(of_hidden: Widening) -> Result<(), Failure> {
    if of_hidden.gained().is_none() {
        return Ok(());
    }
    Err(Failure::new(ErrorCode::Denied, "this would widen access to a video that you cannot see")
        .hint("ask an operator"))
}

fn plan_rename(
    view: &View<'_>,
    catalog: &Catalog,
    caller: &Caller,
    rename: &FolderRename,
) -> Result<RenamePlan, Failure> {
    let visibility = Visibility::new(view, caller)?;
    let widening = Widening::new(view, Some(rename), wall_ms())?;
    let mut plan = RenamePlan {
        videos: Vec::new(),
        uploads: Vec::new(),
        of_hidden: widening.clone(),
        widening,
        counts: v1::RenameFolderResponse::default(),
    };

    // An upload may become a video before it is moved, so each step names both.
    for upload in catalog.open_upload_records(view)? {
        let folder = &folder_in(&upload.tags);
        let before = Placed::unrated(upload.video, folder, &upload.access);
        let moved =
            if rename.includes(upload.access.owner) { rename.new_path(folder) } else { None };
        plan.widening
            .compare(before, Placed { folder: moved.as_ref().unwrap_or(folder), ..before });
        if moved.is_some() {
            plan.uploads.push(upload.id);
            plan.videos.push(upload.video);
        }
    }

    let is_affected = |folder| rename.from.contains(folder) || rename.to.contains(folder);
    for video in catalog.videos().filter(|video| is_affected(&video.folder)) {
        let before = video.placed();
        let is_seen = visibility.sees_placed(before);
        let is_counted = is_seen && !before.is_trashed;

        let folder = match rename.new_path(&video.folder) {
            Some(folder) if rename.includes(video.access.owner) => {
                // A path that has become too long is refused before the first step.
                FolderPath::parse(folder.as_str())?;
                plan.videos.push(video.id);
                plan.counts.moved += u64::from(is_counted);
                folder
            }
            Some(_) => {
                plan.counts.left += u64::from(is_counted);
                continue;
            }
            // The links and limits that move there reach the videos that the new folder has already.
            None => before.folder.clone(),
        };

        let after = Placed { folder: &folder, ..before };
        plan.widening.compare(before, after);
        if !is_seen {
            plan.of_hidden.compare(before, after);
        }
    }

    // A pack opens to nobody, wherever it is.
    for pack in catalog.packs().filter(|pack| rename.includes(pack.owner)) {
        if let Some(folder) = rename.new_path(&pack.folder) {
            FolderPath::parse(folder.as_str())?;
            plan.videos.push(pack.id);
        }
    }
    Ok(plan)
}

/// Refuses to move these videos if somebody new would see one.
pub(crate) fn check_move(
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

    let mut who = Vec::new();
    let accounts = view.accounts()?;
    if gained.is_opened && accounts.iter().all(|account| !account.is_limited()) {
        who.push("every account".to_owned());
    } else {
        let is_named = |account: &&AccountRecord| {
            gained.accounts.contains(&account.id) && (account.is_limited() || !gained.is_opened)
        };
        let named: Vec<_> = accounts.iter().filter(is_named).collect();
        who.extend(gained.is_opened.then(|| "every unrestricted account".to_owned()));
        who.extend((!named.is_empty()).then(|| names_of(named)));
    }
    if !gained.links.is_empty() {
        who.push("anyone with a link to the folder".to_owned());
    }

    let what =
        format!("{} would become visible to {}", counted(gained.videos, "video"), who.join(", "));
    Err(Failure::new(ErrorCode::NotConfirmed, what).hint(CONFIRM_HINT))
}

/// A rename into an existing folder joins the viewers of both, and an uploader's rename leaves the
/// links of others behind.
fn check_not_narrower(
    view: &View<'_>,
    rename: &FolderRename,
    narrowed: usize,
) -> Result<(), Failure> {
    if narrowed == 0 {
        return Ok(());
    }
    let mut what = "some accounts or links would lose access to videos".to_owned();

    // A folder keeps its viewers while it is empty, and no list shows it then.
    let rules = view.folder_rules()?;
    let mut of_new_path = rules.covering(&rename.to, rename.owner);
    if let Some(rule) = of_new_path.find(|rule| !rule.folder.contains(&rename.from)) {
        what += &format!("; the folder {} is restricted", rule.folder);
    }
    Err(Failure::new(ErrorCode::NotConfirmed, what).hint(CONFIRM_HINT))
}
