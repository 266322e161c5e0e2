//! What a cluster stores, as an operator sees it: videos, chunks, repair and rebalancing.

mod chunks;
mod disk_report;
mod rebalance;
mod repair;
mod video;

pub use self::{
    chunks::{
        await_chunk_count, await_collected, chunk_count, flip_bit, flip_bit_in, list_chunks,
        sum_metric,
    },
    disk_report::await_disk_report,
    rebalance::{
        await_layout_after, await_rebalanced, bytes_to_move, chunk_groups, jobs, layout,
        moved_bytes, plan_layout, rebalance_status,
    },
    repair::{await_repair_idle, await_repair_running, repair_status},
    video::{
        Video, await_healthy, await_ids_healthy, data_chunks, generate, is_derived, stored_tracks,
    },
};
