//! Starts, pauses and resumes the work in the background: repair, rebalancing and maintenance.
//!
//! Such an order is no command in the log, so its entry in the audit log is made here.

use vs_core::error::Failure;
use vs_wire::v1;
use vsd_base::{boxed, call::Call};

use crate::service::AdminService;

impl AdminService {
    /// Gives an order to the leader's repair, and returns what that does now.
    #[boxed]
    pub(crate) async fn command_repair(
        &self,
        call: &Call,
        request: v1::OrderRepairRequest,
    ) -> Result<v1::RepairStatusResponse, Failure> {
        if !request.dry_run {
            call.audit(format!("{:?}", request.action()));
        }
        self.repair.control_repair(request).await
    }

    /// Gives an order to the leader's rebalancing, and returns what that does now.
    #[boxed]
    pub(crate) async fn command_rebalance(
        &self,
        call: &Call,
        request: v1::OrderRebalanceRequest,
    ) -> Result<v1::RebalanceStatusResponse, Failure> {
        if !request.dry_run {
            call.audit(format!("{:?}", request.action()));
        }
        self.repair.control_rebalance(request).await
    }

    /// Gives an order to the scrub or the compaction of this node.
    #[boxed]
    pub(crate) async fn command_maintenance(
        &self,
        call: &Call,
        request: v1::OrderCareRequest,
    ) -> Result<v1::OrderCareResponse, Failure> {
        if !request.dry_run {
            call.audit(format!("{:?} {:?}", request.job(), request.action()));
        }
        self.maintenance.control(request).await
    }
}
