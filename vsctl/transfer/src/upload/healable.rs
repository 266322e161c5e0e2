//! Asks the library which damaged videos should be uploaded again.

use vs_client::rpc;
use vs_core::error::Failure;
use vs_wire::v1;
use vsctl_base::context::Context;

/// Fetches all pages.
pub async fn fetch_healable(context: &Context) -> Result<v1::HealableVideos, Failure> {
    let mut all = v1::HealableVideos { next: Some(0), ..Default::default() };
    while let Some(after) = all.next {
        let page = context
            .query(v1::ListHealableVideosRequest { after }, rpc!(library.list_healable_videos))
            .await?;
        all.items.extend(page.items);
        all = v1::HealableVideos { items: all.items, ..page };
    }
    Ok(all)
}
