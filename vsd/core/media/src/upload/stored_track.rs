//! Reads the stored tracks of an asset that an upload duplicates or replaces, wherever they are.

use bytes::Bytes;
use vs_core::{
    bucket::StoreError,
    error::{ErrorCode, Failure},
    manifest::{Part, Track},
    tier::Object,
};
use vsd_core_cluster::{
    cluster::{
        MetaState, NodeHost,
        read::{ChunkReader, require_part},
    },
    tier::{
        check::{record_failed_read, record_verified},
        client::{SHORT_RETRY_TIMEOUT, TierClient},
    },
};
use vsd_core_state::meta::{
    Command,
    table::{AssetRecord, tiers::LossCause},
};

/// Why a track cannot be read.
#[derive(Debug)]
pub(super) enum ReadError {
    /// No node and no store will ever return it.
    Lost(Failure),
    /// A node or a store that is away may still have it.
    Unavailable(Failure),
}

impl<E: Into<Failure>> From<E> for ReadError {
    fn from(error: E) -> Self {
        Self::Unavailable(error.into())
    }
}

/// Passes the checked chunks of a stored track to `take`, in their order.
pub(super) async fn read_track<N: NodeHost>(
    node: &N,
    asset: &AssetRecord,
    track: &Track,
    mut take: impl FnMut(Bytes) + Send,
) -> Result<(), ReadError> {
    for no in 0..track.parts.len() {
        let part = require_part(&node.local_state().view(), asset.id, asset.version, track, no)?;
        if part.tiered.is_none() {
            read_from_nodes(node, asset, &part, &mut take).await?;
        }
        for object in part.objects(asset.id) {
            read_from_tier(node, asset, &object).await?.into_iter().for_each(&mut take);
        }
    }
    Ok(())
}

async fn read_from_nodes<N: NodeHost>(
    node: &N,
    asset: &AssetRecord,
    part: &Part,
    take: &mut (impl FnMut(Bytes) + Send),
) -> Result<(), ReadError> {
    let AssetRecord { id, scheme, placement_epoch, .. } = *asset;
    let reader = ChunkReader::new(node, &node.local_state().view(), id, scheme, placement_epoch)?;

    for chunk in part.chunks() {
        let failure = match reader.chunk(part, chunk).await {
            Ok(bytes) => {
                take(bytes);
                continue;
            }
            Err(failure) => failure,
        };

        let may_come_back = !asset.damaged || reader.has_silent_node();
        return Err(if may_come_back {
            ReadError::Unavailable(failure)
        } else {
            ReadError::Lost(failure)
        });
    }
    Ok(())
}

async fn read_from_tier<N: NodeHost>(
    node: &N,
    asset: &AssetRecord,
    object: &Object,
) -> Result<Vec<Bytes>, ReadError> {
    let is_given_up = asset.objects.loss_cause == Some(LossCause::GivenUp);
    let failed = |failure: Failure, is_lost: bool| {
        if is_lost { ReadError::Lost(failure) } else { ReadError::Unavailable(failure) }
    };

    let tier = asset.tier().ok_or_else(|| Failure::new(ErrorCode::Internal, "it has no tier"))?;
    let client = TierClient::open(node, tier, SHORT_RETRY_TIMEOUT).await;
    let client = client.map_err(|failure| failed(failure, is_given_up))?;
    let error = match client.read_object(object).await {
        Ok(chunks) => return Ok(chunks),
        Err(error) => error,
    };

    record_failed_read(&client, object.key, &error).await?;
    let is_lost = match error {
        StoreError::Missing | StoreError::Changed => true,
        // An operator can still get it out of the archive.
        StoreError::Withheld(_) => false,
        StoreError::Transient(_) | StoreError::Lasting(_) => {
            asset.lost_object == Some(object.key.id) && client.tier.is_readable()
        }
    };
    Err(failed(error.into(), is_lost || is_given_up))
}

/// Reads all that is stored of an asset. Returns why that has failed, if it has. An upload of the
/// same file is then no duplicate of it.
///
/// # Errors
/// When the result cannot be recorded.
pub async fn verify_asset<N: NodeHost>(
    node: &N,
    asset: &AssetRecord,
) -> Result<Option<Failure>, Failure> {
    for track in asset.tierable_tracks() {
        let Err(error) = read_track(node, asset, track, drop).await else { continue };
        let (ReadError::Lost(failure) | ReadError::Unavailable(failure)) = error;

        // A read from a tier has recorded its own failure.
        if track.tier().is_none() {
            let assets = vec![asset.id];
            node.propose(Command::AssetsUnreadable { assets, is_unreadable: true }).await?;
        }
        return Ok(Some(failure));
    }

    if asset.tier().is_some() {
        record_verified(node, asset).await?;
    }
    Ok(None)
}
