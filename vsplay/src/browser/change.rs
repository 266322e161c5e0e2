//! What the keys of the library change in the cluster.

use vs_client::rpc;
use vs_core::{error::Failure, token::Secret};
use vs_wire::v1::{self, create_token_request::Grant};

use crate::playback::open::{ANSWER_TIMEOUT, Library};

const LINK_DAYS: u64 = 7;

/// Each but a link may be sent twice without harm, and a link has its secret before it is sent.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Change {
    Rename {
        video: String,
        title: String,
    },
    /// `KEY`, `KEY=VALUE`, or `-KEY` to remove one.
    Tag {
        video: String,
        tag: String,
    },
    Watched {
        video: String,
        is_watched: bool,
    },
    Trash(String),
    Restore(String),
    Share(Grant),
}

impl Change {
    /// Returns what to tell the user.
    pub(super) async fn apply(self, library: &Library) -> Result<String, Failure> {
        let cluster = &library.cluster;
        let named = |video| v1::VideoRef { video, dry_run: false };
        let edit = |request| cluster.query(ANSWER_TIMEOUT, request, rpc!(meta.edit_video));

        Ok(match self {
            Self::Rename { video, title } => {
                let request =
                    v1::EditVideoRequest { video, title: Some(title), ..Default::default() };
                format!("renamed to {}", edit(request).await?.value.title)
            }
            Self::Tag { video, tag } => {
                let mut request = v1::EditVideoRequest { video, ..Default::default() };
                match tag.strip_prefix('-') {
                    Some(key) => request.unset_tags.push(key.to_owned()),
                    None => request.set_tags.push(vs_wire::parse_tag(&tag)),
                }
                format!("changed the tags of {}", edit(request).await?.value.title)
            }
            Self::Watched { video, is_watched } => {
                let request = v1::SetPositionRequest {
                    video,
                    watched: Some(is_watched),
                    ..Default::default()
                };
                cluster.query(ANSWER_TIMEOUT, request, rpc!(library.set_position)).await?;
                if is_watched { "marked as watched" } else { "marked as not watched" }.to_owned()
            }
            Self::Trash(video) => {
                let trashed =
                    cluster.query(ANSWER_TIMEOUT, named(video), rpc!(meta.trash_video)).await?;
                format!("{} is in the trash; ctrl-z brings it back", trashed.value.title)
            }
            Self::Restore(video) => {
                let restored =
                    cluster.query(ANSWER_TIMEOUT, named(video), rpc!(meta.restore_video)).await?;
                format!("restored {}", restored.value.title)
            }
            Self::Share(grant) => Box::pin(share(library, grant)).await?,
        })
    }
}

async fn share(library: &Library, grant: Grant) -> Result<String, Failure> {
    let cluster = &library.cluster;
    let identity = cluster
        .query(ANSWER_TIMEOUT, v1::GetIdentityRequest {}, rpc!(access.get_identity))
        .await?
        .value;
    if let Grant::Link(link) = &grant
        && identity.authority.is_empty()
    {
        return Ok(format!(
            "whoever reaches this library can open {}/watch/{}",
            identity.web_url, link.video
        ));
    }

    let secret = Secret(rand::random());
    let request = v1::CreateTokenRequest {
        secret_sha256: secret.hash().0.to_vec(),
        lifetime_ms: Some(LINK_DAYS * 86_400_000),
        grant: Some(grant),
        ..Default::default()
    };
    let shared =
        cluster.query(ANSWER_TIMEOUT, request, rpc!(access.create_token)).await?.value.label;

    let v1::Identity { web_url, web_warning, .. } = identity;
    Ok(format!(
        "this link to {shared} works for {LINK_DAYS} days: {web_url}/s/{}  {web_warning}",
        secret.reveal()
    ))
}
