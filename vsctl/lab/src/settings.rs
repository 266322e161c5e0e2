//! Settings of the cluster that a lab changes while it runs.

use vs_client::rpc;
use vs_core::error::Failure;
use vs_wire::v1;
use vsctl_base::calls::fetch_settings;
use vsctl_terminal::app::App;

/// Runs `lab` with these settings, and then restores their earlier values, even if it has failed.
pub(crate) async fn with_settings<T>(
    changes: &[(&str, u64)],
    app: &App,
    lab: impl Future<Output = anyhow::Result<T>>,
) -> anyhow::Result<T> {
    let mut earlier = fetch_settings(app).await?;
    earlier.retain(|setting| changes.iter().any(|(name, _)| *name == setting.name));

    let names: Vec<_> = changes.iter().map(|(name, _)| *name).collect();
    let previous_message = app.ui.set_interrupt_message(Some(format!(
        "interrupted; a test video and changes to {} were left behind: see `vsctl ls` and `vsctl settings ls`",
        names.join(", ")
    )));

    let result = async {
        for (name, value) in changes {
            set(name, Some(*value), app).await?;
        }
        lab.await
    }
    .await;

    for setting in earlier {
        set(&setting.name, setting.is_set.then_some(setting.value), app).await?;
    }
    app.ui.set_interrupt_message(previous_message);
    result
}

async fn set(name: &str, value: Option<u64>, app: &App) -> Result<(), Failure> {
    let request = v1::SetSettingRequest { name: name.to_owned(), value, dry_run: false };
    app.mutate(request, rpc!(admin.set_setting)).await.map(drop)
}
