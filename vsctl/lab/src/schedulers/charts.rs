//! Draws the buffer and the stalls of the smart and of the naive scheduler side by side.

use maud::{Html, html};
use vs_core::text::counted;
use vsplay_core::{
    clock::Phase,
    lab::{
        network::Scenario,
        run::{Moment, Outcome, play, play_watched},
    },
    picker::Scheduler,
};

use crate::site::Page;

const COMPARED: [Scheduler; 2] = [Scheduler::Smart, Scheduler::RoundRobin];
const WIDTH: f64 = 440.0;
const HEIGHT: f64 = 220.0;
/// The chart with the labels of its axes.
const VIEW_BOX: &str = "-45 -10 505 255";
const POINT_INTERVAL_S: f64 = 0.25;

struct Playback {
    scheduler: Scheduler,
    moments: Vec<Moment>,
    outcome: Outcome,
}

/// The ends of the axes, which both charts share.
struct Scale {
    time_s: f64,
    buffer_s: f64,
}

pub(crate) fn page(name: String, scenario: &Scenario, seeds: usize) -> Page {
    let seed = median_seed(scenario, seeds);
    let playbacks = COMPARED.map(|scheduler| Playback::simulate(scenario, scheduler, seed));

    let largest = |of: fn(&Moment) -> f64| {
        playbacks.iter().flat_map(|it| &it.moments).map(of).fold(1.0, f64::max)
    };
    let scale = Scale {
        time_s: (largest(|moment| moment.at_s) / 20.0).ceil() * 20.0,
        buffer_s: (largest(|moment| moment.buffer_s) / 20.0).ceil() * 20.0,
    };

    let content = html! {
        p {
            "Both clients play three minutes at 5 Mbit/s from three nodes, in simulated time. "
            @if let Scenario::Profile(_, affected) = scenario {
                "The network of " (counted(*affected, "node")) " is “" (name) "”. "
            } @else {
                "The bandwidths follow the recorded traces “" (name) "”. "
            }
            "Of " (seeds) " runs, this one has the median difference in waiting time."
        }
        .pair { @for playback in &playbacks { (playback.chart(&scale)) } }
        p { span.sent { "Blue" } " is the video in the buffer, and " span.bad { "red" } " is a stall." }
    };
    Page { name, content }
}

/// A run that flatters neither scheduler.
fn median_seed(scenario: &Scenario, seeds: usize) -> usize {
    let gain_s = |seed| {
        let [smart, naive] = COMPARED.map(|scheduler| play(scenario, scheduler, seed));
        naive.startup_s + naive.stall_s - smart.startup_s - smart.stall_s
    };
    let mut gains: Vec<_> = (0..seeds).map(gain_s).enumerate().collect();
    gains.sort_by(|(_, a), (_, b)| a.total_cmp(b));
    gains[seeds / 2].0
}

impl Playback {
    fn simulate(scenario: &Scenario, scheduler: Scheduler, seed: usize) -> Self {
        let mut moments: Vec<Moment> = Vec::new();
        let outcome = play_watched(scenario, scheduler, seed, &mut |now| {
            if moments.last().is_none_or(|last| {
                last.phase != now.phase || now.at_s - last.at_s >= POINT_INTERVAL_S
            }) {
                moments.push(now);
            }
        });
        Self { scheduler, moments, outcome }
    }

    fn chart(&self, scale: &Scale) -> Html {
        let x = |moment: &Moment| moment.at_s / scale.time_s * WIDTH;
        let y = |moment: &Moment| HEIGHT - moment.buffer_s / scale.buffer_s * HEIGHT;
        let outline: Vec<_> =
            self.moments.iter().map(|it| format!("L{:.1} {:.1}", x(it), y(it))).collect();

        let phases = self.moments.chunk_by(|a, b| a.phase == b.phase);
        let stalls = phases
            .filter(|phase| phase[0].phase == Phase::Rebuffering)
            .map(|stall| x(&stall[0])..x(&stall[stall.len() - 1]));
        let Outcome { startup_s, stall_s, stalls: count, .. } = self.outcome;

        html! {
            section {
                h2 { (self.scheduler.as_str()) }
                p { (format!("It starts after {startup_s:.1} s and has {}, {stall_s:.1} s in total.", counted(count, "stall"))) }
                svg viewBox=(VIEW_BOX) role="img" aria-label="The buffer over time" {
                    @for share in [0.0, 0.25, 0.5, 0.75, 1.0] {
                        @let level = HEIGHT - share * HEIGHT;
                        line.guide x2=(WIDTH) y1=(level) y2=(level) {}
                        text x="-24" y=(level + 4.0) { (share * scale.buffer_s) " s" }
                        text x=(share * WIDTH) y=(HEIGHT + 20.0) { (share * scale.time_s) " s" }
                    }
                    @for stall in stalls {
                        rect.stall x=(stall.start) width=((stall.end - stall.start).max(1.0)) height=(HEIGHT) {}
                    }
                    path.buffer d={ "M0 " (HEIGHT) (outline.concat()) "V" (HEIGHT) } {}
                }
            }
        }
    }
}
