//! The passwords with which phones add videos over WebDAV.

use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    text::fold,
};
use vs_library::{file_names::portable_name, folder::FolderPath};
use vs_wire::v1;
use vsd_base::{boxed, call::Call, system::wall_ms, web_address::LinkBase};
use vsd_core_state::{
    access::{audience::Audiences, caller::Caller},
    meta::{
        AccessCommand, LibraryCommand, View,
        table::{
            AccountRecord, AccountRole, Grant, Principals, Reason, Rejection, TokenRecord,
            sent::{FileReport, PHONE_NAME_CHARS_MAX},
        },
    },
};
use vsd_library::{
    inbox::{names::phone_sender, removed::removed_paths},
    seen_by::{names_of, new_clip_seen_by},
    videos::folder_viewers::rule_owner,
};

use crate::{
    change::change,
    credential::phone_token_hash,
    service::AccessService,
    tokens::{account_of_api_token, may_manage},
};

/// A password is typed on a phone, so it has only small letters that look unlike each other. Twenty have 90 bits.
const LETTERS: &[u8] = b"abcdefghjkmnpqrstuvwxyz";
const GROUPS: usize = 4;
const GROUP_LETTERS: usize = 5;
/// A phone is described with at most so many of its removed files.
const REMOVED_PATHS_MAX: usize = 100;
/// The folder that has the private folders of phones, as `Phones/ACCOUNT/NAME`.
const PRIVATE_FOLDERS: &str = "Phones";

/// Where a phone will send, and what.
struct PhonePlan {
    folder: FolderPath,
    /// Whether the folder has to be made private.
    is_new_private_folder: bool,
    refuses_audio: bool,
}

impl AccessService {
    /// Makes a password, and revokes the earlier one of a phone with this name.
    #[boxed]
    pub async fn add_phone(
        &self,
        call: &Call,
        request: v1::AddPhoneRequest,
    ) -> Result<v1::NewPhone, Failure> {
        let state = self.meta.read().await?;
        let view = state.view();
        view.security()?.ok_or(Rejection::from(Reason::NotSecured))?;
        let account = account_of_api_token(&view, &call.caller, &request.account)?;
        let name = request.name.trim();
        check_new_phone(&account, name)?;
        let mut earlier = open_phones(&view)?;
        earlier
            .retain(|phone| phone.account == Some(account.id) && fold(&phone.label) == fold(name));

        let PhonePlan { folder, is_new_private_folder, refuses_audio } =
            self.plan_phone(call, &request, &account, earlier.first()).await?;
        let mut audiences = Audiences::new(&view, wall_ms())?;
        if is_new_private_folder {
            // This comes first, so that no password exists for a folder that is still open. It is the
            // rule that the account would set itself, so that choosing other viewers replaces it.
            let owner = rule_owner(&view, &Caller::looking_as(account.clone()), &folder)?;
            let viewers = Some(Principals::from([account.id.into()]));
            audiences.rules.set(&folder, owner, viewers.clone(), wall_ms());
            let command =
                LibraryCommand::FolderViewersSet { folder: folder.clone(), owner, viewers };
            self.meta.change(&call.repeatable(), command, request.dry_run).await?;
        }

        let LinkBase { url, caveat } = self.link_base(call);
        let mut warnings = Vec::from_iter(caveat.map(|caveat| caveat.to_string()));
        let password = new_password();
        let token = TokenRecord::new(
            phone_token_hash(&password),
            Grant::Phone { folder, refuses_audio },
            Some(account.id),
            name,
        );
        let mut commands = vec![AccessCommand::TokenAdd(token.clone())];
        for replaced in earlier {
            commands.push(AccessCommand::TokenRevoke { hash: replaced.hash });
            warnings.push(format!("this replaces the previous password for {name}"));
        }

        for command in commands {
            let subject = format!("phone {} {}", token.hash.short(), account.name);
            change(&self.meta, &call.repeatable(), command, subject, request.dry_run).await?;
        }
        Ok(v1::NewPhone {
            phone: describe(&view, &audiences, &token)?,
            url: format!("{url}/dav/"),
            password: if request.dry_run { String::new() } else { password },
            warnings,
        })
    }

    /// `earlier` is the token of the phone with this name, if there is one.
    async fn plan_phone(
        &self,
        call: &Call,
        request: &v1::AddPhoneRequest,
        account: &AccountRecord,
        earlier: Option<&TokenRecord>,
    ) -> Result<PhonePlan, Failure> {
        let (known_folder, refuses_audio) = match earlier.map(|token| &token.grant) {
            Some(Grant::Phone { folder, refuses_audio }) => (Some(folder.clone()), *refuses_audio),
            _ => (None, true),
        };

        if !request.default_folder {
            let folder = self.library.target_folder(&call.caller, &request.folder).await?;
            return Ok(PhonePlan { folder, is_new_private_folder: false, refuses_audio });
        }
        if let Some(folder) = known_folder
            && !request.always_private
        {
            return Ok(PhonePlan { folder, is_new_private_folder: false, refuses_audio });
        }

        let name = portable_name(request.name.trim());
        let path = format!("{PRIVATE_FOLDERS}/{}/{name}", account.name);
        let folder = self.library.target_folder(&call.caller, &path).await?;
        Ok(PhonePlan { folder, is_new_private_folder: true, refuses_audio })
    }

    #[boxed]
    pub async fn list_phones(&self, caller: &Caller) -> Result<v1::Phones, Failure> {
        let state = self.meta.read().await?;
        let audiences = Audiences::new(&state.view(), wall_ms())?;
        let mut items = Vec::new();
        for token in open_phones(&state.view())?.iter().filter(|token| may_manage(caller, token)) {
            items.extend(describe(&state.view(), &audiences, token)?);
        }
        items.sort_by_cached_key(|phone| (phone.account.clone(), fold(&phone.name)));
        Ok(v1::Phones { items })
    }

    /// Says who would see the clips of a new phone of the caller that has the default folder.
    pub fn private_phone_seen_by(&self, caller: &Caller) -> Result<String, Failure> {
        let accounts = self.meta.local().view().accounts()?;
        Ok(names_of(accounts.iter().filter(|account| {
            Some(account.id) == caller.account() || account.role >= AccountRole::Operator
        })))
    }
}

fn check_new_phone(account: &AccountRecord, name: &str) -> Result<(), Failure> {
    if fold(name).is_empty()
        || name.chars().count() > PHONE_NAME_CHARS_MAX
        || name.contains(char::is_control)
    {
        return Err(Failure::new(
            ErrorCode::Invalid,
            format!("the phone name must be 1 to {PHONE_NAME_CHARS_MAX} printable characters"),
        ));
    }
    if account.role < AccountRole::Uploader {
        let name = &account.name;
        return Err(Failure::new(ErrorCode::Denied, format!("{name} is not allowed to upload"))
            .hint(format!("vsctl user set {name} --role uploader")));
    }
    Ok(())
}

pub(crate) fn new_password() -> String {
    let groups: [String; GROUPS] = std::array::from_fn(|_| {
        (0..GROUP_LETTERS)
            .map(|_| char::from(LETTERS[rand::random_range(..LETTERS.len())]))
            .collect()
    });

    // `rclone config create` takes 22 or more characters of base64, which include `-`, for an obscured password.
    groups.join(".")
}

fn open_phones(view: &View<'_>) -> Result<Vec<TokenRecord>, Failure> {
    let mut tokens = view.tokens()?;
    tokens.retain(|token| matches!(token.grant, Grant::Phone { .. }) && token.revoked_ms.is_none());
    Ok(tokens)
}

fn describe(
    view: &View<'_>,
    audiences: &Audiences,
    token: &TokenRecord,
) -> Result<Option<v1::Phone>, Failure> {
    let account = token.account.map(|id| view.account(id)).transpose()?.flatten();
    let (Some(account), Grant::Phone { folder, .. }) = (account, &token.grant) else {
        return Ok(None);
    };
    let sender = phone_sender(&account, &token.label);
    let removed = block_in_place(|| removed_paths(view, &sender, account.id))?;
    let totals = view.sender_totals(&sender)?;

    Ok(Some(v1::Phone {
        id: token.hash.short(),
        name: token.label.clone(),
        folder: folder.as_str().to_owned(),
        last_sent_at_ms: totals.last_sent_ms.unwrap_or(0),
        last_refusal: totals.last_refusal.map(report_to_wire),
        last_notice: totals.last_notice.map(report_to_wire),
        seen_by: new_clip_seen_by(audiences, account.id, folder),
        removed_count: removed.len() as u64,
        removed_paths: removed.iter().take(REMOVED_PATHS_MAX).map(ToString::to_string).collect(),
        account: account.name,
    }))
}

fn report_to_wire(FileReport { at_ms, path, what }: FileReport) -> v1::PhoneReport {
    v1::PhoneReport { at_ms, path, what }
}
