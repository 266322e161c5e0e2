//! Lays audio frames end to end. Their timestamps are rounded and jitter, and would be heard as clicks.

use bytes::Bytes;
use vsd_core_state::stream_format::AudioFormat;

use super::item::Item;
use crate::{
    codec::audio::{samples_in, silent_frame},
    frames::{
        Frame,
        mp4::{to_ticks, to_us},
    },
};

/// How far the audio may drift from its timestamps before a frame is dropped or silence is added.
const DRIFT_US_MAX: u64 = 60_000;

#[derive(Debug)]
pub(super) struct AudioGrid {
    format: AudioFormat,
    silence: Bytes,
    end_samples: u64,
    /// Whether the last frame was the publisher's. Otherwise the next one is placed as exactly as can be.
    is_in_step: bool,
}

impl AudioGrid {
    pub(super) fn new(format: AudioFormat, start_us: u64) -> Self {
        Self {
            silence: silent_frame(&format),
            end_samples: to_ticks(start_us, format.rate()),
            format,
            is_in_step: false,
        }
    }

    pub(super) fn end_us(&self) -> u64 {
        to_us(self.end_samples, self.format.rate())
    }

    pub(super) fn push(&mut self, time_us: u64, data: Bytes, items: &mut Vec<Item>) {
        let length_us = self.length_us(&data);
        let tolerance_us = if self.is_in_step { DRIFT_US_MAX } else { length_us / 2 };
        if length_us == 0 || time_us + tolerance_us < self.end_us() {
            return;
        }

        if time_us > self.end_us() + tolerance_us {
            self.fill_until(time_us, items);
        }
        self.append(data, items);
        self.is_in_step = true;
    }

    /// Has the next frame placed exactly, also if that takes only a little silence.
    pub(super) fn expect_gap(&mut self) {
        self.is_in_step = false;
    }

    /// Adds silence up to the nearest end of a frame.
    pub(super) fn fill_until(&mut self, time_us: u64, items: &mut Vec<Item>) {
        while self.end_us() + self.length_us(&self.silence) / 2 < time_us {
            self.add_silence(items);
        }
    }

    pub(super) fn add_silence(&mut self, items: &mut Vec<Item>) {
        self.append(self.silence.clone(), items);
        self.is_in_step = false;
    }

    fn append(&mut self, data: Bytes, items: &mut Vec<Item>) {
        let time_us = self.end_us();
        self.end_samples += u64::from(samples_in(&self.format, &data));
        items.push(Item::Frame(Frame::audio(time_us, data)));
    }

    fn length_us(&self, frame: &[u8]) -> u64 {
        to_us(samples_in(&self.format, frame).into(), self.format.rate())
    }
}
