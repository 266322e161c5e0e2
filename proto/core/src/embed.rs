//! A player in the page of another site: the HTML for that page, and the sites that may have it.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::error::{ErrorCode, Failure};

/// The most sites that one link names.
pub const FRAME_SITES_MAX: usize = 20;
/// The longest name in the DNS.
const HOST_CHARS_MAX: usize = 253;

/// An origin whose pages may frame a player, such as `https://school.example` or
/// `https://*.school.example`. It has no character that could end a value of a header.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct FrameSite(String);

impl FrameSite {
    /// Reads an origin. One without a scheme gets `https`.
    ///
    /// # Errors
    /// When it is no origin, or has a path, which browsers would not check.
    pub fn parse(typed: &str) -> Result<Self, Failure> {
        let lower = typed.trim().to_ascii_lowercase();
        let (scheme, rest) = lower.split_once("://").unwrap_or(("https", &lower));
        let site = rest.strip_suffix('/').unwrap_or(rest);
        let (host, port) = site.split_once(':').map_or((site, None), |(a, b)| (a, Some(b)));

        let is_label = |label: &str| {
            !label.is_empty() && label.chars().all(|c| c.is_ascii_alphanumeric() || c == '-')
        };
        let is_host = host.len() <= HOST_CHARS_MAX
            && host.strip_prefix("*.").unwrap_or(host).split('.').all(is_label);
        let is_port = |port: &str| port.parse::<u16>().is_ok_and(|it| it.to_string() == port);

        if matches!(scheme, "http" | "https") && is_host && port.is_none_or(is_port) {
            return Ok(Self(format!("{scheme}://{site}")));
        }
        Err(Failure::new(ErrorCode::Invalid, format!("invalid site `{typed:.80}`"))
            .because("expected an ASCII host name with an optional port and no path")
            .hint("use a URL such as https://school.example or https://*.school.example"))
    }

    /// Reads texts that each have any number of sites, with commas or blanks between them.
    ///
    /// # Errors
    /// When one is no site, or they are too many.
    pub fn parse_all(texts: &[String]) -> Result<Vec<Self>, Failure> {
        let is_separator = |c: char| c == ',' || c.is_whitespace();
        let typed = texts.iter().flat_map(|text| text.split(is_separator));
        let sites: Vec<_> =
            typed.filter(|it| !it.is_empty()).map(Self::parse).collect::<Result<_, _>>()?;

        if sites.len() > FRAME_SITES_MAX {
            let what = format!("a link can list at most {FRAME_SITES_MAX} sites");
            return Err(Failure::new(ErrorCode::Invalid, what)
                .hint("https://*.school.example matches all subdomains"));
        }
        Ok(sites)
    }
}

impl fmt::Display for FrameSite {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// The size of an embedded player, in pixels of CSS.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PlayerSize {
    pub width: u32,
    pub height: u32,
}

impl PlayerSize {
    pub const USUAL: Self = Self { width: 640, height: 360 };

    /// The largest size of 16:9 within these bounds, up to the usual one.
    #[must_use]
    pub fn within(width_max: Option<u32>, height_max: Option<u32>) -> Self {
        let by_height = height_max.map(|height| height.saturating_mul(16) / 9);
        let width = width_max.into_iter().chain(by_height).fold(Self::USUAL.width, u32::min);
        Self { width, height: width * 9 / 16 }
    }
}

/// The `iframe` that shows the player at this URL.
#[must_use]
pub fn iframe_html(url: &str, title: &str, PlayerSize { width, height }: PlayerSize) -> String {
    let in_attribute = |text: &str| crate::subtitles::escape(text).replace('"', "&quot;");
    format!(
        "<iframe src=\"{}\" title=\"{}\" width=\"{width}\" height=\"{height}\" \
         style=\"border:0;max-width:100%\" allow=\"autoplay; fullscreen; picture-in-picture\"></iframe>",
        in_attribute(url),
        in_attribute(title)
    )
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn sites_are_origins() {
        for (typed, site) in [
            ("School.example", "https://school.example"),
            (" http://127.0.0.1:8080/ ", "http://127.0.0.1:8080"),
            ("https://*.school.example", "https://*.school.example"),
        ] {
            assert_eq!(FrameSite::parse(typed).map(|it| it.to_string()).as_deref(), Ok(site));
        }

        for typed in
            ["", "*", "a.example/page", "a; script-src *", "ftp://a", "a:+1", "a..b", "ü.de"]
        {
            assert!(FrameSite::parse(typed).is_err(), "{typed}");
        }
        assert_eq!(FrameSite::parse_all(&["a, b c".to_owned()]).map(|all| all.len()), Ok(3));
        assert!(FrameSite::parse_all(&["a ".repeat(FRAME_SITES_MAX + 1)]).is_err());
    }

    #[test]
    fn a_title_stays_in_its_attribute() {
        let html = iframe_html("https://a/embed?t=1&b", "\"><script>", PlayerSize::USUAL);
        let start = r#"<iframe src="https://a/embed?t=1&amp;b" title="&quot;&gt;&lt;script&gt;" "#;
        assert!(html.starts_with(start), "{html}");
    }

    proptest! {
        #[test]
        fn no_site_can_add_to_a_policy(typed in r"(https?://|\*\.|[a-c.:/ ;,'\r\n80]){0,12}") {
            if let Ok(site) = FrameSite::parse(&typed) {
                prop_assert!(!site.to_string().contains([' ', ';', ',', '\'', '\r', '\n']));
            }
        }

        #[test]
        fn a_player_keeps_within_its_bounds(width: Option<u32>, height in proptest::option::of(0..999u32)) {
            let size = PlayerSize::within(width, height);
            prop_assert!(width.is_none_or(|max| size.width <= max));
            prop_assert!(height.is_none_or(|max| size.height <= max));
        }
    }
}
