//! Keeps the line about the library's problems current. Only an admin is sent one.

use std::time::Duration;

use futures::{
    StreamExt,
    stream::{self, BoxStream},
};
use vs_client::rpc;
use vs_wire::v1;

use crate::playback::open::Library;

const INTERVAL: Duration = Duration::from_secs(60);
const TIMEOUT: Duration = Duration::from_secs(5);

/// Yields the line at once, and then at intervals. It is empty while all is well.
pub(super) fn watch(library: Library) -> BoxStream<'static, String> {
    let answers = stream::unfold((library, Duration::ZERO), |(library, pause)| async move {
        tokio::time::sleep(pause).await;
        let request =
            v1::StatusRequest { consistency: v1::Consistency::Stale.into(), only_versions: false };
        let status = library.cluster.query(TIMEOUT, request, rpc!(admin.status)).await;
        Some((status.ok().map(|status| status.value.banner), (library, INTERVAL)))
    });

    // The list says so itself when the library does not answer.
    answers.filter_map(std::future::ready).boxed()
}
