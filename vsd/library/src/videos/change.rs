//! Edits a video, moves it into the trash and out of it, and purges it.

use std::collections::{BTreeMap, BTreeSet};

use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    unit::format_position,
};
use vs_library::{
    field::Field,
    folder::{FOLDER_TAG, FolderPath},
    marks::Mark,
    naming::{VideoFacts, VideoKind},
    patch::VideoPatch,
};
use vs_wire::v1;
use vsd_base::{boxed, call::Call, rpc::previous_response};
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::{
        Command, LibraryCommand, View,
        command::library::VideoChange,
        table::{
            Response, Scope, SettingName, VideoRecord,
            edit_basis::EditBasis,
            receipts::{Receipt, Received},
        },
    },
};

use super::{
    find::{asset_of, find_own_record, find_own_video, find_video},
    folders::check_move,
    packs::{add_files_that_go, add_other_folders, check_may_change_pack},
    service::Library,
};
use crate::ages::{AgeCause, heirs_of_age, update_ages_or_warn};

/// What is to be done with a video.
#[derive(Clone, Debug)]
pub enum Change {
    Edit(Box<Edit>),
    Trash,
    /// Also trashes its copies, parts and extras.
    TrashWithRelated,
    Restore,
    /// Also restores those that were trashed with it.
    RestoreWithRelated,
    Purge,
}

/// New details of a video. What is left out stays as it is.
#[derive(Clone, Debug, Default)]
pub struct Edit {
    pub title: Option<String>,
    pub description: Option<String>,
    pub set_tags: BTreeMap<String, String>,
    pub unset_tags: BTreeSet<String>,
    /// The edit is refused if the video has another revision. 0 accepts any.
    pub if_revision: u64,
    pub patch: VideoPatch,
    /// Facts that programs set, such as marks and chapters. The patch overrides them.
    pub facts: VideoFacts,
    /// Whether the facts were stored together before, so that they are taken as they are.
    pub is_restore: bool,
    /// Whether the video may move to a folder where more people see it.
    pub may_widen: bool,
}

impl Edit {
    pub fn move_to(&mut self, folder: &FolderPath) {
        if folder.is_top() {
            self.unset_tags.insert(FOLDER_TAG.to_owned());
        } else {
            self.set_tags.insert(FOLDER_TAG.to_owned(), folder.to_string());
        }
    }

    /// Whether the edit may change an age rating, or which film or series a video belongs to.
    fn may_change_ages(&self) -> bool {
        self.title.is_some()
            || self.new_folder().is_some()
            || !self.facts.is_empty()
            || self.patch != VideoPatch::default()
    }

    fn sets_rating(&self) -> bool {
        self.patch.age_rating.is_some()
            || self.patch.clear.contains(&Field::AgeRating)
            || self.facts.all_about().any(|about| about.age_rating.is_some())
    }

    /// The folder that its tags move the video to, if they do.
    #[must_use]
    pub fn new_folder(&self) -> Option<FolderPath> {
        let set = self.set_tags.get(FOLDER_TAG).map(|value| FolderPath::of_tag(value));
        set.or_else(|| self.unset_tags.contains(FOLDER_TAG).then(FolderPath::default))
    }

    /// The kind that its facts need in order to count, if the video has been given another.
    fn implied_kind(&self, record: &VideoRecord) -> Option<VideoKind> {
        let is_named = |name: &Option<String>| name.as_ref().is_some_and(|name| !name.is_empty());
        if is_named(&self.facts.extra_of) {
            Some(VideoKind::Extra)
        } else if self.facts.series == record.facts.series {
            None
        } else if is_named(&self.facts.series) {
            record.facts.kind.map(|_| VideoKind::Episode)
        } else {
            let leaves_series = self.facts.series.is_some();
            (leaves_series && record.facts.kind == Some(VideoKind::Episode))
                .then_some(VideoKind::Clip)
        }
    }

    /// Checks the patch, and puts its values into the facts. Returns the stored facts that it removes.
    fn merge_patch(&mut self, record: &VideoRecord) -> Result<BTreeSet<Field>, Failure> {
        self.patch.validate()?;

        // The details that are kept come from this revision, and must not replace those of a later one.
        let patched = self.patch.to_facts(&record.facts);
        if patched.about.is_some() && self.if_revision == 0 {
            self.if_revision = record.revision;
        }
        self.facts = patched.or(std::mem::take(&mut self.facts));

        let mut cleared = self.patch.clear.clone();
        // A stored date in the unsigned form would override the new one.
        cleared.extend(self.patch.recorded.and(self.facts.date).map(|_| Field::RecordedAt));
        cleared.extend(&self.patch.absent);
        // A cut that is rated by hand no longer follows its source.
        if self.patch.age_rating.is_some() && record.facts.cut_from.is_some() {
            cleared.insert(Field::AgeRating);
        }
        cleared.extend(self.facts.revived_in(&record.facts));
        cleared.retain(|field| field.is_set_in(&record.facts));

        // The kind that a series or an `extra_of` has implied goes with it.
        let implied_by = match record.facts.kind {
            Some(VideoKind::Episode) => Some(Field::Series),
            Some(VideoKind::Extra) => Some(Field::ExtraOf),
            _ => None,
        };
        if !self.is_restore && implied_by.is_some_and(|field| cleared.contains(&field)) {
            cleared.insert(Field::Kind);
        }

        Ok(cleared)
    }

    fn into_command(
        mut self,
        view: &View<'_>,
        record: &VideoRecord,
        basis: Option<EditBasis>,
    ) -> Result<Command, Failure> {
        let cleared = self.merge_patch(record)?;
        self.facts.check()?;
        if let Some(marks) = &mut self.facts.marks {
            fit_marks(marks, asset_of(view, record)?.duration_ms())?;
        }
        // Only other content changes these.
        self.facts.replaced_ms = None;
        self.facts.kept = None;
        if !self.is_restore && !self.patch.clear.contains(&Field::Kind) {
            self.facts.kind = self.facts.kind.or(self.implied_kind(record));
        }
        if self.new_folder().is_some() {
            view.folder_rules()?.respell_tag(&mut self.set_tags);
        }
        if !self.may_widen
            && let Some(folder) = self.new_folder()
        {
            check_move(view, std::slice::from_ref(record), &folder)?;
        }

        // A title that looks like one from the path would be replaced when it is shown. That of a
        // renamed file is meant to be.
        if let Some(title) = &self.title
            && self.facts.renamed_to.is_none()
        {
            let renamed = VideoRecord { title: title.clone(), ..record.clone() };
            self.facts.is_title_set |= renamed.naming().title != *title;
        }

        let video = record.id;
        let expected_revision = Some(self.if_revision).filter(|revision| *revision > 0);
        let Self { title, description, set_tags: tags_set, unset_tags: tags_unset, facts, .. } =
            self;
        Ok(LibraryCommand::VideoEdit {
            video,
            expected_revision,
            title,
            description,
            tags_set,
            tags_unset,
            facts: Box::new(facts),
            basis,
            cleared,
        }
        .into())
    }
}

impl Change {
    #[must_use]
    pub fn trash(with_related: bool) -> Self {
        if with_related { Self::TrashWithRelated } else { Self::Trash }
    }

    #[must_use]
    pub fn restore(with_related: bool) -> Self {
        if with_related { Self::RestoreWithRelated } else { Self::Restore }
    }

    fn for_relatives(&self) -> Option<VideoChange> {
        match self {
            Self::TrashWithRelated => Some(VideoChange::Trash),
            Self::RestoreWithRelated => Some(VideoChange::Restore),
            Self::Edit(_) | Self::Trash | Self::Restore | Self::Purge => None,
        }
    }

    fn into_command(self, view: &View<'_>, record: &VideoRecord) -> Result<Command, Failure> {
        let video = record.id;
        Ok(match self {
            Self::Edit(edit) => edit.into_command(view, record, None)?,
            Self::Trash | Self::TrashWithRelated => Command::VideoTrash { video },
            Self::Restore | Self::RestoreWithRelated => Command::VideoRestore { video },
            Self::Purge => Command::VideoPurge { video },
        })
    }
}

impl Library {
    /// Changes one video, and returns it as it is afterwards. A purged video is returned as it was
    /// before, and so is the video of a dry run.
    #[boxed]
    pub async fn change(
        &self,
        call: &Call,
        name: &str,
        change: Change,
        dry_run: bool,
    ) -> Result<v1::Video, Failure> {
        let may_change_ages =
            matches!(&change, Change::Edit(edit) if edit.may_change_ages()) && !dry_run;
        let sets_rating = matches!(&change, Change::Edit(edit) if edit.sets_rating());
        let changed = self.make_change(call, name, change, dry_run).await?;
        if may_change_ages && let Ok(id) = changed.video_id() {
            let ids = [id];
            let cause = if sets_rating { AgeCause::Rated(id) } else { AgeCause::Changed(&ids) };
            update_ages_or_warn(&self.meta, cause).await;
        }
        Ok(changed)
    }

    async fn make_change(
        &self,
        call: &Call,
        name: &str,
        change: Change,
        dry_run: bool,
    ) -> Result<v1::Video, Failure> {
        if let Change::Edit(edit) = &change
            && !dry_run
            && let Some(command) = self.edit_without_read(&call.caller, name, edit)
        {
            let response = self.meta.propose_for(call, command).await?;
            if response != Response::Outdated {
                return Ok(self.changed_video(&call.caller, response).await?.unwrap_or_default());
            }
        }

        let state = self.meta.read().await?;
        let is_purge = matches!(change, Change::Purge);
        if is_purge {
            check_named_for_purge(&state.view(), &call.caller, name)?;
        }
        if let Some(response) = previous_response(&state.view(), call)? {
            return Ok(self.changed_video(&call.caller, response).await?.unwrap_or_default());
        }

        let record = match change {
            Change::Edit(_) => find_own_video(&state.view(), &call.caller, name)?,
            _ => find_own_record(&state.view(), &call.caller, name)?,
        };
        if record.is_pack() {
            check_may_change_pack(&state.view(), &call.caller, &record)?;
        }
        if is_purge && !call.caller.controls(&record.access) {
            let what = "editors can only permanently delete their own uploads";
            return Err(Failure::new(ErrorCode::Denied, what).hint(
                "leave it in the trash, which is emptied automatically, or ask an operator",
            ));
        }
        let is_removal = matches!(change, Change::Trash | Change::TrashWithRelated | Change::Purge);
        let for_relatives = change.for_relatives();
        let command = change.into_command(&state.view(), &record)?;
        let as_before = || self.describe_changed(&state.view(), &call.caller, &record);
        if dry_run {
            return as_before();
        }
        let purged = is_purge.then(as_before).transpose()?;
        let heirs = if is_purge { heirs_of_age(&self.meta, record.id).await? } else { Vec::new() };
        if is_removal {
            self.hand_progress_to_copies(&record).await?;
            self.note_removals(&call.caller, &[record.id]).await?;
        }

        let response = match for_relatives {
            Some(change) => {
                let relatives =
                    self.shown_relatives(&call.caller, std::slice::from_ref(&record)).await?;
                let ids = std::iter::once(record.id)
                    .chain(relatives.iter().map(|relative| relative.video.id));
                self.change_together(call, ids.map(|id| (id, change.clone())).collect()).await?
            }
            None => self.meta.propose_for(call, command).await?,
        };
        let changed = self.changed_video(&call.caller, response).await?;
        if !heirs.is_empty() {
            update_ages_or_warn(&self.meta, AgeCause::Changed(&heirs)).await;
        }
        Ok(changed.or(purged).unwrap_or_default())
    }

    /// Remembers that an editor has removed the videos of others. When the trash purges one, only its owner gets a receipt,
    /// and the editor's next upload of the file would publish it.
    pub(super) async fn note_removals(
        &self,
        caller: &Caller,
        videos: &[VideoId],
    ) -> Result<(), Failure> {
        let state = self.meta.local();
        let view = state.view();
        let Some(owner) = caller.viewer() else { return Ok(()) };

        let mut receipts = Vec::new();
        for id in videos {
            if let Some(video) = view.video(*id)?
                && !caller.controls(&video.access)
                && let Some(sha256) = view.asset(video.asset)?.and_then(|asset| asset.sha256)
            {
                receipts.push(Receipt { owner, item: Received::Purged { sha256 } });
            }
        }
        if !receipts.is_empty() {
            self.meta.change_as_node(LibraryCommand::ReceiptsAdd { receipts }).await?;
        }
        Ok(())
    }

    /// The command for an edit that this node's own state allows, with the records that allow it.
    /// `None` if the edit needs the newest state, which is also so for every refusal.
    fn edit_without_read(&self, caller: &Caller, name: &str, edit: &Edit) -> Option<Command> {
        // Any other video may come to have a title, and a move depends on all accounts and links.
        let id = name.parse::<VideoId>().ok()?;
        if edit.new_folder().is_some() || caller.is_guest() {
            return None;
        }
        let state = self.meta.local();
        let view = state.view();

        let record = find_own_video(&view, caller, name).ok().filter(|record| record.id == id)?;
        let account = if caller.has(Scope::Operate) { None } else { caller.account() };
        let basis = view.edit_basis(record.id, account).ok()?;
        edit.clone().into_command(&view, &record, Some(basis)).ok()
    }

    /// The video that a command has changed. None if it is gone.
    async fn changed_video(
        &self,
        caller: &Caller,
        response: Response,
    ) -> Result<Option<v1::Video>, Failure> {
        let Response::Video { video, revision, changed } = response.into_result()? else {
            return Ok(None);
        };

        // The leader has applied the command, but a follower may not have.
        let mut state = self.meta.local();
        let mut record = state.view().video(video)?;
        if record.as_ref().is_none_or(|record| record.revision < revision) {
            state = self.meta.read().await?;
            record = state.view().video(video)?;
        }

        // Others may have changed or purged it since, so the revision is that of this change.
        let visibility = Visibility::new(&state.view(), caller)?;
        let described = match record.filter(|record| record.is_pack() || visibility.sees(record)) {
            Some(record) => self.describe_changed(&state.view(), caller, &record)?,
            None => v1::Video { id: video.to_string(), ..v1::Video::default() },
        };
        Ok(Some(v1::Video { revision, is_unchanged: !changed, ..described }))
    }

    /// A video as lists show it, with the space that purging it frees.
    fn describe_changed(
        &self,
        view: &View<'_>,
        caller: &Caller,
        record: &VideoRecord,
    ) -> Result<v1::Video, Failure> {
        let (video, _) = self.describe(view, record, &self.describe_context(view, caller)?)?;

        let is_shared = view.videos_of(record.asset, 2)?.len() > 1;
        let bytes = if is_shared { 0 } else { video.physical_bytes };
        let delay_ms = view.setting(SettingName::DropDelay)?;
        let may_purge = Some(caller.controls(&record.access));

        let mut reclaim = v1::Reclaim { bytes, delay_ms, may_purge, ..v1::Reclaim::default() };
        add_files_that_go(view, record, &mut reclaim)?;
        add_other_folders(record, &mut reclaim);

        let backups = view.notes()?.backups;
        let was_saved = !view.backups_that_saved(record, &backups)?.is_empty();

        // An uncut video gets a new id in the trash, so a backup may have its file under the id of the trimmed one.
        let has_run_since = backups.iter().any(|backup| backup.run_ms >= Some(record.created_ms));
        let may_be_saved = was_saved || (record.trashed.is_some() && has_run_since);
        reclaim.may_remain_in_backup = may_be_saved && !video.is_backed_up;
        Ok(v1::Video { reclaim: Some(reclaim), ..video })
    }
}

/// Ends the last mark with its video, and refuses one that begins after that.
fn fit_marks(marks: &mut [Mark], duration_ms: u64) -> Result<(), Failure> {
    let Some(last) = marks.last_mut() else { return Ok(()) };
    if last.start_ms >= duration_ms {
        let what = format!(
            "the {} starts at {}, past the end of the video",
            last.kind,
            format_position(last.start_ms)
        );
        return Err(Failure::new(ErrorCode::Invalid, what)
            .because(format!("the video ends at {}", format_position(duration_ms))));
    }
    last.end_ms = last.end_ms.min(duration_ms);
    Ok(())
}

/// A file name or three characters of an id may name a video by accident, so they purge only what
/// is in the trash.
fn check_named_for_purge(view: &View<'_>, caller: &Caller, name: &str) -> Result<(), Failure> {
    // A name that finds nothing is refused later, unless the call is a repeated one.
    let Ok(video) = find_video(view, caller, name) else { return Ok(()) };

    let title = video.naming().title;
    if video.trashed.is_none() && title != name && view.videos_with_id_or_title(name)?.is_empty() {
        return Err(Failure::new(
            ErrorCode::NotFound,
            format!("no video has the id or title `{name}`"),
        )
        .because(format!("you may mean {title}, which is not in the trash"))
        .hint(format!("vsctl purge {}", video.id)));
    }
    Ok(())
}
