//! `vsctl whoami`: the account and the library that commands go to.

use clap::Args;
use serde_json::Value;
use vs_core::error::Exit;
use vs_json::values::{Timestamp, non_empty};
use vs_wire::v1;
use vsctl_base::calls::identity;
use vsctl_terminal::{
    app::App,
    output::{
        self,
        human::{comma_separated, text, timestamp, when_of},
        schema::{Schema, keys, row},
        style::Style,
    },
};

/// Show the current account and library
#[derive(Args, Debug)]
#[command(after_help = "Examples:\n  vsctl whoami\n  vsctl whoami -o json")]
pub(crate) struct WhoamiArgs {}

row! {
    struct IdentityRow(identity: &v1::Identity, token: &v1::TokenInfo, app: &App) {
        user: Option<String> = non_empty(&token.account),
        scopes: Vec<String> = token.scopes.clone(),
        expires_at: Option<Timestamp> = token.expires_at_ms.and_then(timestamp),
        cluster_id: String = identity.cluster_id.clone(),
        endpoint: String = app.cluster().addr(),
        context: Option<String> = app.connection.context_name().map(str::to_owned),
    }
}

static IDENTITY: Schema = Schema { id: "user", keys: keys::<IdentityRow>, columns: &[] };

/// Runs `vsctl whoami`.
pub(crate) async fn run(app: &App) -> anyhow::Result<Exit> {
    let identity = identity(app).await?;
    let row = IdentityRow::new(&identity, &identity.token.clone().unwrap_or_default(), app);
    output::item(&app.style, &IDENTITY, &row, render_text)?;
    Ok(Exit::Ok)
}

fn render_text(row: &Value, style: &Style) -> String {
    let mut lines = if row["user"].is_null() {
        vec!["user      none: this library does not require login".to_owned()]
    } else {
        vec![
            format!("user      {}", text(row, "user")),
            format!("scopes    {}", comma_separated(row, "scopes")),
            format!("expires   {}", when_of(row, "expires_at", style)),
        ]
    };
    lines.push(format!("library   {} at {}", text(row, "cluster_id"), text(row, "endpoint")));
    lines.push(format!("context   {}", text(row, "context")));
    lines.join("\n") + "\n"
}
