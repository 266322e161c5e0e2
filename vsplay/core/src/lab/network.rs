//! The links between a player and its nodes. The same model slows down real connections (`vsplay
//! --netem`).

use super::trace::Trace;
use crate::random::Random;

const PACKET_BITS: f64 = 1460.0 * 8.0;
/// A lost request is sent again after this time.
const RETRANSMIT_S: f64 = 0.2;

/// The properties of a link.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Profile {
    pub name: &'static str,
    /// Round trip, and how far it varies to either side.
    pub latency_ms: f64,
    pub jitter_ms: f64,
    /// 0 for a node that does not answer.
    pub bandwidth_mbps: f64,
    /// The fraction of packets that are lost.
    pub loss: f64,
}

const fn profile(
    name: &'static str,
    latency_ms: f64,
    jitter_ms: f64,
    bandwidth_mbps: f64,
    loss: f64,
) -> Profile {
    Profile { name, latency_ms, jitter_ms, bandwidth_mbps, loss }
}

/// A healthy link. Nodes have it unless the scenario gives them another.
pub const NORMAL: Profile = profile("normal", 20.0, 5.0, 50.0, 0.0);
/// The named network conditions that a link can have.
pub const PROFILES: [Profile; 7] = [
    NORMAL,
    profile("latency", 150.0, 50.0, 50.0, 0.05),
    profile("low-bandwidth", 20.0, 5.0, 10.0, 0.0),
    profile("loss", 20.0, 5.0, 40.0, 0.15),
    profile("degraded", 100.0, 30.0, 20.0, 0.1),
    profile("unstable", 50.0, 20.0, 35.0, 0.02),
    profile("node-down", 20.0, 5.0, 0.0, 0.0),
];

impl Profile {
    /// The one of [`PROFILES`] with this name.
    #[must_use]
    pub fn named(name: &str) -> Option<Self> {
        PROFILES.into_iter().find(|profile| profile.name == name)
    }

    /// The most that one TCP connection carries at this loss (Mathis, Semke, Mahdavi and Ott,
    /// 1997); infinite without loss.
    #[must_use]
    pub fn connection_bps(&self) -> f64 {
        PACKET_BITS / (self.latency_ms / 1e3) * (1.5 / self.loss).sqrt()
    }
}

/// The link to one node, with its own random jitter and loss.
#[derive(Clone, Debug)]
pub struct Link {
    pub profile: Profile,
    /// A trace that replaces the profile's bandwidth, and the second of the trace at which the run
    /// begins.
    pub trace: Option<(Trace, f64)>,
    random: Random,
}

impl Link {
    /// A link without a trace. The same `seed` gives the same random behaviour.
    #[must_use]
    pub fn new(profile: Profile, seed: u64) -> Self {
        Self { profile, trace: None, random: Random::new(seed) }
    }

    /// The bandwidth at this time, which all connections on the link share.
    #[must_use]
    pub fn rate_bps(&self, now_s: f64) -> f64 {
        1e6 * self
            .trace
            .as_ref()
            .map_or(self.profile.bandwidth_mbps, |(trace, from_s)| trace.mbps_at(from_s + now_s))
    }

    /// Draws the time from a request to the first byte of its response.
    pub fn round_trip_s(&mut self) -> f64 {
        let Profile { latency_ms, jitter_ms, loss, .. } = self.profile;
        let mut seconds = (latency_ms + jitter_ms * (2.0 * self.random.fraction() - 1.0)) / 1e3;
        while self.random.fraction() < loss {
            seconds += RETRANSMIT_S;
        }
        seconds
    }
}

/// The network of a run, apart from its seed.
#[derive(Clone, Debug)]
pub enum Scenario {
    /// The given number of nodes have this profile, and the rest have the normal one.
    Profile(Profile, usize),
    /// One normal node falls to [`STEP_MBPS`] at [`STEP_S`].
    Step,
    /// Each node follows another of these traces. Together they carry [`TRACES_MBPS`] on average.
    Traces(Vec<Trace>),
}

/// The number of nodes in every scenario.
pub const NODES: usize = 3;
/// When the bandwidth of one link drops in [`Scenario::Step`].
pub const STEP_S: f64 = 40.0;
/// The bandwidth of that link after the drop.
pub const STEP_MBPS: f64 = 0.5;
/// Twice the bitrate of the video. With much more no scheduler stalls, and with less all of them
/// do.
pub const TRACES_MBPS: f64 = 10.0;

impl Scenario {
    /// The link of each node. Consecutive seeds go through all nodes and all traces.
    #[must_use]
    pub fn links(&self, seed: usize) -> Vec<Link> {
        let mut links: Vec<_> =
            (0..NODES).map(|node| Link::new(NORMAL, (seed * NODES + node) as u64)).collect();

        match self {
            Self::Profile(profile, affected) => {
                links.iter_mut().take(*affected).for_each(|link| link.profile = *profile)
            }
            Self::Step => {
                links[0].trace =
                    Trace::new([(STEP_S, NORMAL.bandwidth_mbps), (1e6, STEP_MBPS)]).zip(Some(0.0))
            }
            Self::Traces(traces) => {
                let mut random = Random::new(seed as u64);
                let chosen: Vec<_> = traces.iter().cycle().skip(seed).take(NODES).collect();
                let factor =
                    TRACES_MBPS / chosen.iter().map(|trace| trace.mean_mbps()).sum::<f64>();
                for (link, trace) in links.iter_mut().zip(chosen) {
                    link.trace = Some((trace.scaled(factor), random.fraction() * trace.length_s()));
                }
            }
        }

        links.rotate_right(seed % NODES);
        links
    }
}
