//! Tells what a setting of the policy of tiers will move, and what that costs.

use vs_client::rpc;
use vs_core::{
    error::Failure,
    text::{counted, sanitize},
};
use vs_wire::v1;
use vsctl_terminal::{app::App, output::human};

use crate::tables::tier::requests;

const SETTINGS: [&str; 3] = ["tier.auto", "tier.after", "tier.full_percent"];

/// `None` for other settings. To be asked before the change, after which the policy acts at once.
pub(crate) async fn effect_of(
    name: &str,
    value: u64,
    app: &App,
) -> Result<Option<String>, Failure> {
    if !SETTINGS.contains(&name) || (name, value) == ("tier.auto", 0) {
        return Ok(None);
    }

    let request = v1::PlanTiersRequest { settings: [(name.to_owned(), value)].into() };
    let plan = app.query(request, rpc!(tiers.plan_tiers)).await?;
    if plan.tier.is_empty() {
        return Ok(Some("! nothing moves without a default tier: `vsctl tier add`, or `vsctl tier set NAME --default`".to_owned()));
    }

    let sent = plan.sent.unwrap_or_default();
    let back = plan.brought_back.unwrap_or_default();
    let amount = |of: v1::TierAmount| {
        format!("{} ({})", counted(of.videos, "video"), human::bytes(&app.style, of.bytes))
    };
    Ok(Some(format!(
        "{} sends {} to tier {} and brings {} back, in {}",
        if plan.is_on { "this" } else { "once tier.auto is on, this" },
        amount(sent),
        sanitize(&plan.tier),
        amount(back),
        requests(sent.objects, sent.objects + back.objects)
    )))
}
