//! Keeps a form from undoing what somebody else has changed since its page was shown.
//!
//! A page sends along a hash of each setting as it has shown it. That tells which settings were changed in the form, and
//! which in the library. A form that is out of date is not applied, but is shown again with the changes of both sides.

use maud::{Html, html};
use serde::{Serialize, de::DeserializeOwned};
use serde_json::Value;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
};

/// One thing that a form changes: what messages call it, and the fields that make it up.
pub(crate) type Setting = (&'static str, &'static [&'static str]);

/// A form that edits something which others may change too. `current` is always the form as its page would show it now.
pub(crate) trait EditForm: Clone + Serialize + DeserializeOwned {
    const SETTINGS: &[Setting];

    /// The [`Self::hashes`] of the form that its page has shown. Scripts may leave it empty.
    fn shown(&self) -> &str;

    fn hashes(&self) -> String {
        let fields = fields_of(self);
        Vec::from_iter(Self::SETTINGS.iter().map(|setting| hash_of(&fields, setting))).join(".")
    }

    /// The hidden field that brings [`Self::shown`] back.
    fn shown_field(&self) -> Html {
        html! { input type="hidden" name="shown" value=(self.shown()); }
    }

    /// Fails if a setting has changed in the library since the page was shown, unless to what the form says.
    fn check_is_current(&self, current: &Self) -> Result<(), Failure> {
        let (typed, current) = (fields_of(self), fields_of(current));
        let mut changed = Vec::new();
        let mut replaced = Vec::new();
        for (setting, shown) in settings_as_shown(self) {
            let now = hash_of(&current, setting);
            let own = hash_of(&typed, setting);
            if now != shown && now != own {
                changed.push(setting.0);
                replaced.extend((own != shown).then_some(setting.0));
            }
        }

        let hint = match replaced[..] {
            _ if changed.is_empty() => return Ok(()),
            [] => {
                "the form now shows their changes together with yours, so check it and save again"
                    .to_owned()
            }
            _ => {
                format!("if you save again, {} will be as you have entered", replaced.join(" and "))
            }
        };
        let what = format!(
            "nothing was saved: someone else changed {} while you were editing",
            changed.join(" and ")
        );
        Err(Failure::new(ErrorCode::Conflict, what).hint(hint))
    }

    /// The form to show after an error: what was changed in it stays, and everything else is as it is now.
    fn rebased_on(&self, current: &Self) -> Self {
        let (typed, now) = (fields_of(self), fields_of(current));
        let mut merged = typed.clone();
        for (setting, shown) in settings_as_shown(self) {
            if hash_of(&typed, setting) == shown {
                for name in setting.1 {
                    merged[name] = now[name].clone();
                }
            }
        }

        merged["shown"] = current.hashes().into();
        serde_json::from_value(merged).unwrap_or_else(|_| self.clone())
    }
}

fn settings_as_shown<Form: EditForm>(
    form: &Form,
) -> impl Iterator<Item = (&'static Setting, &str)> {
    Form::SETTINGS.iter().zip(form.shown().split_terminator('.'))
}

fn fields_of(form: &impl Serialize) -> Value {
    serde_json::to_value(form).unwrap_or_default()
}

fn hash_of(fields: &Value, (_, names): &Setting) -> String {
    let values = Vec::from_iter(names.iter().map(|name| as_text(&fields[name])));
    Hash::of(values.join("\0").as_bytes()).short()
}

/// A value without what a browser changes by itself: its line ends, and the order of ticked boxes.
fn as_text(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) => text.trim().replace("\r\n", "\n"),
        Value::Array(ticked) => {
            let mut texts = Vec::from_iter(ticked.iter().map(as_text));
            texts.sort();
            texts.join("\n")
        }
        other => other.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use serde::Deserialize;

    use super::*;

    #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
    struct Form {
        title: String,
        viewer: Vec<String>,
        shown: String,
    }

    impl EditForm for Form {
        const SETTINGS: &[Setting] = &[("the title", &["title"]), ("the viewers", &["viewer"])];

        fn shown(&self) -> &str {
            &self.shown
        }
    }

    /// A form whose page has shown the title `Old` and the viewers ana and ben.
    fn form(title: &str, viewers: &[&str]) -> Form {
        let old = Form {
            title: "Old".to_owned(),
            viewer: vec!["ana".to_owned(), "ben".to_owned()],
            shown: String::new(),
        };
        Form {
            title: title.to_owned(),
            viewer: viewers.iter().map(|name| (*name).to_owned()).collect(),
            shown: old.hashes(),
        }
    }

    #[test]
    fn an_old_form_is_refused_and_then_has_the_changes_of_both_sides() {
        let typed = form("New", &["ben", "ana"]);
        let current = form("Old", &["ana"]);

        let conflict = typed.check_is_current(&current).expect_err("out of date");
        assert_eq!(
            conflict.what,
            "nothing was saved: someone else changed the viewers while you were editing"
        );

        let again = typed.rebased_on(&current);
        assert_eq!((again.title.as_str(), &again.viewer), ("New", &current.viewer));
        assert!(again.check_is_current(&current).is_ok());
    }

    #[test]
    fn a_setting_that_both_have_changed_keeps_what_was_typed_and_says_so() {
        let typed = form("Mine", &["ana", "ben"]);
        let current = form("Theirs", &["ana", "ben"]);

        let hint = typed.check_is_current(&current).expect_err("out of date").hint;
        assert_eq!(
            hint.as_deref(),
            Some("if you save again, the title will be as you have entered")
        );
        assert_eq!(typed.rebased_on(&current).title, "Mine");
    }

    #[test]
    fn a_form_that_is_sent_twice_is_no_conflict() {
        let typed = form("New", &["ana"]);
        assert!(typed.check_is_current(&typed).is_ok());
    }
}
