//! What an app says about itself, and all the places in which it may put its token.

use axum::http::HeaderMap;
use percent_encoding::percent_decode_str;

use super::params::Params;

/// The rest of each value is cut off.
const VALUE_CHARS_MAX: usize = 256;

/// An app on a device. Nothing proves any of this, so no permission may depend on it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Client {
    pub(crate) app: String,
    pub(crate) version: String,
    pub(crate) device: String,
    pub(crate) device_id: String,
}

impl Client {
    pub(crate) fn of(headers: &HeaderMap, params: &Params) -> Self {
        let field = |name| authorization_field(headers, name);
        let id_in_query = || params.text("deviceId").map(shortened);
        Self {
            app: field("Client").unwrap_or_default(),
            version: field("Version").unwrap_or_default(),
            device: field("Device").unwrap_or_default(),
            device_id: field("DeviceId").or_else(id_in_query).unwrap_or_default(),
        }
    }

    /// Findroid needs other answers in two places: it drops items of the type `Video`, and sends
    /// nothing with a stream that could hold a key.
    pub(crate) fn is_findroid(&self) -> bool {
        self.app.starts_with("Findroid")
    }

    pub(crate) fn is_jellycon(&self) -> bool {
        self.app.contains("JellyCon")
    }

    pub(crate) fn is_roku(&self) -> bool {
        self.app.contains("Roku")
    }

    /// Returns a display name for the app and its device, such as `Findroid on Pixel 8`.
    pub(crate) fn label(&self) -> String {
        let app = if self.app.is_empty() { "A Jellyfin app" } else { &self.app };
        if self.device.is_empty() { app.to_owned() } else { format!("{app} on {}", self.device) }
    }
}

/// The token, in its current form or in one of those that older apps use.
pub(crate) fn token_in(headers: &HeaderMap, params: &Params) -> Option<String> {
    let in_header = |name| headers.get(name)?.to_str().ok().filter(|token| !token.is_empty());
    let elsewhere = in_header("x-emby-token")
        .or(in_header("x-mediabrowser-token"))
        .or(params.text("ApiKey"))
        .or(params.text("api_key"));
    authorization_field(headers, "Token").or(elsewhere.map(str::to_owned))
}

/// A field of a header such as `MediaBrowser Client="Findroid", Device=Anna%27s+phone`.
fn authorization_field(headers: &HeaderMap, wanted: &str) -> Option<String> {
    let in_header = |header| {
        let text = String::from_utf8_lossy(headers.get(header)?.as_bytes());
        let (scheme, fields) = text.split_once(' ')?;
        let is_ours = ["MediaBrowser", "Emby"].iter().any(|it| it.eq_ignore_ascii_case(scheme));

        let value = field_in(fields, wanted).filter(|value| is_ours && !value.is_empty())?;
        Some(shortened(&percent_decode_str(&value.replace('+', " ")).decode_utf8_lossy()))
    };
    ["authorization", "x-emby-authorization"].into_iter().find_map(in_header)
}

/// Swiftfin neither quotes nor encodes the name of a device, so what follows a comma in that is
/// skipped.
fn field_in<'a>(mut fields: &'a str, wanted: &str) -> Option<&'a str> {
    loop {
        let (before, after) = fields.split_once('=')?;
        let quoted = after.strip_prefix('"').and_then(|inside| inside.split_once('"'));
        let (value, rest) = quoted.or(after.split_once(',')).unwrap_or((after, ""));

        let name = before.rsplit(',').next()?.trim();
        if name.eq_ignore_ascii_case(wanted) {
            return Some(value.trim());
        }
        fields = rest;
    }
}

fn shortened(value: &str) -> String {
    value.chars().take(VALUE_CHARS_MAX).collect()
}
