//! Reed-Solomon coding of stripes: parity from data, and lost members from enough others.
//!
//! A member is a linear combination of any `data` others. The library only computes the
//! coefficients, by coding unit vectors. The bytes are then combined in place, block by block:
//! nothing is copied or padded, each block stays in the cache, and only the wanted members are
//! computed.
//!
//! With three data members, the first parity is their sum (XOR). So each data member, too, is the
//! sum of the first parity and the others, without any multiplication. A scheme with one parity
//! chunk has just the first of the two.
//!
//! Invariants:
//! - Members count as padded with zeros to the longest. Padding is never stored or sent.
//! - The same members give the same parity on every machine, with and without vector instructions.
//!
//! # Vector instructions
//!
//! On x86-64 the library's C code is always compiled for Haswell and would crash on an older
//! processor. Only [`galois_8::mul_slice`] and [`galois_8::mul_slice_xor`] call it. So the
//! coefficients use a field without these, and the processor is checked before bytes are combined;
//! an older one uses a lookup table. On other architectures the library needs no special processor.

use std::sync::OnceLock;

use reed_solomon_erasure::{Field, ReedSolomon, galois_8};

use crate::{
    group::ChunkGroup,
    hash::Hash,
    limit::{CHUNK_BYTES_MAX, STRIPE_DATA_MAX, STRIPE_PARITY_MAX},
};

/// Bytes of each member that are combined at a time: so few that the processor prefetches all
/// members side by side.
const BLOCK_BYTES: usize = 1 << 10;

// With this variable the C code may need a processor that cannot be checked at run time.
const _: () = assert!(
    option_env!("RUST_REED_SOLOMON_ERASURE_ARCH").is_none(),
    "RUST_REED_SOLOMON_ERASURE_ARCH must not be set: V-Stack checks the processor at run time"
);

const WRONG_NUMBER: &str = "wrong number of members";

/// Why members cannot be rebuilt.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StripeError {
    #[error("not enough stripe members: have {have}, need {need}")]
    TooFew { have: usize, need: usize },
    #[error("invalid stripe: {0}")]
    Malformed(&'static str),
    /// The stripe was written wrongly: only intact copies of the members themselves help.
    #[error("rebuilt stripe member {0} does not match its hash")]
    HashMismatch(usize),
}

/// One or two parity chunks for 1 to 3 data members, as long as the longest of them. Empty for any other numbers.
#[must_use]
pub fn encode<B: AsRef<[u8]>>(data: &[B], parity_count: usize) -> Vec<Vec<u8>> {
    let mut parity = vec![Vec::new(); parity_count];
    match encode_into(data, &mut parity) {
        Ok(()) => parity,
        Err(_) => Vec::new(),
    }
}

/// Computes the parity of 1 to 3 data members into the caller's buffers, since allocating costs more than encoding.
///
/// # Errors
/// When there are not 1 to 3 data members, or not 1 or 2 buffers.
pub fn encode_into<B: AsRef<[u8]>>(data: &[B], parity: &mut [Vec<u8>]) -> Result<(), StripeError> {
    if !(1..=STRIPE_PARITY_MAX).contains(&parity.len()) {
        return Err(StripeError::Malformed(WRONG_NUMBER));
    }

    let inputs: Vec<_> = data.iter().map(AsRef::as_ref).collect();
    let from: Vec<_> = (0..data.len()).collect();
    let wanted: Vec<_> = (data.len()..data.len() + parity.len()).collect();
    let longest = inputs.iter().map(|input| input.len()).max().unwrap_or(0);
    let lengths = vec![longest; parity.len()];
    combine(&inputs, &combinations(data.len(), &from, &wanted)?, &lengths, parity);
    Ok(())
}

/// Rebuilds the `wanted` members of a stripe from at least `data` others. `lengths` has the lengths
/// of all members: data first, then parity.
///
/// Wrong input gives a wrong result: the caller must verify the hash (INT-1).
///
/// # Errors
/// When there are too few members, or the stripe is invalid.
pub fn rebuild<B: AsRef<[u8]>>(
    members: &[Option<B>],
    lengths: &[u32],
    data: usize,
    wanted: &[usize],
) -> Result<Vec<Vec<u8>>, StripeError> {
    let mut results = vec![Vec::new(); wanted.len()];
    rebuild_into(members, lengths, data, wanted, &mut results)?;
    Ok(results)
}

/// Rebuilds the `wanted` members of a stripe into the caller's buffers, one for each member.
///
/// # Errors
/// As for [`rebuild`].
pub fn rebuild_into<B: AsRef<[u8]>>(
    members: &[Option<B>],
    lengths: &[u32],
    data: usize,
    wanted: &[usize],
    results: &mut [Vec<u8>],
) -> Result<(), StripeError> {
    let lengths: Vec<_> =
        lengths.iter().map(|length| usize::try_from(*length).unwrap_or(usize::MAX)).collect();
    if !(data + 1..=data + STRIPE_PARITY_MAX).contains(&members.len())
        || lengths.len() != members.len()
        || results.len() != wanted.len()
    {
        return Err(StripeError::Malformed(WRONG_NUMBER));
    }
    if lengths.iter().any(|length| *length > CHUNK_BYTES_MAX)
        || wanted.iter().any(|at| *at >= members.len())
    {
        return Err(StripeError::Malformed("member index or length out of range"));
    }

    let present =
        members.iter().enumerate().filter_map(|(at, member)| Some((at, member.as_ref()?.as_ref())));
    let (from, inputs): (Vec<_>, Vec<_>) = present.take(data).unzip();
    if from.len() < data {
        return Err(StripeError::TooFew { have: from.len(), need: data });
    }
    if from.iter().zip(&inputs).any(|(at, input)| input.len() != lengths[*at]) {
        return Err(StripeError::Malformed("wrong member length"));
    }

    let lengths: Vec<_> = wanted.iter().map(|at| lengths[*at]).collect();
    combine(&inputs, &combinations(data, &from, wanted)?, &lengths, results);
    Ok(())
}

impl ChunkGroup {
    /// Returns the `wanted` members and rebuilds them if necessary. Their hashes are verified
    /// (INT-1).
    ///
    /// # Errors
    /// When there are too few members, or a result does not match its hash.
    pub fn rebuild<B: AsRef<[u8]>>(
        &self,
        members: &[Option<B>],
        wanted: &[usize],
    ) -> Result<Vec<Vec<u8>>, StripeError> {
        let lengths: Vec<_> = self.members.iter().map(|member| member.bytes).collect();
        // If all wanted members are given, they are only verified.
        let given =
            wanted.iter().map(|member| Some(members.get(*member)?.as_ref()?.as_ref().to_vec()));
        let rebuilt = match given.collect() {
            Some(given) => given,
            None => rebuild(members, &lengths, self.data_count, wanted)?,
        };

        for (member, bytes) in wanted.iter().zip(&rebuilt) {
            if Hash::of(bytes) != self.members[*member].hash {
                return Err(StripeError::HashMismatch(*member));
            }
        }
        Ok(rebuilt)
    }
}

/// How to compute a member from others.
#[derive(Clone, Debug)]
enum LinearCombination {
    Sum(Vec<Term>),
    /// The factor of each input.
    Products(Vec<u8>),
}

#[derive(Clone, Copy, Debug)]
enum Term {
    Input(usize),
    /// An earlier result.
    Result(usize),
}

/// For each `wanted` member, how to compute it from the members `from`: `data` of them, in order.
fn combinations(
    data: usize,
    from: &[usize],
    wanted: &[usize],
) -> Result<Vec<LinearCombination>, StripeError> {
    let all_data: Vec<_> = (0..data).collect();
    let first_parity = coefficients(data, &all_data, &[data])?.concat();
    let first_parity_is_sum = first_parity.iter().all(|factor| *factor == 1);

    let mut combinations = Vec::new();
    for (nth, factors) in coefficients(data, from, wanted)?.into_iter().enumerate() {
        // A sum needs no multiplication, so it is preferred.
        let terms = if first_parity_is_sum {
            sum_terms(data, from, &wanted[..nth], wanted[nth])
        } else {
            None
        };
        combinations.push(match terms {
            Some(terms) => LinearCombination::Sum(terms),
            None => LinearCombination::Products(factors),
        });
    }
    Ok(combinations)
}

/// Among the data and the first parity, each member is the sum of all others. Returns those others
/// if each is an input (`from`) or an `earlier` result.
fn sum_terms(data: usize, from: &[usize], earlier: &[usize], member: usize) -> Option<Vec<Term>> {
    if member > data {
        return None;
    }
    let term = |at: usize| {
        let input = from.iter().position(|have| *have == at).map(Term::Input);
        input.or_else(|| earlier.iter().position(|have| *have == at).map(Term::Result))
    };
    (0..=data).filter(|at| *at != member).map(term).collect()
}

/// For each `wanted` member, the factors of the members `from`: `data` of them, in order.
fn coefficients(
    data: usize,
    from: &[usize],
    wanted: &[usize],
) -> Result<Vec<Vec<u8>>, StripeError> {
    static CODECS: [OnceLock<Option<ReedSolomon<Bytewise>>>; STRIPE_DATA_MAX] =
        [const { OnceLock::new() }; STRIPE_DATA_MAX];
    const NO_CODEC: StripeError = StripeError::Malformed("expected 1 to 3 data members");
    let codec = data.checked_sub(1).and_then(|at| CODECS.get(at)).ok_or(NO_CODEC)?;
    let codec = codec
        .get_or_init(|| ReedSolomon::new(data, STRIPE_PARITY_MAX).ok())
        .as_ref()
        .ok_or(NO_CODEC)?;

    // With unit vectors as the given members, each rebuilt member is the list of its factors.
    let mut members = vec![None; data + STRIPE_PARITY_MAX];
    for (i, at) in from.iter().enumerate() {
        let mut unit = vec![0; data];
        unit[i] = 1;
        members[*at] = Some(unit);
    }
    codec
        .reconstruct(&mut members)
        .map_err(|_| StripeError::TooFew { have: from.len(), need: data })?;
    Ok(wanted.iter().filter_map(|at| members[*at].clone()).collect())
}

/// Computes the results, with these lengths.
fn combine(
    inputs: &[&[u8]],
    combinations: &[LinearCombination],
    lengths: &[usize],
    results: &mut [Vec<u8>],
) {
    for (result, length) in results.iter_mut().zip(lengths) {
        // Old content is overwritten. The system provides new buffers as zeroed memory.
        if result.capacity() < *length {
            *result = vec![0; *length];
        }
        result.resize(*length, 0);
    }

    let kernel = Kernel::detect();
    let longest = lengths.iter().copied().max().unwrap_or(0);
    for from in (0..longest).step_by(BLOCK_BYTES) {
        for (nth, combination) in combinations.iter().enumerate() {
            let (before, rest) = results.split_at_mut(nth);
            let to = rest[0].len().min(from + BLOCK_BYTES);
            let Some(block) = rest[0].get_mut(from..to) else { continue };
            match combination {
                LinearCombination::Sum(terms) => {
                    let term = |term: &Term| match term {
                        Term::Input(at) => block_of(inputs[*at], from, to),
                        Term::Result(at) => block_of(&before[*at], from, to),
                    };
                    sum(&[0, 1, 2].map(|nth| terms.get(nth).map_or(&[][..], term)), block);
                }
                LinearCombination::Products(factors) => {
                    let mut terms =
                        inputs.iter().map(|input| block_of(input, from, to)).zip(factors);
                    if let Some((input, factor)) = terms.next() {
                        let (filled, padding) = block.split_at_mut(input.len());
                        kernel.multiply(*factor, input, filled);
                        padding.fill(0);
                    }
                    for (input, factor) in terms {
                        kernel.multiply_add(*factor, input, &mut block[..input.len()]);
                    }
                }
            }
        }
    }
}

/// `out` = the sum of all terms, which may be shorter. The usual case of three whole ones is
/// faster.
fn sum(terms: &[&[u8]], out: &mut [u8]) {
    match terms {
        [a, b, c] if terms.iter().all(|term| term.len() == out.len()) => {
            let terms = a.iter().zip(*b).zip(*c);
            out.iter_mut().zip(terms).for_each(|(out, ((a, b), c))| *out = a ^ b ^ c);
        }
        _ => {
            out.fill(0);
            for term in terms {
                out.iter_mut().zip(*term).for_each(|(out, byte)| *out ^= byte);
            }
        }
    }
}

/// A block of a member, without padding.
fn block_of(member: &[u8], from: usize, to: usize) -> &[u8] {
    &member[from.min(member.len())..to.min(member.len())]
}

/// How to multiply bytes on this processor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kernel {
    Simd,
    Table,
}

impl Kernel {
    #[cfg(target_arch = "x86_64")]
    fn detect() -> Self {
        let is_haswell = is_x86_feature_detected!("avx2")
            && is_x86_feature_detected!("bmi1")
            && is_x86_feature_detected!("bmi2")
            && is_x86_feature_detected!("f16c")
            && is_x86_feature_detected!("fma")
            && is_x86_feature_detected!("lzcnt")
            && is_x86_feature_detected!("movbe")
            && is_x86_feature_detected!("popcnt");
        if is_haswell { Self::Simd } else { Self::Table }
    }

    #[cfg(not(target_arch = "x86_64"))]
    fn detect() -> Self {
        Self::Simd
    }

    /// `out = factor × input`; they are equally long.
    fn multiply(self, factor: u8, input: &[u8], out: &mut [u8]) {
        match self {
            // The library panics on empty input.
            Self::Simd if !input.is_empty() => galois_8::mul_slice(factor, input, out),
            _ => {
                let products = products(factor);
                out.iter_mut()
                    .zip(input)
                    .for_each(|(out, byte)| *out = products[usize::from(*byte)]);
            }
        }
    }

    /// `out += factor × input`; they are equally long.
    fn multiply_add(self, factor: u8, input: &[u8], out: &mut [u8]) {
        match self {
            Self::Simd if !input.is_empty() => galois_8::mul_slice_xor(factor, input, out),
            _ => {
                let products = products(factor);
                out.iter_mut()
                    .zip(input)
                    .for_each(|(out, byte)| *out ^= products[usize::from(*byte)]);
            }
        }
    }
}

/// The products of a factor and every byte.
fn products(factor: u8) -> [u8; 256] {
    let mut products = [0; 256];
    for (byte, product) in (0..=u8::MAX).zip(&mut products) {
        *product = galois_8::mul(factor, byte);
    }
    products
}

/// The library's field without vector instructions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Bytewise;

impl Field for Bytewise {
    const ORDER: usize = galois_8::Field::ORDER;
    type Elem = u8;

    fn add(a: u8, b: u8) -> u8 {
        galois_8::add(a, b)
    }

    fn mul(a: u8, b: u8) -> u8 {
        galois_8::mul(a, b)
    }

    fn div(a: u8, b: u8) -> u8 {
        galois_8::div(a, b)
    }

    fn exp(a: u8, n: usize) -> u8 {
        galois_8::exp(a, n)
    }

    fn zero() -> u8 {
        galois_8::Field::zero()
    }

    fn one() -> u8 {
        galois_8::Field::one()
    }

    fn nth_internal(n: usize) -> u8 {
        galois_8::Field::nth(n)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::{id::AssetId, manifest::ChunkRef};

    fn member(seed: u64, length: usize) -> Vec<u8> {
        let mut state = seed | 1;
        let mut next = || {
            state ^= state << 13;
            state ^= state >> 7;
            state ^= state << 17;
            state.to_be_bytes()[0]
        };
        (0..length).map(|_| next()).collect()
    }

    /// Short lengths, and lengths around the end of a block.
    fn length() -> impl Strategy<Value = usize> {
        prop_oneof![1usize..100, BLOCK_BYTES - 33..BLOCK_BYTES + 33, 1..3 * BLOCK_BYTES]
    }

    proptest! {
        #![proptest_config(ProptestConfig { cases: 64, ..ProptestConfig::default() })]

        #[test]
        fn any_two_members_come_back(lengths in prop::collection::vec(length(), 1..=STRIPE_DATA_MAX), seed: u64) {
            let mut members: Vec<_> = (seed..).zip(&lengths).map(|(seed, length)| member(seed, *length)).collect();
            let data = members.len();
            let parity = encode(&members, 2);
            prop_assert!(parity.iter().all(|chunk| Some(chunk.len()) == lengths.iter().copied().max()));
            members.extend(parity);
            let lengths: Vec<_> = members.iter().map(|member| u32::try_from(member.len()).expect("short")).collect();
            for a in 0..members.len() {
                for b in 0..members.len() {
                    let left = |(at, member): (usize, &Vec<u8>)| (at != a && at != b).then(|| member.clone());
                    let left: Vec<_> = members.iter().enumerate().map(left).collect();
                    let rebuilt = rebuild(&left, &lengths, data, &[b, a]).expect("enough are left");
                    prop_assert!(rebuilt == [members[b].clone(), members[a].clone()], "{a} and {b} of {lengths:?}");
                }
            }
        }

        #[test]
        fn one_parity_chunk_rebuilds_any_member(lengths in prop::collection::vec(length(), 1..=STRIPE_DATA_MAX), seed: u64) {
            let mut members: Vec<_> = (seed..).zip(&lengths).map(|(seed, length)| member(seed, *length)).collect();
            let data = members.len();
            members.extend(encode(&members, 1));
            let lengths: Vec<_> = members.iter().map(|member| u32::try_from(member.len()).expect("short")).collect();
            for lost in 0..=data {
                let mut left: Vec<_> = members.iter().map(Some).collect();
                left[lost] = None;
                prop_assert!(rebuild(&left, &lengths, data, &[lost]) == Ok(vec![members[lost].clone()]), "{lost} of {lengths:?}");
            }
        }

        #[test]
        fn simd_and_table_kernels_agree(factor: u8, length in length(), seed: u64) {
            let (input, old) = (member(seed, length), member(!seed, length));
            let both = [Kernel::Simd, Kernel::Table].map(|kernel| {
                let (mut product, mut sum) = (old.clone(), old.clone());
                if Kernel::detect() == Kernel::Simd || kernel == Kernel::Table {
                    kernel.multiply(factor, &input, &mut product);
                    kernel.multiply_add(factor, &input, &mut sum);
                    return Some((product, sum));
                }
                None
            });
            prop_assert!(both[0].is_none() || both[0] == both[1]);
        }
    }

    /// Parity is stored for years, so it must never change.
    #[test]
    fn parity_is_stable_across_releases() {
        let data = [b"one".as_slice(), b"second", b"3"];
        let hex = |bytes: &Vec<u8>| base16ct::lower::encode_string(bytes);
        assert_eq!(
            encode(&data, 2).iter().map(hex).collect::<Vec<_>>(),
            ["2f0b066f6e64", "5a4f165f5707"]
        );
        assert_eq!(encode(&data[..1], 2), [b"one", b"one"], "parity of one chunk is that chunk");
        let summed = [([0, 1, 2], [4, 3]), ([2, 3, 4], [0, 1])]
            .map(|(from, wanted)| combinations(3, &from, &wanted));
        let is_sum = |recipes: &Result<Vec<_>, _>| {
            matches!(recipes.as_deref(), Ok([_, LinearCombination::Sum(_)]))
        };
        assert!(summed.iter().all(is_sum), "{summed:?}");
        assert_eq!(encode::<&[u8]>(&[], 2), Vec::<Vec<u8>>::new());
    }

    #[test]
    fn rebuild_errors_have_reasons() {
        let few = rebuild(&[Some(b"a"), None, None, None, Some(b"b")], &[1; 5], 3, &[1]);
        assert_eq!(few, Err(StripeError::TooFew { have: 2, need: 3 }));
        let wrong = [
            rebuild(&[Some("a"), None, Some("bb")], &[1; 3], 1, &[3]),
            rebuild(&[Some("aa"), None, None], &[1; 3], 1, &[1]),
            rebuild(&[Some("a"), None], &[1; 2], 0, &[1]),
            rebuild(&[Some("a"); 6], &[1; 6], 4, &[1]),
            rebuild(&[Some("a"), None, None], &[1, u32::MAX, 1], 1, &[1]),
        ];
        assert!(
            wrong.iter().all(|answer| matches!(answer, Err(StripeError::Malformed(_)))),
            "{wrong:?}"
        );
    }

    #[test]
    fn rebuild_rejects_hash_mismatch() {
        let mut members = vec![b"one".to_vec(), b"other".to_vec()];
        members.extend(encode(&members, 2));
        let named = |bytes: &Vec<u8>| ChunkRef {
            hash: Hash::of(bytes),
            bytes: u32::try_from(bytes.len()).expect("short"),
        };
        let mut group =
            ChunkGroup::stripe(AssetId(1), "v0", 0, members.iter().map(named).collect(), 2);
        let left = [None, None, Some(&members[2]), Some(&members[3])];
        assert_eq!(group.rebuild(&left, &[1, 0]), Ok(vec![members[1].clone(), members[0].clone()]));
        group.members[1].hash = Hash::of(b"another");
        assert_eq!(group.rebuild(&left, &[0, 1]), Err(StripeError::HashMismatch(1)));
    }
}
