//! TIME-1: cluster time is never faster than real time, whatever wall clocks and leaders report.

use vs_core::unit::millis;

use crate::world::World;

pub(crate) fn ticked(world: &World, now_ms: u64) {
    let passed_ms = millis(world.kernel.now());
    if now_ms > passed_ms {
        world.violated(
            "TIME-1",
            format!("{now_ms} ms of cluster time have passed, but {passed_ms} ms of real time"),
        );
    }
}
