//! Names a device by the `User-Agent` of its browser, or by the name of its app.
//!
//! The name is made only of the words here, so a stranger cannot put a message of their own before
//! the person who is asked to confirm.

/// What a `User-Agent` contains, and the name for that. The first that fits counts.
type Signs = [(&'static str, &'static str)];

const TVS: &Signs = &[
    ("Tizen", "Samsung TV"),
    ("Web0S", "LG TV"),
    ("BRAVIA", "Sony TV"),
    ("VIDAA", "Hisense TV"),
    ("; AFT", "Fire TV"),
    ("CrKey", "Chromecast"),
    ("Android TV", "Android TV"),
    ("GoogleTV", "Google TV"),
    ("Xbox", "Xbox"),
    ("PlayStation", "PlayStation"),
    ("HbbTV", "TV"),
    ("SmartTV", "TV"),
    ("SMART-TV", "TV"),
];
const BROWSERS: &Signs =
    &[("Edg/", "Edge"), ("Firefox/", "Firefox"), ("Chrome/", "Chrome"), ("Safari/", "Safari")];
const SYSTEMS: &Signs = &[
    ("Android", "Android"),
    ("iPhone", "an iPhone"),
    ("iPad", "an iPad"),
    ("Windows", "Windows"),
    ("Macintosh", "a Mac"),
    ("CrOS", "a Chromebook"),
    ("Linux", "Linux"),
];
const APPS: &Signs = &[
    ("Android TV", "Jellyfin for Android TV"),
    ("Findroid", "Findroid"),
    ("Swiftfin", "Swiftfin"),
    ("Streamyfin", "Streamyfin"),
    ("Infuse", "Infuse"),
    ("Roku", "Jellyfin for Roku"),
    ("MPV Shim", "Jellyfin MPV Shim"),
];

/// The name of one of Jellyfin's apps, by what it calls itself.
pub(super) fn app_name(client: &str) -> &'static str {
    let known = APPS.iter().find(|(sign, _)| client.contains(sign));
    known.map_or("An unknown Jellyfin app", |(_, name)| name)
}

/// Derives a display name from a user agent, such as `Samsung TV` or `Firefox on Linux`.
#[must_use]
pub fn device_name(user_agent: &str) -> String {
    let first_of = |signs: &Signs| {
        signs.iter().find(|(sign, _)| user_agent.contains(sign)).map(|(_, name)| *name)
    };

    match (first_of(TVS), first_of(BROWSERS), first_of(SYSTEMS)) {
        (Some(tv), ..) => tv.to_owned(),
        (None, browser, Some(system)) => format!("{} on {system}", browser.unwrap_or("A browser")),
        (None, browser, None) => browser.unwrap_or("An unknown device").to_owned(),
    }
}
