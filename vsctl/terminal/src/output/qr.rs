//! A link as a QR code, for the camera of a phone.

use qrcode::{EcLevel, QrCode, render::unicode::Dense1x2};

const WHITE_ON_BLACK: &str = "\x1b[38;5;231;48;5;16m";
const RESET: &str = "\x1b[0m";

/// Characters stand for the light parts, so without colour the code is inverted in a light
/// terminal. It is empty for a text that is too long.
pub fn draw(text: &str, has_color: bool) -> String {
    let Ok(code) = QrCode::with_error_correction_level(text, EcLevel::L) else {
        return String::new();
    };
    let drawn = code.render().dark_color(Dense1x2::Light).light_color(Dense1x2::Dark).build();
    if !has_color {
        return drawn;
    }

    let lines: Vec<_> =
        drawn.lines().map(|line| format!("{WHITE_ON_BLACK}{line}{RESET}")).collect();
    lines.join("\n")
}
