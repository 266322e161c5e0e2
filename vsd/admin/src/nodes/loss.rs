//! What is lost with a node: videos if its chunks are given up, uploads in its spool, and links
//! that name its address.
//!
//! Invariant: a node that runs and does not answer in time is no proof of a loss.

use std::{sync::Arc, time::Duration};

use futures::{StreamExt, TryStreamExt, stream};
use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
    limit::PAGE_ITEMS_MAX,
    text::counted,
};
use vs_wire::v1;
use vsd_base::system::wall_ms;
use vsd_core_cluster::repair::open_uploads::keeps_node;
use vsd_core_state::{
    access::caller::Caller,
    meta::table::{AssetRecord, AssetState},
};
use vsd_library::videos::replicas::NODE_TIMEOUT;
use vsd_meta::service::StateRead;

use crate::service::AdminService;

/// Assets whose nodes are asked at the same time.
const ASSETS_AT_ONCE: usize = 8;
/// How long a busy node may take to say which chunks it has, when it is asked again.
const BUSY_NODE_TIMEOUT: Duration = Duration::from_secs(10);

impl AdminService {
    /// Videos that the running nodes cannot provide, and that this node, which is down, may have
    /// chunks of. Other nodes that are down count as lost too. If a running node does not answer,
    /// this fails, unless any loss is accepted.
    pub(crate) async fn videos_lost_with(
        &self,
        node: NodeId,
        is_loss_accepted: bool,
    ) -> Result<Vec<v1::Video>, Failure> {
        let state = Arc::new(self.meta.read().await?);
        let view = state.view();
        let layouts = self.meta.layouts().in_use(&view)?;
        let ids = view.ids_of(node)?;
        let last_epoch = layouts
            .iter()
            .rfind(|layout| ids.iter().any(|id| layout.contains(*id)))
            .map(|layout| layout.epoch);
        let context = self.library.describe_context(&view, &Caller::Unauthenticated)?;

        let mut lost = Vec::new();
        let mut after = None;
        loop {
            let mut page = view.assets(after, PAGE_ITEMS_MAX)?;
            let Some(last) = page.last() else { return Ok(lost) };
            after = Some(last.id);
            page.retain(|asset| {
                asset.state == AssetState::Live && Some(asset.placement_epoch) <= last_epoch
            });

            let judge = |asset: AssetRecord| {
                let state = state.clone();
                async move {
                    let id = asset.id;
                    let is_lost = self.is_lost(state, asset, is_loss_accepted).await?;
                    Ok::<_, Failure>((id, is_lost))
                }
            };
            let judged: Vec<_> =
                stream::iter(page).map(judge).buffered(ASSETS_AT_ONCE).try_collect().await?;
            for (asset, _) in judged.into_iter().filter(|(_, is_lost)| *is_lost) {
                for record in view.videos_of(asset, PAGE_ITEMS_MAX)? {
                    lost.push(self.library.describe(&view, &record, &context)?.0);
                }
            }
        }
    }

    async fn is_lost(
        &self,
        state: Arc<StateRead>,
        asset: AssetRecord,
        is_loss_accepted: bool,
    ) -> Result<bool, Failure> {
        let first = self.library.count_replicas(state.clone(), asset.clone(), NODE_TIMEOUT).await?;
        if first.redundancy.missing == 0 || first.undecided_nodes.is_empty() || is_loss_accepted {
            return Ok(first.redundancy.missing > 0);
        }

        let measured = self.library.count_replicas(state, asset, BUSY_NODE_TIMEOUT).await?;
        if measured.redundancy.missing == 0 || measured.undecided_nodes.is_empty() {
            return Ok(measured.redundancy.missing > 0);
        }

        let names: Vec<_> = measured.undecided_nodes.iter().map(NodeId::to_string).collect();
        Err(Failure::new(ErrorCode::Timeout, "cannot determine whether videos would be lost")
            .because(format!(
                "{} may have their chunks but timed out; nothing was changed",
                names.join(", ")
            ))
            .hint("retry once `vsctl doctor` reports that the other nodes are healthy"))
    }

    /// What ends with a node besides its chunks.
    pub(crate) async fn removal_warnings(
        &self,
        node: &v1::NodeInfo,
    ) -> Result<Vec<String>, Failure> {
        let id = NodeId(node.id);
        let (state, catalog) = self.meta.catalog().await?;
        let mut warnings = Vec::new();

        // A node that runs finishes the uploads whose bytes still arrive, or have all arrived.
        let is_running = node.status().is_up();
        for upload in catalog.open_upload_records(&state.view())? {
            let will_finish = is_running && keeps_node(state.view(), &upload, id)?;
            if upload.node == id && upload.is_only_spooled() && !will_finish {
                let short = upload.id.short();
                let name = &upload.file_name;
                warnings.push(format!(
                    "upload {short} ({name}) is unfinished and will be lost with {id}: upload the file \
                     again"
                ));
            }
        }

        let links = state.view().tokens()?;
        let open_links = links.iter().filter(|link| link.is_open_link(wall_ms())).count();
        let gateway_url = node.report.as_ref().map_or("", |report| &report.gateway_url);
        if leads_to(gateway_url, &node.addr) {
            warnings.push(format!(
                "gateway.url is {gateway_url}, which is the address of {id}, so links will stop \
                 working. Set it to another node or a proxy"
            ));
        } else if open_links > 0 && gateway_url.is_empty() {
            warnings.push(format!(
                "gateway.url is not set, so links created through {id} use its \
                 address and will stop working. The library has {} (`vsctl share ls`); they keep \
                 working if you replace the address with another gateway's",
                counted(open_links, "open link")
            ));
        }
        Ok(warnings)
    }
}

/// Whether a URL names the node at `addr`. Names are not resolved, since their owner can point them
/// elsewhere.
fn leads_to(url: &str, addr: &str) -> bool {
    let Some((_, authority)) = url.trim_end_matches('/').split_once("://") else { return false };
    let spelled =
        |authority: &str| authority.to_ascii_lowercase().replace("localhost:", "127.0.0.1:");
    spelled(authority) == spelled(addr)
}

#[cfg(test)]
mod tests {
    use super::leads_to;

    #[test]
    fn a_url_leads_to_a_node_by_host_and_port() {
        assert!(leads_to("https://NAS:7400/", "nas:7400"));
        assert!(leads_to("https://localhost:7400", "127.0.0.1:7400"));
        assert!(!leads_to("https://localhost:7401", "127.0.0.1:7400"));
        assert!(!leads_to("https://videos.example.org", "nas:7400"));
        assert!(!leads_to("", "nas:7400"));
    }
}
