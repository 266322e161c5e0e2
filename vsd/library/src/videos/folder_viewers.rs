//! Sets who sees the videos of a folder.

use std::collections::HashMap;

use tokio::task::block_in_place;
use vs_core::{error::Failure, id::AccountId, text::counted};
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsd_base::{boxed, call::Call, rpc::find_viewers, system::wall_ms};
use vsd_core_catalog::videos::Catalog;
use vsd_core_state::{
    access::{
        caller::{Caller, TokenHolder},
        visibility::Visibility,
        widening::Widening,
    },
    meta::{
        LibraryCommand, View,
        table::{AccountRecord, FolderRules, Placed, Principals},
    },
};

use super::{
    describe::viewer_names, folders::check_hidden_stay_closed, service::Library,
    shortfall::shortfall_of_folder,
};

/// The rule that a caller sets for a folder.
struct NewRule {
    folder: FolderPath,
    /// The account whose videos the rule applies to, or `None` for all videos.
    owner: Option<AccountId>,
    viewers: Option<Principals>,
}

impl Library {
    /// Limits a folder to some accounts and groups, or lifts that limit.
    #[boxed]
    pub async fn set_folder_viewers(
        &self,
        call: &Call,
        request: v1::SetFolderViewersRequest,
    ) -> Result<v1::SetFolderViewersResponse, Failure> {
        let caller = &call.caller;
        let state = self.meta.read().await?;
        let folder = self.target_folder(caller, &request.folder).await?;
        let names = request.viewers.map(|viewers| viewers.names);
        let rule = NewRule {
            owner: rule_owner(&state.view(), caller, &folder)?,
            viewers: names.as_ref().map(|names| find_viewers(&state.view(), names)).transpose()?,
            folder,
        };

        // The effect is worked out first, since an editor can shut itself out with the change.
        let (state, catalog) = self.meta.catalog().await?;
        let effect = block_in_place(|| effect_of(&state.view(), &catalog, caller, &rule))?;
        drop(catalog);

        let NewRule { folder, owner, viewers } = rule;
        if !request.dry_run {
            call.audit(match names {
                Some(names) => format!("{folder} private {}", names.join(",")),
                None => format!("{folder} everyone"),
            });
        }
        let command = LibraryCommand::FolderViewersSet { folder, owner, viewers };
        self.meta.change(call, command, request.dry_run).await?;
        Ok(effect)
    }

    /// Whether renaming a folder or setting its viewers would concern any video, if the caller did it.
    #[boxed]
    pub async fn may_change_folder(
        &self,
        caller: &Caller,
        folder: &FolderPath,
    ) -> Result<bool, Failure> {
        let (state, catalog) = self.meta.catalog().await?;
        let Some(owner) = rule_owner(&state.view(), caller, folder)? else { return Ok(true) };

        let mut videos = catalog.videos().map(|video| video.placed());
        Ok(videos.any(|video| video.access.owner == Some(owner) && folder.contains(video.folder)))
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

        let owner = rule_owner(&state.view(), caller, &folder)?;
        let rules = state.view().folder_rules()?.rules;
        let own = rules.iter().find(|rule| rule.folder == folder && rule.owner == owner);
        own.map(|rule| viewer_names(&state.view(), &rule.viewers)).transpose()
    }
}

/// The account whose videos alone the caller's rule for this folder covers. `None` if it covers all.
pub fn rule_owner(
    view: &View<'_>,
    caller: &Caller,
    folder: &FolderPath,
) -> Result<Option<AccountId>, Failure> {
    let governs = Visibility::new(view, caller)?.governs(folder);
    Ok(if governs { None } else { caller.account() })
}

/// How many videos a new rule covers, and where it falls short of what is meant. It fails if the
/// caller may not set the rule.
fn effect_of(
    view: &View<'_>,
    catalog: &Catalog,
    caller: &Caller,
    NewRule { folder, owner, viewers }: &NewRule,
) -> Result<v1::SetFolderViewersResponse, Failure> {
    let visibility = Visibility::new(view, caller)?;
    let (seen, hidden): (Vec<_>, Vec<_>) = catalog
        .videos()
        .map(|video| video.placed())
        .filter(|video| folder.contains(video.folder))
        .partition(|video| visibility.sees_placed(*video));

    let mut rules = view.folder_rules()?;
    rules.set(folder, *owner, viewers.clone(), 0);
    let mut of_hidden = Widening::of_rules(view, rules.clone(), wall_ms())?;
    for video in hidden {
        of_hidden.compare(video, video);
    }
    check_hidden_stay_closed(of_hidden)?;

    let (covered, of_others): (Vec<_>, Vec<_>) = seen
        .into_iter()
        .filter(|video| !video.is_trashed)
        .partition(|video| owner.is_none() || video.access.owner == *owner);

    let mut warnings = Vec::new();
    if !of_others.is_empty() {
        let videos = counted(of_others.len(), "video");
        warnings.push(format!("this does not apply to {videos} owned by other accounts"));
    } else if covered.is_empty() {
        warnings.push("the folder has no videos yet; check the spelling".to_owned());
    }

    let narrower = count_narrower(view, &covered, &rules, viewers.as_ref())?;
    if narrower > 0 {
        warnings.push(format!(
            "fewer accounts can see {}, because restrictions on videos and other folders still apply",
            counted(narrower, "video")
        ));
    }

    if viewers.is_some() {
        warnings.extend(warning_of_links(view, &covered, &rules)?);
    }

    Ok(v1::SetFolderViewersResponse {
        videos: covered.len() as u64,
        warnings,
        shortfall: shortfall_of_folder(view, folder, *owner, caller.account(), viewers.as_ref())?,
    })
}

/// How many of these videos have other viewers that keep out some of those who are `meant`.
fn count_narrower(
    view: &View<'_>,
    videos: &[Placed<'_>],
    rules: &FolderRules,
    meant: Option<&Principals>,
) -> Result<usize, Failure> {
    let accounts = view.accounts()?;
    let is_meant =
        |account: &&AccountRecord| meant.is_some_and(|meant| account.named_in(meant).is_some());
    let meant_accounts: Vec<_> = accounts.iter().filter(is_meant).collect();
    let keeps_somebody_out = |other: &Principals| match meant {
        Some(meant) => {
            !meant.is_subset(other) && meant_accounts.iter().any(|it| it.named_in(other).is_none())
        }
        None => true,
    };

    // Many videos have the same viewers, and a set of them can stand for a thousand accounts.
    let mut known = HashMap::new();
    let mut narrower = 0;
    for video in videos {
        let of_folders = rules.covering(video.folder, video.access.owner).map(|rule| &rule.viewers);
        let mut others = video.access.viewers.iter().chain(of_folders);
        let is_narrower =
            others.any(|other| *known.entry(other).or_insert_with(|| keeps_somebody_out(other)));
        narrower += usize::from(is_narrower);
    }
    Ok(narrower)
}

/// Says how many links to other folders, playlists and channels lose videos under the new rules.
fn warning_of_links(
    view: &View<'_>,
    covered: &[Placed<'_>],
    rules: &FolderRules,
) -> Result<Option<String>, Failure> {
    let rules_before = view.folder_rules()?;
    let mut losing = 0_usize;

    for token in view.tokens()?.into_iter().filter(|token| token.is_open_link(wall_ms())) {
        let Some(account) = token.account.map(|id| view.account(id)).transpose()?.flatten() else {
            continue;
        };

        let link = TokenHolder { token, account };
        let before = Visibility::of_link(view, &link, &rules_before)?;
        let after = Visibility::of_link(view, &link, rules)?;
        losing += usize::from(
            covered.iter().any(|video| before.sees_placed(*video) && !after.sees_placed(*video)),
        );
    }

    Ok((losing > 0).then(|| format!("this removes videos from {}", counted(losing, "shared link"))))
}
