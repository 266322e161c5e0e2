//! Makes the name of an account, and its display name, from what people call themselves.

use unicode_normalization::UnicodeNormalization;
use vs_core::{error::Failure, text::fold};
use vsd_core_state::meta::{
    AccountChanges, View,
    table::{
        AccountRecord, Reason, Rejection,
        accounts::{NAME_CHARS_MAX, first_free_name, is_display_name, is_name_char},
    },
};

/// Leaves room for the number that a second person of this name gets.
const WISHED_NAME_CHARS_MAX: usize = NAME_CHARS_MAX - "-1000".len();

/// The name for a new account. One that an account cannot have becomes its display name.
pub(crate) fn name_of_new(
    view: &View<'_>,
    typed: &str,
    changes: &mut AccountChanges,
) -> Result<String, Failure> {
    let name = typed.to_ascii_lowercase();

    // The name would take the place of another account's display name wherever that is typed.
    if let Some(AccountRecord { name, .. }) = view.accounts_called(typed)?.pop() {
        let name = if name.eq_ignore_ascii_case(typed) { name } else { display_name(typed) };
        return Err(Rejection::from(Reason::AccountExists { name }).into());
    }
    if name.chars().all(is_name_char) || !is_personal_name(typed) {
        return Ok(name);
    }

    changes.display_name.get_or_insert_with(|| display_name(typed));

    let accounts = view.accounts()?;
    Ok(first_free_name(&account_name_for(typed), |name| {
        !accounts.iter().any(|other| other.answers_to(name))
    }))
}

/// `jorg.lee` for `Jörg Lee`, and `user` for a name without Latin letters or digits.
pub(crate) fn account_name_for(called: &str) -> String {
    let wished = fold(called).replace(' ', ".");
    let allowed = wished.nfd().filter(|c| is_name_char(*c));

    // A name that begins with a dash would be read as a flag.
    let name: String =
        allowed.skip_while(|c| !c.is_ascii_alphanumeric()).take(WISHED_NAME_CHARS_MAX).collect();
    if name.is_empty() { "user".to_owned() } else { name }
}

/// Whether somebody could be called that. A slip such as `ana,ben` or `group:family` is no name.
fn is_personal_name(typed: &str) -> bool {
    let is_foreign_sign = |c: char| c.is_ascii_punctuation() && !is_name_char(c) && c != '\'';
    typed.contains(char::is_alphabetic) && !typed.contains(is_foreign_sign)
}

/// A typed display name in the form in which it is stored.
pub(crate) fn display_name(typed: &str) -> String {
    typed.trim().nfc().collect()
}

/// As much of a name from the provider as is a valid display name.
pub(crate) fn reported_display_name(reported: &str) -> String {
    let is_allowed = |c: &char| is_display_name(c.encode_utf8(&mut [0; 4]));
    display_name(reported).chars().filter(is_allowed).take(NAME_CHARS_MAX).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_in_any_script_gives_an_account_its_name_and_a_slip_does_not() {
        for (typed, name) in [("Jörg Lee", "jorg.lee"), ("O'Néill", "oneill"), ("美咲", "user")]
        {
            assert!(is_personal_name(typed), "{typed}");
            assert_eq!(account_name_for(typed), name);
        }
        for slip in ["ana,ben", "group:family", "<b>", " ", "../x"] {
            assert!(!is_personal_name(slip), "{slip}");
        }
    }
}
