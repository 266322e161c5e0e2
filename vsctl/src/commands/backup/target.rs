//! Finds a backup by the name of its target, and asks for the secrets, which never leave the nodes.

use std::{path::Path, time::Duration};

use vs_client::{rpc, s3::credentials::Credentials};
use vs_core::{
    error::{ErrorCode, Failure},
    text::sanitize,
};
use vs_wire::v1;
use vsctl_backup::medium::{folder::place_of, place::BackupPlace};
use vsctl_base::key_file::KeyFile;
use vsctl_terminal::app::App;

use crate::commands::access::prompt;

/// How long a library that may not be there is waited for, if the word is a folder too.
const LIBRARY_TIMEOUT: Duration = Duration::from_secs(3);

/// Replaces the name of a target by its place. Returns the target, or `None` if a path was given.
pub(super) async fn resolve(
    place: &mut BackupPlace,
    app: &App,
) -> Result<Option<v1::BackupSchedule>, Failure> {
    let Some(target) = find(&place.dir, app).await? else { return Ok(None) };
    let bucket = target.bucket.clone().unwrap_or_default();
    place.dir = bucket.place.clone().into();

    if target.node.is_none() {
        place.store.fill_from(&bucket, &target.authorities_pem);
        if !place.store.has_credentials() && app.ui.can_prompt() {
            let key_id = app.ask_line(&format!("access key ID for {}:", bucket.place)).await;
            let secret = prompt::ask("secret access key", app).await?;
            place.store.set_credentials(Credentials { key_id, secret, token: None });
        }
    }
    if !bucket.key_id.is_empty() {
        require_key(place, &target.name, &bucket.key_id, app).await?;
    }
    Ok(Some(target))
}

async fn find(word: &Path, app: &App) -> Result<Option<v1::BackupSchedule>, Failure> {
    let Some(name) = word.to_str().filter(|word| !word.contains('/') && !word.starts_with('.'))
    else {
        return Ok(None);
    };

    // A backup in a folder can be read without its library.
    let is_folder = word.exists();
    let listing = app.query(v1::ListBackupSchedulesRequest {}, rpc!(tiers.list_backup_schedules));
    let targets = if is_folder {
        let listed = tokio::time::timeout(LIBRARY_TIMEOUT, listing).await;
        listed.ok().and_then(Result::ok).unwrap_or_default().items
    } else {
        listing
            .await
            .map_err(|failure| {
                failure.because(format!(
                    "`{name}` is no folder, so it was taken for the name of a backup"
                ))
            })?
            .items
    };

    let names = Vec::from_iter(targets.iter().map(|target| target.name.as_str()));
    if !is_folder && !names.is_empty() && !names.contains(&name) {
        let names = names.join(", ");
        app.ui.message(&sanitize(&format!(
            "! `{name}` is taken for a folder; the names of your backups are {names}"
        )));
    }

    let target = targets.into_iter().find(|target| target.name == name);
    match &target {
        Some(v1::BackupSchedule { bucket: Some(bucket), .. }) if place_of(word) == bucket.place => {
            Ok(None)
        }
        Some(v1::BackupSchedule { bucket: Some(bucket), .. }) if is_folder => Err(Failure::new(
            ErrorCode::Ambiguous,
            format!("`{name}` is both the name of a backup and a folder"),
        )
        .hint(format!("use ./{name} for the folder, or {} for the backup", bucket.place))),
        _ => Ok(target),
    }
}

/// Makes sure that the key is the target's, or a run could begin a backup that the nodes cannot continue.
async fn require_key(
    place: &mut BackupPlace,
    name: &str,
    key_id: &str,
    app: &App,
) -> Result<(), Failure> {
    if place.key_file.is_none() && app.ui.can_prompt() {
        let path = app.ask_line(&format!("path of the file with key {key_id}:")).await;
        place.key_file = Some(path.into());
    }

    let what = format!("the backup {name} is scheduled with key {key_id}");
    let Some(path) = &place.key_file else {
        return Err(
            Failure::new(ErrorCode::Config, what).hint("specify the key with `--key-file FILE`")
        );
    };
    let given = KeyFile::read(path)?.key().id().to_string();
    if given != key_id {
        return Err(Failure::new(ErrorCode::Config, format!("{what}, not with {given}"))
            .hint("use the key file that was given to `vsctl backup schedule`"));
    }
    Ok(())
}
