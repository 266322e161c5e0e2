//! Compares a backup with the hardware of the library.

use tokio::task::block_in_place;
use vs_client::{
    cli::{
        addresses::own_addresses,
        site::{machine_name, site_of_servers, site_of_servers_at},
    },
    rpc,
};
use vs_core::{
    error::Failure,
    site::{Independence, Site},
    text::sanitize,
};
use vs_wire::v1;
use vsctl_base::context::Context;

/// Returns the library's backups, and all sites that a backup has to be independent of.
pub(crate) async fn locate(
    context: &Context,
) -> Result<(Vec<v1::LocatedBackup>, Vec<Site>), Failure> {
    let located = context.query(v1::LocateBackupsRequest {}, rpc!(backup.locate_backups)).await?;
    let mut sites = Vec::from_iter(located.library_sites.iter().map(Site::from));

    // A node in a container does not know the addresses of its machine, but this client may.
    let machine = machine_name();
    if sites.iter().any(|site| site.machine.contains(&machine)) {
        sites.push(site_of_servers(&own_addresses()));
    }
    sites.push(block_in_place(|| site_of_servers_at(&context.cluster().addr())));
    Ok((located.items, sites))
}

/// Warns of a backup that would be lost together with a disk of the library, or might be.
pub async fn warn_if_dependent(
    place: &str,
    site: &Site,
    context: &Context,
) -> Result<Independence, Failure> {
    let (_, library_sites) = locate(context).await?;
    let independence = site.independence_from(&library_sites);

    let warning = match independence {
        Independence::Independent => return Ok(independence),
        Independence::Unknown => format!(
            "! cannot tell if {place} is on the same disk as the library, so it counts as no copy; \
             add `--remote` if it is on other hardware"
        ),
        Independence::SharedDevice => {
            format!(
                "! {place} is on the same disk as the library, so a disk failure would lose both"
            )
        }
        Independence::Volatile => format!("! {place} is in memory, so a restart would lose it"),
    };
    context.ui.message(&sanitize(&warning));
    Ok(independence)
}
