//! Puts videos into a playlist or takes them out, and undoes that.

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    text::counted,
};
use vs_wire::v1::{self, change_playlist_request::Change};

use crate::playback::open::{ANSWER_TIMEOUT, Library};

/// A request to add videos to a playlist or to remove them from it.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Membership {
    /// An id or a name. Videos are added to a new playlist if none has that name.
    playlist: String,
    videos: Vec<String>,
    is_in: bool,
    /// The user has confirmed that a link to the playlist may play them.
    pub(super) may_widen: bool,
}

impl Membership {
    pub(super) fn new(playlist: &str, videos: Vec<String>, is_in: bool) -> Self {
        Self { playlist: playlist.to_owned(), videos, is_in, may_widen: false }
    }

    /// Returns what to tell the user, and the requests that undo it, the first to send last.
    pub(super) async fn apply(
        &self,
        library: &Library,
    ) -> Result<(String, Vec<v1::ChangePlaylistRequest>), Failure> {
        let (playlist, before, is_new) = match library.playlist(&self.playlist).await {
            Ok((playlist, videos)) => (playlist, videos, false),
            Err(failure) if failure.code == ErrorCode::NotFound && self.is_in => {
                let request =
                    v1::CreatePlaylistRequest { name: self.playlist.clone(), ..Default::default() };
                (create(request, library).await?, Vec::new(), true)
            }
            Err(failure) => return Err(failure),
        };

        let mut videos = self.videos.clone();
        videos.retain(|video| before.contains(video) != self.is_in);
        let what = counted(videos.len(), "video");
        let v1::Playlist { id, name, .. } = playlist;
        if videos.is_empty() {
            return Ok((format!("nothing was changed in {name}"), Vec::new()));
        }

        if self.is_in {
            let place = v1::PlaceVideos {
                videos: videos.clone(),
                may_widen: self.may_widen,
                ..Default::default()
            };
            send(v1::ChangePlaylistRequest::of(&id, Change::Add(place)), library).await?;
            let new = if is_new { "the new playlist " } else { "" };
            return Ok((
                format!("added {what} to {new}{name}"),
                vec![v1::ChangePlaylistRequest::setting(&id, videos, false)],
            ));
        }

        send(v1::ChangePlaylistRequest::setting(&id, videos.clone(), false), library).await?;
        let put_back = |(position, video): (u64, String)| {
            let place = v1::PlaceVideos {
                videos: vec![video],
                position,
                may_widen: true,
                ..Default::default()
            };
            v1::ChangePlaylistRequest::of(&id, Change::Add(place))
        };
        let mut undo: Vec<_> =
            (1..).zip(before).filter(|(_, video)| videos.contains(video)).map(put_back).collect();
        undo.reverse();
        Ok((format!("removed {what} from {name}"), undo))
    }
}

pub(super) async fn create(
    request: v1::CreatePlaylistRequest,
    library: &Library,
) -> Result<v1::Playlist, Failure> {
    Ok(library.cluster.query(ANSWER_TIMEOUT, request, rpc!(playlists.create_playlist)).await?.value)
}

pub(super) async fn send(
    request: v1::ChangePlaylistRequest,
    library: &Library,
) -> Result<(), Failure> {
    library.cluster.query(ANSWER_TIMEOUT, request, rpc!(playlists.change_playlist)).await.map(drop)
}
