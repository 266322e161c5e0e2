//! The marks of the video that plays: what the key that skips does, and what is skipped without it.

use vs_library::marks::{Mark, MarkKind, Skips, has_reached_credits};

use crate::playback::control::Control;

/// A seek may end a little before its target, which must not count as still inside the mark.
const END_MARGIN_MS: u64 = 500;

#[derive(Debug, Default)]
pub(super) struct SkipState {
    marks: Vec<Mark>,
    /// Each is skipped only once, so that whoever goes back can watch it.
    to_skip: Vec<Mark>,
    duration_ms: u64,
    has_next: bool,
}

/// A way past the mark that is playing.
#[derive(Debug, PartialEq)]
pub(super) struct Skip {
    pub(super) kind: MarkKind,
    pub(super) control: Control,
}

impl Skip {
    /// For the footer.
    pub(super) fn offer(&self) -> String {
        match self.control {
            Control::Next => "enter plays the next video".to_owned(),
            _ => format!("enter skips the {}", self.kind),
        }
    }
}

impl SkipState {
    pub(super) fn new(marks: &[Mark], skips: &Skips, duration_ms: u64, has_next: bool) -> Self {
        let to_skip = marks.iter().filter(|mark| skips.contains(&mark.kind)).copied().collect();
        Self { marks: marks.to_vec(), to_skip, duration_ms, has_next }
    }

    /// What the key does at a position.
    pub(super) fn at(&self, position_ms: u64) -> Option<Skip> {
        let mark = *self.marks.iter().find(|mark| is_playing(mark, position_ms))?;
        let leaves = self.has_next && has_reached_credits(&[mark], position_ms, self.duration_ms);
        let control =
            if leaves { Control::Next } else { Control::Seek { position_ms: mark.end_ms } };
        Some(Skip { kind: mark.kind, control })
    }

    /// Returns the automatic skip at a position, if the account skips this kind of mark. Each mark is skipped only once.
    pub(super) fn due_at(&mut self, position_ms: u64) -> Option<Skip> {
        let due = self.to_skip.iter().position(|mark| is_playing(mark, position_ms))?;
        let mark = self.to_skip.remove(due);

        // Credits that end before the video does are followed by a last scene.
        let has_last_scene = mark.end_ms + END_MARGIN_MS < self.duration_ms;
        let seek = Skip { kind: mark.kind, control: Control::Seek { position_ms: mark.end_ms } };
        if has_last_scene { Some(seek) } else { self.at(position_ms) }
    }
}

fn is_playing(mark: &Mark, position_ms: u64) -> bool {
    (mark.start_ms..mark.end_ms.saturating_sub(END_MARGIN_MS)).contains(&position_ms)
}

#[cfg(test)]
mod tests {
    use super::*;

    const INTRO: Mark = Mark { kind: MarkKind::Intro, start_ms: 10_000, end_ms: 20_000 };
    const CREDITS: Mark = Mark { kind: MarkKind::Credits, start_ms: 80_000, end_ms: 95_000 };

    #[test]
    fn the_key_skips_a_mark_and_leaves_at_the_credits() {
        let control = |has_next, position_ms| {
            SkipState::new(&[INTRO, CREDITS], &Skips::new(), 100_000, has_next)
                .at(position_ms)
                .map(|skip| skip.control)
        };

        assert_eq!(control(true, 9_000), None);
        assert_eq!(control(true, 12_000), Some(Control::Seek { position_ms: 20_000 }));
        assert_eq!(control(true, 80_000), Some(Control::Next));
        assert_eq!(control(false, 80_000), Some(Control::Seek { position_ms: 95_000 }));
    }

    #[test]
    fn a_chosen_kind_is_skipped_once_and_a_last_scene_is_kept() {
        let mut skipping =
            SkipState::new(&[INTRO, CREDITS], &[MarkKind::Credits].into(), 100_000, true);

        assert_eq!(skipping.due_at(12_000), None);
        assert_eq!(skipping.due_at(80_100).unwrap().control, Control::Seek { position_ms: 95_000 });
        assert_eq!(skipping.due_at(80_100), None);
    }
}
