//! Stripe encoding and reconstruction of two members, compared with ISA-L: 2 MiB chunks, one
//! thread.
//!
//! A single stripe stays in the CPU cache, like freshly received chunks; several stripes come from
//! memory. Thread CPU time is measured, so other load does not matter.

use std::time::Duration;

use nix::sys::{
    resource::{UsageWho, getrusage},
    time::TimeValLike,
};
use vs_core::{
    limit::{STRIPE_DATA_MAX, STRIPE_PARITY_MAX},
    stripe,
};

use crate::{
    BenchContext, CHUNK_BYTES,
    common::{
        BenchResult,
        disk::random_bytes,
        table::{Row, Samples, Target, mb_per_s, print_line, run_alternating},
    },
    isal::Isal,
};

/// Stripes that are coded in turn: 10 MiB each, with all members.
const PLACES: [(usize, &str); 2] = [(1, "in cache"), (12, "in memory")];
const TARGET: Target = Target::AtLeast(1.0);
/// The lost members. Data costs more to rebuild than parity.
const LOST: [usize; STRIPE_PARITY_MAX] = [0, 1];

pub(crate) fn measure(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    let isal = match Isal::open(STRIPE_DATA_MAX, STRIPE_PARITY_MAX) {
        Ok(isal) => Some(isal),
        Err(why) => {
            print_line(&format!("ISA-L is not available for comparison: {why}"));
            None
        }
    };
    for (count, place) in PLACES {
        let stripes = (0..count as u64)
            .map(|nth| Stripe::new(nth, isal.as_ref()))
            .collect::<BenchResult<Vec<_>>>()?;
        encode(lab, stripes.clone(), isal.as_ref(), place)?;
        rebuild(lab, stripes, isal.as_ref(), place)?;
    }
    Ok(())
}

/// Data, and the parity of each implementation.
#[derive(Clone)]
struct Stripe {
    data: Vec<Vec<u8>>,
    parity: Vec<Vec<u8>>,
    peer_parity: Vec<Vec<u8>>,
}

impl Stripe {
    fn new(nth: u64, isal: Option<&Isal>) -> BenchResult<Self> {
        let seed = nth * STRIPE_DATA_MAX as u64;
        let data: Vec<_> = (seed..seed + STRIPE_DATA_MAX as u64)
            .map(|seed| random_bytes(seed, CHUNK_BYTES))
            .collect();
        let mut peer_parity = vec![vec![0; CHUNK_BYTES]; STRIPE_PARITY_MAX];
        isal.map_or(Ok(()), |isal| isal.encode(&data, &mut peer_parity))?;
        Ok(Self { parity: stripe::encode(&data, STRIPE_PARITY_MAX), peer_parity, data })
    }

    /// The surviving members.
    fn left<'a>(&'a self, parity: &'a [Vec<u8>]) -> Vec<Option<&'a Vec<u8>>> {
        let all = self.data.iter().chain(parity).enumerate();
        all.map(|(at, member)| (!LOST.contains(&at)).then_some(member)).collect()
    }

    fn check(&self, results: &[Vec<u8>]) -> BenchResult<()> {
        match LOST.iter().zip(results).all(|(at, result)| *result == self.data[*at]) {
            true => Ok(()),
            false => Err("the rebuilt data differs from the original".into()),
        }
    }
}

fn encode(
    lab: &mut BenchContext<'_>,
    mut stripes: Vec<Stripe>,
    isal: Option<&Isal>,
    place: &str,
) -> BenchResult<()> {
    let mut peer_stripes = stripes.clone();
    let ours = |nth: usize| {
        let at = nth % stripes.len();
        let Stripe { data, parity, .. } = &mut stripes[at];
        Ok(stripe::encode_into(data, parity)?)
    };
    let peer = isal.map(|isal| {
        |nth: usize| {
            let at = nth % peer_stripes.len();
            let Stripe { data, peer_parity, .. } = &mut peer_stripes[at];
            isal.encode(data, peer_parity)
        }
    });
    compare(lab, &format!("encode RS(3+2) of 2 MiB, {place}"), ours, peer)
}

fn rebuild(
    lab: &mut BenchContext<'_>,
    stripes: Vec<Stripe>,
    isal: Option<&Isal>,
    place: &str,
) -> BenchResult<()> {
    let lengths = [u32::try_from(CHUNK_BYTES)?; STRIPE_DATA_MAX + STRIPE_PARITY_MAX];
    let mut results = vec![vec![vec![0; CHUNK_BYTES]; LOST.len()]; stripes.len()];
    let mut peer_results = results.clone();

    let ours = |nth: usize| {
        let at = nth % stripes.len();
        let left = stripes[at].left(&stripes[at].parity);
        Ok(stripe::rebuild_into(&left, &lengths, STRIPE_DATA_MAX, &LOST, &mut results[at])?)
    };
    let peer = isal.map(|isal| {
        |nth: usize| {
            let at = nth % stripes.len();
            let left = stripes[at].left(&stripes[at].peer_parity);
            let left: Vec<_> =
                left.iter().enumerate().filter_map(|(at, member)| Some((at, (*member)?))).collect();
            isal.rebuild(&left, &LOST, &mut peer_results[at])
        }
    });

    compare(lab, &format!("rebuild two of RS(3+2) of 2 MiB, {place}"), ours, peer)?;
    stripes[0].check(&results[0])?;
    isal.map_or(Ok(()), |_| stripes[0].check(&peer_results[0]))
}

fn compare(
    lab: &mut BenchContext<'_>,
    what: &str,
    mut ours: impl FnMut(usize) -> BenchResult<()>,
    peer: Option<impl FnMut(usize) -> BenchResult<()>>,
) -> BenchResult<()> {
    let rounds = lab.effort.rounds;
    let seconds = lab.effort.coding_s;
    let mut ours = |_| rate(seconds, &mut ours);
    let (ours, peer) = match peer {
        Some(mut peer) => {
            let (ours, peer) = run_alternating(rounds, ours, |_| rate(seconds, &mut peer))?;
            (ours, Some(peer))
        }
        None => ((0..rounds).map(&mut ours).collect::<BenchResult<Samples>>()?, None),
    };

    let peer = peer.as_ref().map(|peer| ("ISA-L", peer));
    lab.table.row(&Row {
        what,
        unit: "MB/s of data",
        ours: &ours,
        peer,
        target: peer.map(|_| TARGET),
    });
    Ok(())
}

/// Codes stripes for `seconds`. Returns MB/s of data.
fn rate(seconds: f64, code: &mut impl FnMut(usize) -> BenchResult<()>) -> BenchResult<f64> {
    let began = spent()?;
    let mut stripes = 0;
    while spent()? - began < Duration::from_secs_f64(seconds) {
        code(stripes)?;
        stripes += 1;
    }
    Ok(mb_per_s(stripes * STRIPE_DATA_MAX * CHUNK_BYTES, spent()? - began))
}

/// CPU time of this thread.
fn spent() -> BenchResult<Duration> {
    let usage = getrusage(UsageWho::RUSAGE_THREAD)?;
    let us = usage.user_time().num_microseconds() + usage.system_time().num_microseconds();
    Ok(Duration::from_micros(u64::try_from(us)?))
}
