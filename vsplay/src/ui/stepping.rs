//! Moves a paused video by single frames.

use std::time::Duration;

use vs_core::{manifest::TrackKind, unit::millis};

use crate::{
    decode::target::{FrameRate, stepping_fps},
    playback::{control::Control, engine::Engine},
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    Previous,
    Next,
}

/// The control that seeks to the next or the previous frame, if there is one.
pub(super) fn step_frame(engine: &mut Engine, step: Step) -> Option<Control> {
    let player = &engine.player;
    let fps = stepping_fps(player.track(player.selected_of(TrackKind::Video)?));
    let target = frame_beside(player.position(), fps, step).filter(|it| *it < player.end())?;

    if let Some(presenter) = &mut engine.presenter {
        presenter.rate = FrameRate::ForStepping;
    }
    Some(Control::Seek { position_ms: millis(target) })
}

/// The first whole millisecond of the frame before or after the one at a position.
fn frame_beside(position: Duration, fps: f64, step: Step) -> Option<Duration> {
    /// Keeps a time that is exactly on a frame or a millisecond from being rounded past it.
    const SLACK: f64 = 1e-6;

    let shown = (position.as_secs_f64() * fps + SLACK).floor();
    let wanted = if step == Step::Next { shown + 1.0 } else { shown - 1.0 };
    let start_ms = (wanted * 1e3 / fps - SLACK).ceil();
    Duration::try_from_secs_f64((start_ms + SLACK) / 1e3).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The positions in milliseconds that steps from the start lead to.
    fn walk(fps: f64, steps: &[Step]) -> Vec<u64> {
        let take = |position_ms: &mut u64, step: &Step| {
            *position_ms = millis(frame_beside(Duration::from_millis(*position_ms), fps, *step)?);
            Some(*position_ms)
        };
        steps.iter().scan(0, take).collect()
    }

    #[test]
    fn steps_reach_each_frame_once_and_end_at_the_first() {
        use Step::{Next, Previous};

        let steps = [Next, Next, Next, Previous, Previous, Previous, Previous];
        assert_eq!(walk(25.0, &steps), [40, 80, 120, 80, 40, 0]);
        assert_eq!(walk(59.94, &steps), [17, 34, 51, 34, 17, 0]);
        assert_eq!(walk(29.97, &[Next; 2_997]).last(), Some(&100_000));
    }
}
