//! Starts, stops and awaits the scrub of tiers, which the leader runs.

use std::time::Duration;

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    text::{counted, sanitize},
};
use vs_wire::v1::{self, scrub_tier_request::Action};
use vsctl_base::calls::fetch_tiers;
use vsctl_terminal::{app::App, output::human};

const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// A pass that runs goes on, since what it has read was paid for.
pub(crate) async fn start(tiers: &[v1::Tier], app: &App) -> Result<(), Failure> {
    resume(tiers, app).await?;
    for tier in tiers.iter().filter(|tier| !tier.is_scrubbing) {
        control(tier, Action::Start, app).await?;
        let size = human::bytes(&app.style, tier.stored.unwrap_or_default().bytes);
        let what = sanitize(&format!("{size} from tier {}, at tier.scrub_rate", tier.name));
        app.report_change(&format!("read {what}"), &format!("reading {what}"));
    }
    Ok(())
}

pub(crate) async fn stop(tiers: &[v1::Tier], app: &App) -> Result<(), Failure> {
    for tier in tiers.iter().filter(|tier| tier.is_scrubbing) {
        control(tier, Action::Stop, app).await?;
        print_done("stop", "stopped", tier, app);
    }
    Ok(())
}

pub(crate) async fn pause(tiers: &[v1::Tier], app: &App) -> Result<(), Failure> {
    for tier in tiers {
        control(tier, Action::Pause, app).await?;
        print_done("pause", "paused", tier, app);
    }
    Ok(())
}

pub(crate) async fn resume(tiers: &[v1::Tier], app: &App) -> Result<(), Failure> {
    for tier in tiers.iter().filter(|tier| tier.is_scrub_paused) {
        control(tier, Action::Resume, app).await?;
        print_done("resume", "resumed", tier, app);
    }
    Ok(())
}

/// Scripts find the same in `vsctl tier ls`.
pub(crate) fn print_status(tiers: &[v1::Tier], app: &App) {
    for tier in tiers {
        let state = match tier {
            v1::Tier { is_scrub_paused: true, .. } => "paused",
            v1::Tier { is_scrubbing: true, .. } => "running",
            _ => "idle",
        };
        app.ui.message(&sanitize(&format!("the scrub of tier {} is {state}", tier.name)));
    }
}

fn print_done(verb: &str, past: &str, tier: &v1::Tier, app: &App) {
    let what = sanitize(&format!("the scrub of tier {}", tier.name));
    app.report_change(&format!("{verb} {what}"), &format!("{past} {what}"));
}

async fn control(tier: &v1::Tier, action: Action, app: &App) -> Result<v1::Tier, Failure> {
    let request = v1::ScrubTierRequest {
        name: tier.name.clone(),
        action: action.into(),
        dry_run: app.dry_run,
    };
    app.mutate(request, rpc!(tiers.scrub_tier)).await
}

/// Waits until the passes of these tiers have ended, and returns the tiers as they are then.
pub(crate) async fn await_end(tiers: &[v1::Tier], app: &App) -> Result<Vec<v1::Tier>, Failure> {
    let mut ended = Vec::new();
    for before in tiers {
        let mut told_error = String::new();
        let after = loop {
            let now = fetch_tiers(app).await?.into_iter().find(|tier| tier.name == before.name);
            let Some(tier) = now.as_ref().filter(|tier| tier.is_scrubbing) else { break now };

            let error = if tier.error.is_empty() { &tier.scrub_error } else { &tier.error };
            if !error.is_empty() && *error != told_error {
                app.ui.message(&sanitize(&format!("! waiting for tier {}: {error}", tier.name)));
                told_error.clone_from(error);
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        };

        let Some(after) = after.filter(|after| after.scrubbed_at_ms != before.scrubbed_at_ms)
        else {
            return Err(Failure::new(
                ErrorCode::Conflict,
                format!("the scrub of tier {} was stopped", before.name),
            ));
        };
        ended.push(v1::Tier { unneeded: before.unneeded, ..after });
    }
    Ok(ended)
}

pub(crate) fn check_undamaged(tiers: &[v1::Tier]) -> Result<(), Failure> {
    let Some(tier) = tiers.iter().find(|tier| tier.damaged_videos > 0) else { return Ok(()) };
    let what = format!(
        "missing, modified or unreadable objects for {} in tier {}",
        counted(tier.damaged_videos, "video"),
        tier.name
    );
    Err(Failure::new(ErrorCode::Integrity, what)
        .hint("`vsctl status` lists the videos; restore them from a backup, or upload them again"))
}
