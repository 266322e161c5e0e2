//! `vsctl ls --posters`: each video with a small picture in half blocks, which a gateway makes.

use futures::{StreamExt, stream};
use vs_client::connect::chunk::ChunkClient;
use vs_core::error::{ErrorCode, Failure};
use vs_json::video::VideoRow;
use vs_wire::v1;
use vsctl_terminal::{app::App, output};

use crate::tables::video::VIDEOS;

const PPM_HEADER: &[u8] = b"P6\n32 18\n255\n";
const COLUMNS: usize = 32;
const IN_FLIGHT: usize = 4;

/// Prints each video's poster, with its title and other facts to the right of it.
pub(super) async fn draw(videos: &[v1::Video], app: &App) -> anyhow::Result<()> {
    if !app.style.is_for_people() || !app.style.color {
        return Err(Failure::new(ErrorCode::Invalid, "--posters requires table output and colour")
            .hint("vsctl ls --posters -o table --color always")
            .into());
    }

    let mut nodes = app.stale_status().await?.nodes.into_iter();
    let gateway =
        nodes.find(|node| node.status().is_up() && node.has_role("gateway")).ok_or_else(|| {
            Failure::new(ErrorCode::NotSupported, "no node with the role `gateway` is up")
                .hint("see their roles: `vsctl node ls`")
        })?;

    let http = ChunkClient::new(app.connector());
    let fetch = async |video: &v1::Video| {
        let path = format!("/videos/{}/thumbnail.ppm", video.id);
        // A video whose picture cannot be fetched is listed without one.
        http.get_from_gateway(&gateway.addr, &path, app.call_timeout()).await.unwrap_or_default()
    };
    let mut posters = stream::iter(videos).map(fetch).buffered(IN_FLIGHT).zip(stream::iter(videos));
    while let Some((ppm, video)) = posters.next().await {
        let row = serde_json::to_value(VideoRow::new(video))?;
        let facts = ["title", "id", "duration_ms", "status", "tags"]
            .into_iter()
            .filter_map(|key| VIDEOS.column(key));
        let mut facts = facts.map(|column| column.show(&row, &app.style));

        // A half block shows two pixels, so each line of text takes two rows of the picture.
        let mut text = String::new();
        let (pixels, _) = ppm.strip_prefix(PPM_HEADER).unwrap_or_default().as_chunks::<3>();
        let (row_pairs, _) = pixels.as_chunks::<{ 2 * COLUMNS }>();
        for rows in row_pairs {
            let cell = |([r, g, b], [r2, g2, b2]): (&[u8; 3], &[u8; 3])| {
                format!("\x1b[38;2;{r};{g};{b};48;2;{r2};{g2};{b2}m▀")
            };
            text.extend(rows.iter().zip(&rows[COLUMNS..]).map(cell));
            text += &format!("\x1b[0m  {}\n", facts.next().unwrap_or_default());
        }
        text.extend(facts.map(|fact| format!("{:COLUMNS$}  {fact}\n", "")));
        output::write(&(text + "\n"))?;
    }
    Ok(())
}
