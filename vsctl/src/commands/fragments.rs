//! `vsctl show --fragments`: the fragment index of a track.

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    media::index::PAGE_SEGMENTS,
};
use vs_wire::v1;
use vsctl_terminal::{
    app::App,
    output::{
        self,
        schema::{Column, Schema, keys, row},
    },
};

row! {
    struct FragmentRow(fragment: v1::Fragment) {
        segment: u32 = fragment.segment,
        offset: u32 = fragment.offset,
        time_us: u64 = fragment.time_us,
        start: String = fragment.start,
    }
}

static FRAGMENTS: Schema = Schema {
    id: "time_us",
    keys: keys::<FragmentRow>,
    columns: &[
        Column::number("segment", "SEGMENT"),
        Column::number("offset", "OFFSET"),
        Column::number("time_us", "TIME_US"),
        Column::text("start", "START"),
    ],
};

/// Lists the fragments of a video or audio track.
pub(super) async fn list(video: &str, track: &str, app: &App) -> anyhow::Result<Exit> {
    FRAGMENTS.check(&app.style)?;

    let video = app.resolve_video(video).await?;
    let manifest = app.load_manifest(&video).await?;
    let track =
        manifest.track(track).filter(|track| track.kind.is_audio_or_video()).ok_or_else(|| {
            Failure::new(ErrorCode::NotFound, format!("video or audio track `{track}` not found"))
                .hint(format!("list the tracks: `vsctl show {}`", manifest.id))
        })?;

    let mut rows = Vec::new();
    for page in 0..track.segments.div_ceil(PAGE_SEGMENTS) {
        let request =
            v1::GetFragmentsRequest { asset: manifest.asset.0, track: track.name.clone(), page };
        let fragments = app.query(request, rpc!(meta.get_fragments)).await?.fragments;
        rows.extend(fragments.into_iter().map(FragmentRow::new));
    }

    output::list(&app.style, &FRAGMENTS, &rows, None)?;
    Ok(Exit::Ok)
}
