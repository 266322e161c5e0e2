//! The passwords with which phones add videos over WebDAV.

use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    feature::Feature,
    text::fold,
};
use vs_wire::v1;
use vsd_base::{boxed, call::Call, web_address::LinkBase};
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        AccessCommand, View,
        table::{
            AccountRecord, AccountRole, Grant, Reason, Rejection, TokenRecord,
            sent::PHONE_NAME_CHARS_MAX,
        },
    },
};
use vsd_library::inbox::{names::phone_sender, removed::removed_paths};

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
        view.upgrade()?.require(Feature::Phones)?;
        let account = account_of_api_token(&view, &call.caller, &request.account)?;
        let name = request.name.trim();
        check_new_phone(&account, name)?;
        let folder = self.library.target_folder(&call.caller, &request.folder).await?;

        let LinkBase { url, caveat } = self.link_base(call);
        let mut warnings = Vec::from_iter(caveat.map(|caveat| caveat.to_string()));
        let password = new_password();
        let token = TokenRecord::new(
            phone_token_hash(&password),
            Grant::Phone { folder },
            Some(account.id),
            name,
        );
        let mut commands = vec![AccessCommand::TokenAdd(token.clone())];
        for earlier in open_phones(&view)? {
            if earlier.account == token.account && fold(&earlier.label) == fold(name) {
                commands.push(AccessCommand::TokenRevoke { hash: earlier.hash });
                warnings.push(format!("this replaces the earlier password of {name}"));
            }
        }

        for command in commands {
            let subject = format!("phone {} {}", token.hash.short(), account.name);
            change(&self.meta, &call.repeatable(), command, subject, request.dry_run).await?;
        }
        Ok(v1::NewPhone {
            phone: describe(&view, &token)?,
            url: format!("{url}/dav/"),
            password: if request.dry_run { String::new() } else { password },
            warnings,
        })
    }

    #[boxed]
    pub async fn list_phones(&self, caller: &Caller) -> Result<v1::Phones, Failure> {
        let state = self.meta.read().await?;
        let mut items = Vec::new();
        for token in open_phones(&state.view())?.iter().filter(|token| may_manage(caller, token)) {
            items.extend(describe(&state.view(), token)?);
        }
        items.sort_by_cached_key(|phone| (phone.account.clone(), fold(&phone.name)));
        Ok(v1::Phones { items })
    }
}

fn check_new_phone(account: &AccountRecord, name: &str) -> Result<(), Failure> {
    if fold(name).is_empty()
        || name.chars().count() > PHONE_NAME_CHARS_MAX
        || name.contains(char::is_control)
    {
        return Err(Failure::new(
            ErrorCode::Invalid,
            format!("the name of a phone has 1 to {PHONE_NAME_CHARS_MAX} printable characters"),
        ));
    }
    if account.role < AccountRole::Uploader {
        let name = &account.name;
        return Err(Failure::new(ErrorCode::Denied, format!("{name} may not upload"))
            .hint(format!("vsctl user set {name} --role uploader")));
    }
    Ok(())
}

fn new_password() -> String {
    let groups: [String; GROUPS] = std::array::from_fn(|_| {
        (0..GROUP_LETTERS)
            .map(|_| char::from(LETTERS[rand::random_range(..LETTERS.len())]))
            .collect()
    });
    groups.join("-")
}

fn open_phones(view: &View<'_>) -> Result<Vec<TokenRecord>, Failure> {
    let mut tokens = view.tokens()?;
    tokens.retain(|token| matches!(token.grant, Grant::Phone { .. }) && token.revoked_ms.is_none());
    Ok(tokens)
}

fn describe(view: &View<'_>, token: &TokenRecord) -> Result<Option<v1::Phone>, Failure> {
    let account = token.account.map(|id| view.account(id)).transpose()?.flatten();
    let (Some(account), Grant::Phone { folder }) = (account, &token.grant) else { return Ok(None) };
    let sender = phone_sender(&account, &token.label);
    let removed = block_in_place(|| removed_paths(view, &sender, account.id))?;

    Ok(Some(v1::Phone {
        id: token.hash.short(),
        name: token.label.clone(),
        folder: folder.as_str().to_owned(),
        last_sent_at_ms: view.sender_totals(&sender)?.last_sent_ms.unwrap_or(0),
        removed_count: removed.len() as u64,
        removed_paths: removed.iter().take(REMOVED_PATHS_MAX).map(ToString::to_string).collect(),
        account: account.name,
    }))
}
