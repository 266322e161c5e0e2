//! `vsd admin-token`: makes a new admin token for whoever can read a node's data directory.

use std::time::Duration;

use vs_client::{
    cli::secret_output::restrict_stdout,
    connect::{Client, channel::call},
};
use vs_core::{
    error::{ErrorCode, Failure},
    token::{Secret, Token},
};
use vs_wire::v1;
use vsd_base::system::print;
use vsd_cluster::join::data_dir;
use vsd_meta::tls::node::NodeTls;

use super::config_flags::ConfigFlags;

const TIMEOUT: Duration = Duration::from_secs(20);

/// Runs `vsd admin-token`. It asks the running node, with the certificate of that node.
#[tokio::main(flavor = "current_thread")]
pub(crate) async fn run(flags: &ConfigFlags) -> Result<(), Failure> {
    let config = flags.load()?;
    let identity = data_dir::load_member_identity(&config.node.data_dir)?;
    let tls = NodeTls::load(&config, identity.node)?;
    let authority = tls.authority().ok_or_else(|| {
        Failure::new(ErrorCode::Conflict, "this library has no accounts")
            .hint("vsctl cluster secure")
    })?;
    let connector = tls.connector_trusting(authority);

    let token = Token { cluster: identity.cluster, authority, secret: Secret(rand::random()) };
    let client =
        Client::connect(&connector, &[config.node.local_addr().to_string()], TIMEOUT).await;
    let client = client.map_err(|failure| {
        failure.hint("start the node first, and specify its address with `--listen`")
    })?;
    let request =
        v1::SecureRequest { secret_sha256: token.secret.hash().0.to_vec(), prepare: true };
    call(TIMEOUT, client.access().secure(request)).await?;

    restrict_stdout();
    print(&(token.reveal() + "\n"))
}
