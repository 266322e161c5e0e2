//! One node and MediaMTX, and the addresses of a stream on each.

use std::{
    fs,
    net::SocketAddr,
    path::{Path, PathBuf},
    process::Command,
};

use serde::Deserialize;
use tempfile::TempDir;

use crate::common::{
    self, BenchResult, outside,
    server::{Server, free_addr},
    tools::Tools,
};

/// How viewers get a stream. It is sent by RTMP for HLS and by WHIP for WebRTC, so that both
/// servers pass on its audio as it is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Protocol {
    Hls,
    WebRtc,
}

impl Protocol {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Hls => "HLS",
            Self::WebRtc => "WebRTC",
        }
    }

    /// The arguments of ffmpeg for audio and container.
    pub(crate) fn output_args(self) -> &'static str {
        match self {
            Self::Hls => "-c:a aac -b:a 128k -ac 2 -f flv",
            Self::WebRtc => "-c:a libopus -b:a 128k -ac 2 -f whip",
        }
    }
}

#[derive(Debug, Deserialize)]
pub(crate) struct Stream {
    pub(crate) rtmp_url: String,
    whip_url: String,
    pub(crate) hls_url: String,
    pub(crate) whep_url: String,
    /// The server's own page, which plays over the chosen protocol.
    pub(crate) watch_url: String,
}

impl Stream {
    pub(crate) fn ingest_url(&self, protocol: Protocol) -> &str {
        match protocol {
            Protocol::Hls => &self.rtmp_url,
            Protocol::WebRtc => &self.whip_url,
        }
    }
}

pub(crate) struct Servers {
    pub(crate) vsd: Server,
    pub(crate) mediamtx: MediaMtx,
    tools: Tools,
    pub(crate) root: TempDir,
}

impl Servers {
    pub(crate) fn start() -> BenchResult<Self> {
        let root = common::scratch()?;
        let mut vsd = Server::vsd(&root.path().join("node"), &["--bootstrap"])?;
        vsd.start()?;
        vsd.await_ready()?;

        let tools = Tools::new(&root.path().join("home"), vsd.addr.to_string())?;
        Ok(Self { vsd, mediamtx: MediaMtx::start(root.path())?, tools, root })
    }

    pub(crate) fn new_stream(&self, protocol: Protocol) -> BenchResult<Stream> {
        let mut stream: Stream =
            serde_json::from_value(self.tools.vsctl(&["live", "create", "Benchmark"])?)?;
        if protocol == Protocol::Hls {
            stream.watch_url += "?via=hls";
        }
        Ok(stream)
    }
}

/// With its defaults, so it records nothing.
pub(crate) struct MediaMtx {
    pub(crate) server: Server,
    rtmp: SocketAddr,
    hls: SocketAddr,
}

impl MediaMtx {
    fn start(dir: &Path) -> BenchResult<Self> {
        let [rtmp, hls, webrtc] = [free_addr()?, free_addr()?, free_addr()?];
        let config = format!(
            "logLevel: error\nrtsp: no\nsrt: no\nrtmpAddress: {rtmp}\nhlsAddress: {hls}\n\
             webrtcAddress: {webrtc}\nwebrtcLocalUDPAddress: {webrtc}\n\
             webrtcIPsFromInterfaces: no\nwebrtcAdditionalHosts: [{}]\npaths: {{all_others: {{}}}}\n",
            webrtc.ip()
        );
        fs::write(dir.join("mediamtx.yml"), config)?;

        let mut command = Command::new(installed("mediamtx")?);
        command.arg("mediamtx.yml").current_dir(dir);
        let mut server = Server::new(webrtc, command, &dir.join("mediamtx.log"))?;
        server.start()?;
        server.await_listening()?;
        Ok(Self { server, rtmp, hls })
    }

    pub(crate) fn new_stream(&self, protocol: Protocol) -> Stream {
        let name = format!("live/{}", rand::random::<u32>());
        let hls = format!("http://{}/{name}/", self.hls);
        let webrtc = format!("http://{}/{name}/", self.server.addr);

        Stream {
            rtmp_url: format!("rtmp://{}/{name}", self.rtmp),
            whip_url: format!("{webrtc}whip"),
            hls_url: format!("{hls}index.m3u8"),
            whep_url: format!("{webrtc}whep"),
            watch_url: if protocol == Protocol::Hls { hls } else { webrtc },
        }
    }
}

/// A program of conda-forge. The ffmpeg of Debian 12 has no WHIP.
pub(crate) fn installed(name: &str) -> BenchResult<PathBuf> {
    Ok(outside::install(name)?.join("bin").join(name))
}
