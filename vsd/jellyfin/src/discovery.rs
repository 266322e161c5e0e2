//! Answers the broadcast with which apps look for servers in their network.

use std::{
    io,
    net::{IpAddr, Ipv4Addr, SocketAddr},
    sync::Arc,
    time::Duration,
};

use serde::Serialize;
use tokio::net::UdpSocket;
use vs_client::cli::addresses::is_private;
use vsd_base::{
    boxed,
    config::Config,
    supervisor::{TaskEnd, idle},
    web_address::WebAddress,
};
use vsd_meta::Meta;

use crate::{
    protocol::ids::ItemId,
    server::{SERVER_NAME, server_id},
};

const PORT: u16 = 7359;
const QUESTION: &[u8] = b"who is JellyfinServer?";
/// The pause after each answer. A sender's address can be forged, so their rate is limited.
const ANSWER_PAUSE: Duration = Duration::from_millis(20);

#[derive(Serialize)]
#[serde(rename_all = "PascalCase")]
struct Answer {
    address: String,
    id: ItemId,
    name: &'static str,
}

/// Answers for ever, if this node has a port for apps.
#[boxed]
pub async fn keep_answering(config: Arc<Config>, meta: Meta) -> TaskEnd {
    let Some(port) = config.jellyfin_port() else { return TaskEnd::Disabled };

    // A socket with the address of an interface gets no broadcasts.
    let ip = if port.ip().is_loopback() { port.ip() } else { Ipv4Addr::UNSPECIFIED.into() };
    let socket = match UdpSocket::bind((ip, PORT)).await {
        Ok(socket) => socket,
        Err(error) => {
            tracing::warn!(%error, "cannot listen on UDP port {PORT}; enter the server address in each app manually");
            return TaskEnd::Disabled;
        }
    };

    let web_address = WebAddress::new(&config);
    loop {
        if let Err(error) = idle(answer_next(&socket, &web_address, &meta)).await {
            tracing::debug!(%error, "cannot reply to a discovery request");
        }
        tokio::time::sleep(ANSWER_PAUSE).await;
    }
}

async fn answer_next(socket: &UdpSocket, web_address: &WebAddress, meta: &Meta) -> io::Result<()> {
    let mut datagram = [0; 2 * QUESTION.len()];
    let app = loop {
        let (length, sender) = socket.recv_from(&mut datagram).await?;
        let has_accounts = meta.tls().authority().is_some();
        if has_accounts && is_answered(&datagram[..length], sender.ip()) {
            break sender;
        }
    };

    let own_ip = own_ip_towards(app, socket.local_addr()?.ip()).await?;
    let address = web_address.for_apps(Some(&own_ip.to_string())).unwrap_or_default();
    let answer = Answer { address, id: server_id(meta), name: SERVER_NAME };
    socket.send_to(&serde_json::to_vec(&answer)?, app).await.map(drop)
}

fn is_answered(datagram: &[u8], sender: IpAddr) -> bool {
    is_private(sender) && datagram.trim_ascii().eq_ignore_ascii_case(QUESTION)
}

/// This machine's address in the network of an app. Connecting a UDP socket sends nothing.
async fn own_ip_towards(app: SocketAddr, bound: IpAddr) -> io::Result<IpAddr> {
    let probe = UdpSocket::bind((bound, 0)).await?;
    probe.connect(app).await?;
    Ok(probe.local_addr()?.ip())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_question_from_a_private_address_is_answered() {
        let at_home = IpAddr::from([192, 168, 1, 7]);
        assert!(is_answered(b"Who is JellyfinServer?", at_home));
        assert!(!is_answered(b"who is EmbyServer?", at_home));
        assert!(!is_answered(QUESTION, IpAddr::from([172, 32, 0, 1])));
    }
}
