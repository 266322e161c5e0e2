//! Matches the path of a request with a route, in all the ways in which apps write it.

use vsd_base::opaque_debug;

use super::ids::ItemId;

/// The most segments of an unknown path that are logged, and the longest of them.
const LOGGED_SEGMENTS_MAX: usize = 8;
const LOGGED_SEGMENT_BYTES_MAX: usize = 30;

/// What follows `/Users/ID` in the old spelling of a route, and the present name for that.
const OLD_SPELLINGS: [(&str, &str); 5] = [
    ("/Views", "UserViews"),
    ("/PlayedItems/{item}", "UserPlayedItems"),
    ("/FavoriteItems/{item}", "UserFavoriteItems"),
    ("/Items/Resume", "UserItems"),
    ("/Items/{item}/UserData", "UserItems"),
];

/// The segments of a path, in its present spelling.
pub(crate) struct Path<'a>(Vec<&'a str>);

/// What a path has in the places of a pattern such as `/Items/{item}/Images/{type}`.
#[derive(Default)]
pub(crate) struct Variables(Vec<(&'static str, String)>);

opaque_debug!(Variables);

impl<'a> Path<'a> {
    /// Drops needless slashes, a leading `/emby`, and the user of an old spelling, who is always
    /// the caller.
    pub(crate) fn parse(path: &'a str) -> Self {
        let mut segments: Vec<_> = path.split('/').filter(|segment| !segment.is_empty()).collect();
        if segments.first().is_some_and(|first| first.eq_ignore_ascii_case("emby")) {
            segments.remove(0);
        }

        let is_below_user = matches!(segments[..], [users, id, _, ..] if users.eq_ignore_ascii_case("Users") && is_id(id));
        if !is_below_user {
            return Self(segments);
        }
        let mut path = Self(segments.split_off(2));
        if let Some((_, present)) =
            OLD_SPELLINGS.iter().find(|(old, _)| path.matches(old).is_some())
        {
            path.0[0] = present;
        }
        path
    }

    /// A variable stands for the rest of its segment, as in `stream.{format}`. `{item}` takes only an id.
    pub(crate) fn matches(&self, pattern: &'static str) -> Option<Variables> {
        let mut variables = Vec::new();
        let mut segments = self.0.iter();
        for wanted in pattern.split('/').filter(|wanted| !wanted.is_empty()) {
            let (fixed, variable) =
                wanted.trim_end_matches('}').split_once('{').unwrap_or((wanted, ""));
            let (start, rest) = segments.next()?.split_at_checked(fixed.len())?;

            let fits = match variable {
                "" => rest.is_empty(),
                "item" => is_id(rest),
                _ => !rest.is_empty(),
            };
            if !fits || !start.eq_ignore_ascii_case(fixed) {
                return None;
            }
            if !variable.is_empty() {
                variables.push((variable, rest.to_owned()));
            }
        }
        segments.next().is_none().then_some(Variables(variables))
    }

    /// The path in lower case, with `*` for all but short words. That leaves no id, key or token.
    pub(crate) fn redacted(&self) -> String {
        let is_word = |segment: &str| {
            segment.len() <= LOGGED_SEGMENT_BYTES_MAX
                && segment.starts_with(|first: char| first.is_ascii_alphabetic())
                && segment.chars().all(|it| it.is_ascii_alphanumeric() || it == '.')
        };
        let shown =
            self.0.iter().take(LOGGED_SEGMENTS_MAX).map(|it| if is_word(it) { *it } else { "*" });
        format!("/{}", Vec::from_iter(shown).join("/").to_ascii_lowercase())
    }
}

impl Variables {
    pub(crate) fn get(&self, wanted: &str) -> Option<&str> {
        self.0.iter().find(|(name, _)| *name == wanted).map(|(_, value)| value.as_str())
    }

    pub(crate) fn item(&self) -> Option<ItemId> {
        self.get("item")?.parse().ok()
    }
}

fn is_id(segment: &str) -> bool {
    segment.parse::<ItemId>().is_ok()
}

/// Returns the user whom the old spelling of a route names.
pub(crate) fn user_in(path: &str) -> Option<ItemId> {
    path.split('/')
        .filter(|segment| !segment.is_empty())
        .skip_while(|segment| !segment.eq_ignore_ascii_case("Users"))
        .nth(1)?
        .parse()
        .ok()
}
