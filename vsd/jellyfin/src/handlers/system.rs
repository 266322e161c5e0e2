//! What an app asks before it logs in.

use serde::Serialize;
use serde_json::json;
use vs_core::media::language::LanguageTag;
use vsd_base::http::{problem::Reply, response::typed};

use crate::{
    protocol::{ids::ItemId, values::reply},
    request::AppRequest,
    server::{SERVER_NAME, server_id},
};

/// The Kotlin SDK and Roku refuse a server with any other name here.
const PRODUCT_NAME: &str = "Jellyfin Server";
const SIGNPOST: &str = "This V-Stack address is for Jellyfin apps. Enter it in Jellyfin for Android TV, \
                        Findroid or Swiftfin.\n\nIt has no web pages. In a browser, use the library's other address. The \
                        official Jellyfin apps for Android, iOS and LG are not supported.\n";

#[derive(Default, Serialize)]
#[serde(rename_all = "PascalCase")]
struct SystemInfo<'a> {
    id: ItemId,
    server_name: &'a str,
    product_name: &'a str,
    version: &'a str,
    local_address: String,
    startup_wizard_completed: bool,
    web_socket_port_number: u16,
    has_pending_restart: bool,
    is_shutting_down: bool,
    supports_library_monitor: bool,
}

pub(crate) async fn info(request: AppRequest) -> Reply {
    let config = &request.server.config;
    reply(&SystemInfo {
        id: server_id(request.meta()),
        server_name: SERVER_NAME,
        product_name: PRODUCT_NAME,
        version: &config.gateway.jellyfin_version,
        local_address: request.base_url(),
        startup_wizard_completed: true,
        web_socket_port_number: config.jellyfin_port().map_or(0, |addr| addr.port()),
        ..SystemInfo::default()
    })
}

/// For somebody who tries the address in a browser, or in an app that wraps one.
pub(crate) async fn signpost(_: AppRequest) -> Reply {
    Ok(typed("text/plain; charset=utf-8", SIGNPOST))
}

pub(crate) async fn ping(_: AppRequest) -> Reply {
    reply(&PRODUCT_NAME)
}

pub(crate) async fn branding(_: AppRequest) -> Reply {
    reply(&json!({ "SplashscreenEnabled": false }))
}

/// Jellyfin for Kodi asks whether it can fetch the subtitles in a file.
pub(crate) async fn encoding_options(_: AppRequest) -> Reply {
    reply(&json!({ "EnableSubtitleExtraction": true }))
}

#[derive(Serialize)]
#[serde(rename_all = "PascalCase")]
struct Culture {
    name: String,
    display_name: String,
    #[serde(rename = "TwoLetterISOLanguageName")]
    short_code: String,
    #[serde(rename = "ThreeLetterISOLanguageName")]
    long_code: &'static str,
    #[serde(rename = "ThreeLetterISOLanguageNames")]
    long_codes: [&'static str; 1],
}

/// The languages that an app offers in its settings: all that have a code of two letters.
pub(crate) async fn cultures(_: AppRequest) -> Reply {
    let mut cultures = Vec::new();
    for short_code in
        ('a'..='z').flat_map(|first| ('a'..='z').map(move |second| format!("{first}{second}")))
    {
        if let Some(tag) = LanguageTag::parse(&short_code).filter(|tag| tag.primary() == short_code)
        {
            let long_code = tag.three_letter_code();
            cultures.push(Culture {
                name: tag.name(),
                display_name: tag.name(),
                short_code,
                long_code,
                long_codes: [long_code],
            });
        }
    }

    cultures.sort_by(|a, b| a.name.cmp(&b.name));
    reply(&cultures)
}
