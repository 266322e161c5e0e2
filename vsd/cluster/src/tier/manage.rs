//! What admins do with tiers.

use uuid::Uuid;
use vs_client::s3::bucket::{SHORT_RETRY_TIMEOUT, list_all, retry};
use vs_core::{
    bucket::{Store, put_checked},
    error::{ErrorCode, Failure},
    text::counted,
    tier::{MARKER_KEY, OBJECTS_FOLDER, ObjectKey},
};
use vs_wire::v1::{self, scrub_tier_request::Action};
use vsd_base::{boxed, call::Call, rpc::previous_response};
use vsd_core_cluster::{
    cluster::NodeHost,
    tier::{
        client::TierClient,
        inventory::{Inventory, give_up},
        marker::Marker,
    },
};
use vsd_core_state::meta::{
    TierCommand,
    table::{Reason, Rejection, Response, tiers::TierRecord},
};

use super::{
    bucket_input::BucketInput,
    service::TierService,
    snapshot_objects::StoredSnapshot,
    status::{bucket_info, describe_all},
};
use crate::host::{buckets::find_tier, io::DaemonHost};

impl TierService {
    #[boxed]
    pub async fn list_tiers(&self, call: &Call) -> Result<v1::TierList, Failure> {
        drop(self.meta.freshest().await);
        let (state, catalog) = self.meta.catalog().await?;
        Ok(v1::TierList { items: describe_all(&state.view(), &catalog, &call.caller)? })
    }

    #[boxed]
    pub async fn add_tier(
        &self,
        call: &Call,
        settings: v1::TierSettings,
    ) -> Result<v1::Tier, Failure> {
        let v1::TierSettings { name, bucket, becomes_default: is_default, claims, dry_run } =
            settings;
        if self.is_repeated(call).await? {
            return self.describe(call, &name).await;
        }

        let input = self.input_for_new_bucket(bucket.unwrap_or_default()).await?;
        let claim = rand::random();
        let add = |access| TierCommand::Add { name: name.clone(), access, claim, is_default };
        self.meta.change(call, add(input.access.clone()), true).await?;
        let unneeded = Some(self.check_prefix(&input, claims).await?);
        if dry_run {
            return Ok(v1::Tier {
                name,
                bucket: Some(bucket_info(input.access)),
                is_claimed: true,
                unneeded,
                ..Default::default()
            });
        }

        call.audit(format!("tier {name} add {}", input.access.spec.place));
        input.probe().await?;
        let access = input.seal(&self.meta).await?;
        self.write_marker(&input.bucket, claim).await?;
        self.meta.change(call, add(access), false).await?;

        let keeps_versions = self.check_versions(&self.find(&name).await?).await;
        Ok(v1::Tier { unneeded, keeps_versions, ..self.describe(call, &name).await? })
    }

    /// Refuses a prefix that is in use. Returns the objects that its new owner will delete.
    async fn check_prefix(
        &self,
        input: &BucketInput,
        claims: bool,
    ) -> Result<v1::TierAmount, Failure> {
        let BucketInput { bucket, access, .. } = input;
        let mut objects = list_all(bucket, OBJECTS_FOLDER, usize::MAX, SHORT_RETRY_TIMEOUT).await?;
        objects.retain(|object| ObjectKey::parse(&object.key).is_some());
        let marker = bucket.find(MARKER_KEY).await?;
        if marker.is_none() {
            bucket.check_unused().await?;
        }

        // One server may have two URLs.
        let place = &access.spec.place;
        let owner = marker.as_deref().and_then(Marker::decode);
        let is_own = owner.is_some_and(|owner| owner.library == self.meta.cluster_id());
        let tiers = self.meta.local().view().tiers()?;
        if let Some(same) = tiers.iter().find(|tier| is_own && tier.access.spec.place == *place) {
            return Err(Failure::new(
                ErrorCode::Conflict,
                format!("{place} is already used by tier {}", same.name),
            )
            .hint(format!("to change its address, run `vsctl tier set {} --url URL`", same.name)));
        }

        // An attempt that was interrupted has left only its marker.
        let is_free = objects.is_empty() && (marker.is_none() || is_own);
        if !is_free && !claims {
            return Err(Failure::new(ErrorCode::Conflict, format!("{place} belongs to another library"))
                .because(format!("it is a tier with {} unknown to this library", counted(objects.len(), "object")))
                .hint("use a different prefix; if that library no longer exists, `--claim` deletes its objects"));
        }
        Ok(v1::TierAmount {
            videos: 0,
            bytes: objects.iter().map(|object| object.bytes).sum(),
            objects: objects.len() as u64,
        })
    }

    #[boxed]
    pub async fn set_tier(
        &self,
        call: &Call,
        settings: v1::TierSettings,
    ) -> Result<v1::Tier, Failure> {
        let v1::TierSettings { name, bucket, becomes_default, dry_run, .. } = settings;
        let tier = self.find(&name).await?;
        let input = self.input_for_changes(tier.access.clone(), bucket.unwrap_or_default()).await?;

        let key_id = tier.access.key.map(|key| key.id);
        if input.key_id().is_some() && input.key_id() != key_id {
            return Err(Failure::new(ErrorCode::Conflict, format!("wrong key for tier {name}"))
                .because(
                    key_id
                        .map_or("it is not encrypted".to_owned(), |id| format!("its key is {id}")),
                )
                .hint("to use a different key, add another tier and move the videos there"));
        }

        // At a wrong server, every video would count as damaged.
        let owner = input.bucket.find(MARKER_KEY).await?.as_deref().and_then(Marker::decode);
        let is_own = owner.is_some_and(|owner| owner.library == self.meta.cluster_id());
        if !is_own && input.access.spec.url != tier.access.spec.url {
            return Err(Failure::new(
                ErrorCode::Conflict,
                format!("tier {name} not found on that server"),
            )
            .hint(format!("copy all of {} there first", tier.access.spec.place)));
        }

        if !dry_run {
            call.audit(format!("tier {name} set"));
            let set = TierCommand::Set {
                tier: tier.id,
                access: input.seal(&self.meta).await?,
                becomes_default,
            };
            self.meta.change(call, set, false).await?;
        }
        self.describe(call, &name).await
    }

    #[boxed]
    pub async fn check_tier(
        &self,
        call: &Call,
        request: v1::TierRequest,
    ) -> Result<v1::Tier, Failure> {
        let client = self.client(&request.name).await?;
        let inventory = Inventory::take(&client).await?;
        if !request.dry_run {
            inventory.check_suspects(&client).await?;
        }

        // A library without a claim writes nothing there, not even a probe.
        if !request.dry_run && client.tier.claim.is_some() {
            client.check_claim().await?;
            client.probe(&Uuid::new_v4().to_string()).await?;
        }

        // What the leader has recorded may be a few seconds old.
        let keeps_versions = self.check_versions(&client.tier).await;
        Ok(v1::Tier {
            unneeded: Some(unneeded_in(&inventory)),
            error: String::new(),
            keeps_versions,
            ..self.describe(call, &request.name).await?
        })
    }

    #[boxed]
    pub async fn scrub_tier(
        &self,
        call: &Call,
        request: v1::ScrubTierRequest,
    ) -> Result<v1::Tier, Failure> {
        let tier = self.find(&request.name).await?.id;
        let command = match request.action() {
            Action::Start => TierCommand::ScrubBegin { tier },
            Action::Stop => TierCommand::ScrubStop { tier },
            Action::Pause => TierCommand::ScrubPause { tier, is_paused: true },
            Action::Resume => TierCommand::ScrubPause { tier, is_paused: false },
        };
        self.meta.change(call, command, request.dry_run).await?;
        self.describe(call, &request.name).await
    }

    #[boxed]
    pub async fn claim_tier(
        &self,
        call: &Call,
        request: v1::TierRequest,
    ) -> Result<v1::Tier, Failure> {
        // The inventory is that of a new claim, under which nothing was written yet.
        let unclaimed = TierRecord { claim: None, ..self.find(&request.name).await? };
        let client = TierClient::for_record(&*self.host, unclaimed, SHORT_RETRY_TIMEOUT).await?;
        let unneeded = Some(unneeded_in(&Inventory::take(&client).await?));

        if !request.dry_run && !self.is_repeated(call).await? {
            call.audit(format!("tier {} claim", request.name));
            let claim = rand::random();
            self.write_marker(&*self.host.open_tier(&client.tier).await?.store, claim).await?;
            self.meta
                .change(call, TierCommand::Claim { tier: client.tier.id, claim }, false)
                .await?;
        }
        Ok(v1::Tier { unneeded, ..self.describe(call, &request.name).await? })
    }

    #[boxed]
    pub async fn give_up_tier(
        &self,
        call: &Call,
        v1::TierRequest { name, dry_run }: v1::TierRequest,
    ) -> Result<v1::Tier, Failure> {
        let tier = self.find(&name).await?;
        if tier.is_readable() {
            return Err(Failure::new(
                ErrorCode::Conflict,
                format!("tier {name} is still reachable"),
            )
            .because("its store responded to the leader's last check")
            .hint(format!("to find lost videos, run `vsctl tier check {name}`")));
        }

        if !dry_run {
            call.audit(format!("tier {name} give up"));
            give_up(&*self.host, tier.id).await?;
        }
        self.describe(call, &name).await
    }

    /// Removes a tier, even one whose store is gone. The response's `error` then says why objects may
    /// be left.
    #[boxed]
    pub async fn remove_tier(
        &self,
        call: &Call,
        request: v1::TierRequest,
    ) -> Result<v1::Tier, Failure> {
        let v1::TierRequest { name, dry_run } = request;
        if self.is_repeated(call).await? {
            return Ok(v1::Tier { name, ..v1::Tier::default() });
        }

        let described = self.describe(call, &name).await?;
        let tier = self.find(&name).await?;
        self.meta.change(call, TierCommand::Remove { tier: tier.id }, dry_run).await?;
        if dry_run {
            return Ok(described);
        }

        call.audit(format!("tier {name} remove"));
        // This goes on if the caller leaves, since nobody would delete the rest.
        let emptied = tokio::spawn(self.clone().empty(tier)).await;
        let failure = emptied.ok().and_then(Result::err);
        Ok(v1::Tier { error: failure.map(|why| why.to_string()).unwrap_or_default(), ..described })
    }

    async fn empty(self, tier: TierRecord) -> Result<(), Failure> {
        // JRN-2: a recovered library must not look for its videos here.
        let removed_at = self.meta.read().await?.applied()?;
        self.meta.flush_journal(removed_at).await?;

        let client = TierClient::for_record(&*self.host, tier, SHORT_RETRY_TIMEOUT).await?;
        client.delete(&Vec::from_iter(client.list(OBJECTS_FOLDER).await?.into_keys())).await?;

        let store = self.host.open_tier(&client.tier).await?.store;
        let snapshots = StoredSnapshot::list(&*store).await?;
        client.delete(&Vec::from_iter(snapshots.into_iter().flat_map(|it| it.keys))).await?;
        client.delete(&[MARKER_KEY]).await
    }

    async fn write_marker(&self, store: &dyn Store, claim: u64) -> Result<(), Failure> {
        let marker = Marker::new(self.meta.cluster_id(), claim).encode();
        Ok(retry(SHORT_RETRY_TIMEOUT, || put_checked(store, MARKER_KEY, marker.clone())).await?)
    }

    /// Whether an earlier attempt of this call has succeeded. Fails as that one has.
    async fn is_repeated(&self, call: &Call) -> Result<bool, Failure> {
        let earlier = previous_response(&self.meta.read().await?.view(), call)?;
        Ok(earlier.map(Response::into_result).transpose()?.is_some())
    }

    pub(super) async fn find(&self, name: &str) -> Result<TierRecord, Failure> {
        find_tier(&self.meta.read().await?.view(), name)
    }

    async fn client(&self, name: &str) -> Result<TierClient<'_, DaemonHost>, Failure> {
        TierClient::open(&*self.host, self.find(name).await?.id, SHORT_RETRY_TIMEOUT).await
    }

    pub(super) async fn describe(&self, call: &Call, name: &str) -> Result<v1::Tier, Failure> {
        let found = self.list_tiers(call).await?.items.into_iter().find(|tier| tier.name == name);
        found.ok_or_else(|| Rejection::from(Reason::NoTier { name: name.to_owned() }).into())
    }
}

fn unneeded_in(inventory: &Inventory) -> v1::TierAmount {
    v1::TierAmount {
        videos: 0,
        bytes: inventory.unneeded_bytes,
        objects: inventory.unneeded.len() as u64,
    }
}
