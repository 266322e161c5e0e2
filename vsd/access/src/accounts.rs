//! Manages accounts, and who owns a video.

use std::collections::BTreeSet;

use vs_core::{
    error::{ErrorCode, Failure},
    id::AccountId,
    text::counted,
};
use vs_library::{age::AGE_MAX, folder::FolderPath};
use vs_wire::v1;
use vsd_base::{
    boxed,
    call::{Call, CommandOrigin},
    metrics::Metrics,
    rpc::{find_account, previous_response},
    system::wall_ms,
};
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        AccessCommand, AccountChanges, NewAgeLimit, NewLimit, View,
        table::{
            AccountRecord, AccountRole, Directory, GroupRecord, Reason, Rejection, Subject,
            VideoRecord, accounts::LIMIT_FOLDERS_MAX,
        },
    },
};
use vsd_library::{
    ages::{AgeCause, update_ages},
    videos::find::{asset_of, find_own_video},
};
use vsd_meta::Meta;

use crate::{
    change::change,
    names::{display_name, name_of_new},
    passwords::hash_of_new_password,
    service::AccessService,
    tokens::{link_plays, open_links_of, token_in_use},
};

fn to_wire(account: &AccountRecord, groups: &[GroupRecord]) -> v1::Account {
    let own_groups = groups.iter().filter(|group| account.groups.contains(&group.id));
    let mut groups: Vec<_> = own_groups.map(|group| group.name.clone()).collect();
    groups.sort();
    let paths = |only: &BTreeSet<FolderPath>| only.iter().map(FolderPath::to_string).collect();

    v1::Account {
        name: account.name.clone(),
        role: account.role.to_string(),
        has_password: account.password_hash.is_some(),
        quota_bytes: account.quota_bytes,
        used_bytes: account.used_bytes(),
        created_at_ms: account.created_ms,
        open_links: Vec::new(),
        issuer: account.external_id.as_ref().map(|id| id.issuer.clone()).unwrap_or_default(),
        display_name: account.display_name.clone().unwrap_or_default(),
        only: account.only.as_ref().map(|only| v1::Folders { paths: paths(only) }),
        age_limit: account.age_limit.map(Into::into),
        unrated_in: account
            .unrated_in
            .as_ref()
            .map(|folders| v1::Folders { paths: paths(folders) }),
        groups,
        warnings: Vec::new(),
    }
}

/// Adds how many accounts and groups there are. It adds nothing if they cannot be read.
pub fn metrics(view: &View<'_>, to: &mut Metrics) {
    let (Ok(accounts), Ok(groups)) = (view.accounts(), view.groups()) else { return };

    let with_role = |role| accounts.iter().filter(|account| account.role == role).count() as u64;
    let by_role = AccountRole::ALL.iter().map(|role| (role, with_role(*role)));
    to.by("role", "cluster_accounts", "Accounts in the library.", by_role);

    let limited = accounts.iter().filter(|account| account.is_limited()).count() as u64;
    to.total("cluster_limited_accounts", "Accounts restricted by folder or age.", limited);
    to.total("cluster_groups", "Account groups.", groups.len() as u64);
}

/// What is done with an account.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AccountAction {
    Add,
    Set,
    Remove,
}

impl AccessService {
    /// Adds, changes or removes an account, and returns it as it is afterwards.
    #[boxed]
    pub async fn change_account(
        &self,
        call: &Call,
        action: AccountAction,
        request: v1::AccountRequest,
    ) -> Result<v1::Account, Failure> {
        let subject = audit_subject(&request);
        let mut changes = self.changes_of(call, &request).await?;
        let sets_password = changes.password_hash.is_some();
        let sets_limit = changes.limit.is_some();
        let sets_age_limit = request.age_limit.is_some() || request.unrated_in.is_some();
        let makes_editor = changes.role == Some(AccountRole::Editor);

        let mut state = self.meta.read().await?;
        let mut name = request.name;
        if let Some(previous) = previous_response(&state.view(), call)? {
            previous.into_result()?;
        } else {
            let command = if action == AccountAction::Add {
                name = name_of_new(&state.view(), &name, &mut changes)?;
                complete_age_limit(None, &mut changes)?;
                let account = AccountId::from_random(rand::random());
                AccessCommand::AccountAdd { account, name: name.clone(), changes }
            } else {
                let before = find_account(&state.view(), &name)?;
                complete_age_limit(Some(&before), &mut changes)?;
                let account = before.id;
                name = before.name;
                if action == AccountAction::Remove {
                    AccessCommand::AccountRemove { account }
                } else {
                    AccessCommand::AccountSet {
                        account,
                        changes,
                        by_token: token_in_use(&call.caller),
                    }
                }
            };
            state = change(&self.meta, call, command, subject, request.dry_run).await?;
        }

        let Some(account) = state.view().account_called(&name)? else {
            return Ok(v1::Account { name, ..Default::default() });
        };
        let mut answer = to_wire(&account, &state.view().groups()?);
        // Whoever knew the old password may have made links, so the response lists the open ones.
        if sets_password {
            answer.open_links = open_links_of(&state.view(), account.id)?;
        }
        if makes_editor {
            answer.warnings.extend(warning_of_folder_links(&state.view(), &account)?);
        }
        if sets_age_limit && !request.dry_run {
            update_ages(&self.meta, AgeCause::Anything).await?;
            answer.warnings.extend(self.warnings_of_age_limit(call, &account).await?);
        }
        if sets_limit && !request.dry_run {
            answer.warnings.extend(self.warnings_of_limit(account).await?);
        }
        Ok(answer)
    }

    /// Gives the caller's account a new password, if the caller knows the current one.
    #[boxed]
    pub async fn change_own_password(
        &self,
        call: &Call,
        request: v1::ChangePasswordRequest,
    ) -> Result<v1::Account, Failure> {
        let Some(holder) = call.caller.holder() else {
            return Err(Failure::new(ErrorCode::Unauthenticated, "not logged in"));
        };
        call.caller.check_is_no_screen()?;
        let name = holder.account.name.clone();
        self.logins.passwords.verify(&self.meta, call, &name, request.current).await?;

        let change =
            v1::AccountRequest { name, password: Some(request.password), ..Default::default() };
        let call = call.with_origin(CommandOrigin::Anonymous);
        self.change_account(&call, AccountAction::Set, change).await
    }

    async fn changes_of(
        &self,
        call: &Call,
        request: &v1::AccountRequest,
    ) -> Result<AccountChanges, Failure> {
        let password_hash = match &request.password {
            Some(password) => Some(hash_of_new_password(call, password.clone()).await?),
            None => None,
        };

        let limit = match (&request.only, request.everything) {
            (Some(_), true) => {
                let what = "cannot both limit an account to folders and allow everything";
                return Err(Failure::new(ErrorCode::Invalid, what));
            }
            (Some(only), false) => {
                Some(NewLimit::Only(self.folders_meant(call, &only.paths).await?))
            }
            (None, true) => Some(NewLimit::Everything),
            (None, false) => None,
        };

        let unrated_in = match &request.unrated_in {
            Some(folders) => Some(self.folders_meant(call, &folders.paths).await?),
            None => None,
        };

        Ok(AccountChanges {
            role: request.role.as_ref().map(|role| role.parse()).transpose()?,
            password_hash,
            quota_bytes: request.quota_bytes,
            display_name: request.display_name.as_deref().map(display_name),
            limit,
            age_limit: age_limit_of(request)?,
            unrated_in,
        })
    }

    /// The folders as the library spells them.
    async fn folders_meant(
        &self,
        call: &Call,
        typed: &[String],
    ) -> Result<BTreeSet<FolderPath>, Failure> {
        if typed.len() > LIMIT_FOLDERS_MAX {
            let too_many =
                Reason::TooMany { what: Subject::LimitFolders, limit: LIMIT_FOLDERS_MAX };
            return Err(Rejection::from(too_many).into());
        }

        let mut folders = BTreeSet::new();
        for path in typed {
            folders.insert(self.library.target_folder(&call.caller, path).await?);
        }
        Ok(folders)
    }

    /// Returns a warning for each folder for unrated videos that is empty, or for an age limit that
    /// cannot hide unrated clips yet.
    async fn warnings_of_age_limit(
        &self,
        call: &Call,
        account: &AccountRecord,
    ) -> Result<Vec<String>, Failure> {
        let Some(folders) = &account.unrated_in else {
            return Ok(vec![format!(
                "{} sees all unrated clips until this limit is saved again",
                account.name
            )]);
        };

        let mut warnings = Vec::new();
        for folder in folders {
            if self.library.find_folder(&call.caller, folder).await?.is_none() {
                warnings.push(format!("the folder {folder} has no videos yet; check the spelling"));
            }
        }
        Ok(warnings)
    }

    /// A warning for each folder of its limit in which an account sees nothing.
    async fn warnings_of_limit(&self, account: AccountRecord) -> Result<Vec<String>, Failure> {
        let name = account.name.clone();
        let folders = account.only.clone().unwrap_or_default();
        let caller = Caller::looking_as(AccountRecord { age_limit: None, ..account });

        let mut warnings = Vec::new();
        for folder in folders {
            if self.library.find_folder(&caller, &folder).await?.is_none() {
                warnings.push(format!(
                    "{name} cannot see any videos in {folder}: it is empty, misspelled or private"
                ));
            }
        }
        Ok(warnings)
    }
}

/// The link of an uploader to a folder plays only its own videos, and that of an editor all it sees.
fn warning_of_folder_links(
    view: &View<'_>,
    editor: &AccountRecord,
) -> Result<Option<String>, Failure> {
    let links = open_links_of(view, editor.id)?;
    let to_folders = links.iter().filter(|link| !link.folder.is_empty()).count();
    Ok((to_folders > 0).then(|| {
        format!(
            "{} has {}; an editor's links to folders also play the videos of other accounts",
            editor.name,
            counted(to_folders, "folder link")
        )
    }))
}

fn age_limit_of(request: &v1::AccountRequest) -> Result<Option<NewAgeLimit>, Failure> {
    let what = match (request.age_limit.map(u8::try_from), request.any_age) {
        (None, any_age) => return Ok(any_age.then_some(NewAgeLimit::Lifted)),
        (Some(Ok(age @ ..=AGE_MAX)), false) => return Ok(Some(NewAgeLimit::UpTo(age))),
        (Some(_), false) => format!("the age limit must be between 0 and {AGE_MAX}"),
        (Some(_), true) => "cannot both set and remove the age limit".to_owned(),
    };
    Err(Failure::new(ErrorCode::Invalid, what))
}

/// Gives an age limit that is being saved its folders for unrated videos: those that the changes
/// name, or else those that the account has, or else none.
fn complete_age_limit(
    before: Option<&AccountRecord>,
    changes: &mut AccountChanges,
) -> Result<(), Failure> {
    let has_limit = match changes.age_limit {
        Some(new) => new != NewAgeLimit::Lifted,
        None => before.is_some_and(|account| account.age_limit.is_some()),
    };

    if changes.unrated_in.is_some() {
        if !has_limit {
            let what = "folders for unrated videos require an age limit";
            return Err(Failure::new(ErrorCode::Invalid, what).hint("also set an age limit"));
        }
    } else if has_limit && changes.age_limit.is_some() {
        changes.unrated_in =
            Some(before.and_then(|account| account.unrated_in.clone()).unwrap_or_default());
    }
    Ok(())
}

/// The audit log names what changes, but never the password itself.
fn audit_subject(request: &v1::AccountRequest) -> String {
    let details = [
        request.role.clone(),
        request.password.as_ref().map(|_| "password".to_owned()),
        request.quota_bytes.map(|bytes| format!("quota {bytes}")),
        request.only.as_ref().map(|only| format!("only {}", only.paths.join(","))),
        request.everything.then(|| "everything".to_owned()),
        request.age_limit.map(|age| format!("age {age}")),
        request
            .unrated_in
            .as_ref()
            .map(|folders| format!("unrated in {}", folders.paths.join(","))),
        request.any_age.then(|| "any age".to_owned()),
        request.display_name.as_ref().map(|_| "display name".to_owned()),
    ];
    let details = details.into_iter().flatten();
    details.fold(request.name.clone(), |text, detail| format!("{text}, {detail}"))
}

/// Gives a video to another account.
#[boxed]
pub(crate) async fn set_owner(
    meta: &Meta,
    call: &Call,
    request: v1::SetOwnerRequest,
) -> Result<v1::SetOwnerResponse, Failure> {
    let state = meta.read().await?;
    let video = find_own_video(&state.view(), &call.caller, &request.video)?;
    let owner = find_account(&state.view(), &request.owner)?;

    let warnings = warnings_of_new_owner(&state.view(), &video, &owner)?;

    let command = AccessCommand::OwnerSet { video: video.id, owner: owner.id };
    change(meta, call, command, format!("{} {}", video.id, owner.name), request.dry_run).await?;
    Ok(v1::SetOwnerResponse { title: video.naming().title, warnings })
}

/// What else changes when `video` is given to `owner`.
fn warnings_of_new_owner(
    view: &View<'_>,
    video: &VideoRecord,
    owner: &AccountRecord,
) -> Result<Vec<String>, Failure> {
    let mut warnings = Vec::new();
    if video.access.owner == Some(owner.id) {
        return Ok(warnings);
    }

    let mut given = video.clone();
    given.access.owner = Some(owner.id);
    let mut stopped = Vec::new();
    for link in view.tokens()?.iter().filter(|token| token.is_open_link(wall_ms())) {
        if link_plays(view, link, video)? && !link_plays(view, link, &given)? {
            stopped.push(link.hash.short());
        }
    }
    if !stopped.is_empty() {
        let ids = stopped.join(", ");
        warnings.push(format!("the previous owner's links will stop working: {ids}"));
    }

    let rules = view.folder_rules()?;
    let folder = video.folder();
    let directory = Directory::default();
    let viewers_of = |video: &VideoRecord| rules.viewers(view, &directory, &folder, &video.access);
    if viewers_of(video)? != viewers_of(&given)? {
        warnings.push(format!(
            "other accounts will see it, because the two owners set different viewers for {folder}"
        ));
    }

    let used_bytes = owner.used_bytes().saturating_add(asset_of(view, video)?.bytes);
    if owner.quota_bytes.is_some_and(|quota| used_bytes > quota) {
        warnings.push(format!("{} will be over quota and unable to upload", owner.name));
    }
    Ok(warnings)
}

impl AccessService {
    /// All accounts, by name.
    #[boxed]
    pub async fn list_accounts(&self) -> Result<Vec<v1::Account>, Failure> {
        let state = self.meta.read().await?;
        let groups = state.view().groups()?;

        let mut accounts = state.view().accounts()?;
        accounts.sort_by(|a, b| a.name.cmp(&b.name));
        Ok(accounts.iter().map(|account| to_wire(account, &groups)).collect())
    }
}
