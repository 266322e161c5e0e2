//! Writes into a clip's file when, where and with what it was recorded.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use vs_library::dates::date::{LocalDate, Precision};

use crate::{
    codec::camera::{Camera, DATE_TAG, MAKE_TAG, MODEL_TAG, PLACE_TAG},
    frames::mp4::{boxed, word, words},
};

/// MP4 counts its dates from 1904.
const SECONDS_BEFORE_1970: i64 = 2_082_844_800;
const UTF_8: u32 = 1;

#[derive(Clone, Debug, Default)]
pub struct Origin {
    pub date: Option<LocalDate>,
    pub camera: Camera,
    /// The comment, description and copyright of the file, each with the name of its tag.
    pub notes: Vec<(String, String)>,
}

/// An [`Origin`] as the file has it.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct OriginTags {
    pub(super) creation_time: u32,
    pub(super) meta_box: Bytes,
}

impl Origin {
    #[must_use]
    pub fn tags(&self) -> OriginTags {
        OriginTags { creation_time: self.creation_time(), meta_box: self.meta_box().into() }
    }

    /// Returns the date for the movie's header, or 0. Readers misread one before 1970.
    fn creation_time(&self) -> u32 {
        let date = self.date.filter(|date| date.precision >= Precision::Day && date.utc_ms() > 0);
        date.and_then(|date| (date.utc_ms() / 1_000 + SECONDS_BEFORE_1970).try_into().ok())
            .unwrap_or(0)
    }

    /// Returns QuickTime's `meta` box, or nothing if there is no tag.
    fn meta_box(&self) -> Vec<u8> {
        let Camera { make, model, place, .. } = &self.camera;
        let date = &self.date.map(|date| date.to_string());

        let own = [(DATE_TAG, date), (MAKE_TAG, make), (MODEL_TAG, model), (PLACE_TAG, place)];
        let own = own.into_iter().filter_map(|(key, value)| Some((key, value.as_ref()?)));
        let notes = self.notes.iter().map(|(key, value)| (key.as_str(), value));

        let mut keys = Vec::new();
        let mut items = Vec::new();
        for (key, value) in own.chain(notes) {
            keys.push(boxed(b"mdta", &[key.as_bytes()]));
            let data = boxed(b"data", &[&words(&[UTF_8, 0]), value.as_bytes()]);
            items.extend(boxed(&word(keys.len()).to_be_bytes(), &[&data]));
        }
        if keys.is_empty() {
            return Vec::new();
        }

        let handler = boxed(b"hdlr", &[&[0; 8], b"mdta", &[0; 14]]);
        let keys = boxed(b"keys", &[&words(&[0, word(keys.len())]), &keys.concat()]);
        boxed(b"meta", &[&handler, &keys, &boxed(b"ilst", &[&items])])
    }
}
