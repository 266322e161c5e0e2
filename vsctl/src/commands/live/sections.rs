//! The blocks of text in which streams and channels are shown to people.

use vs_core::text::sanitize;

/// A name and its value.
pub(super) type Line = (&'static str, String);

pub(super) fn section(heading: &str, lines: &[Line]) -> String {
    let mut text = sanitize(heading) + "\n";
    text.extend(lines.iter().map(|(name, value)| format!("  {name:<12}{}\n", sanitize(value))));
    text
}

/// Where to send with a key. `page` is where a browser does that.
pub(super) fn where_to_send(
    rtmp_servers: &[String],
    key: &str,
    whip_url: &str,
    page: String,
) -> String {
    let server = rtmp_servers.first();
    let mut lines = Vec::from_iter(server.map(|server| ("OBS server", server.clone())));
    lines.push(("OBS key", key.to_owned()));
    lines.extend(server.map(|server| ("RTMP", format!("{server}/{key}"))));
    lines.push(("WHIP", whip_url.to_owned()));
    lines.push(("browser", page));
    section("Send", &lines)
}
