//! Playlists that are made of folders, and those that several people add to.

use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1::{self, Shelf, change_playlist_request::Change};
use vsd_base::call::Call;
use vsd_core_state::meta::table::Grant;

use super::{household::Household, support::refused};
use crate::testing::TempLibrary;

impl TempLibrary {
    /// Reports an upload in which the clip `Kids/Songs` was in another folder too.
    async fn upload_album(&self, call: &Call, path: &str) -> usize {
        let videos = vec![self.show(call, "Songs").await.id];
        let folders = ["Kids", path]
            .map(|path| v1::UploadedFolder { path: path.to_owned(), videos: videos.clone() })
            .into();
        self.keep_albums(call, v1::KeepAlbumsRequest { folders })
            .await
            .expect("it is kept")
            .items
            .len()
    }

    async fn alter(&self, call: &Call, change: Change) -> Result<(), Failure> {
        self.change_playlist(call, v1::ChangePlaylistRequest::of("Best", change)).await.map(drop)
    }
}

fn removal(title: &str) -> Change {
    Change::Remove(v1::RemoveVideos { videos: vec![title.to_owned()] })
}

/// Makes Ana's playlist `Best`, to which the uploader may add. Returns a call by its link.
async fn shared_album(Household { library, ana, .. }: &Household) -> Call {
    let playlist =
        library.make_playlist(ana, "Best", &["Songs"]).await.id.parse().expect("it is an id");
    let contributors = Some(v1::Viewers { names: vec!["guest".to_owned()] });
    library
        .alter(ana, Change::Edit(v1::EditPlaylist { contributors, ..Default::default() }))
        .await
        .expect("it is hers");
    library.share(ana, Grant::PlaylistLink { playlist, may_download: false }).await
}

#[tokio::test(flavor = "multi_thread")]
async fn an_album_is_no_more_open_than_its_folder() {
    let Household { library, ana, ben, tom, guest } = Household::new().await;
    assert_eq!(library.upload_album(&ana, "Surprise/Best").await, 1);
    assert!(library.filled_playlists(&tom).await.is_empty());
    assert_eq!(library.filled_playlists(&guest).await, ["Best 1"]);

    library.limit_folder(&ana, "Surprise", Some(&["ben"])).await;
    assert!(library.filled_playlists(&guest).await.is_empty());
    assert_eq!(library.filled_playlists(&ben).await, ["Best 1"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_second_upload_brings_nothing_back() {
    let Household { library, ana, .. } = Household::new().await;
    library.upload_album(&ana, "Best").await;

    for change in [removal("Songs"), Change::Delete(v1::DeletePlaylist {})] {
        library.alter(&ana, change).await.expect("it is hers");
        assert_eq!(library.upload_album(&ana, "Best").await, 0);
    }
    refused(library.playlist(&ana.caller, "Best").await, ErrorCode::NotFound);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_link_plays_only_what_a_contributor_may_share() {
    let home = Household::new().await;
    let link = shared_album(&home).await;
    let Household { library, guest, ana, .. } = &home;
    library.add_at(guest, "Own").await;
    library.add_private_at(guest, "Diary").await;

    let videos = ["Own", "Diary", "Holiday"];
    assert!(
        refused(library.put(guest, "Best", &videos, false).await, ErrorCode::NotConfirmed)
            .contains("link")
    );
    assert_eq!(library.put(guest, "Best", &videos, true).await, Ok(3));

    let id = library.playlist(&ana.caller, "Best").await.expect("it is there").described.id;
    assert_eq!(library.titles_on(&link, Shelf::Playlist, &id).await, ["Songs", "Own"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_contributor_takes_out_only_what_it_has_added() {
    let home = Household::new().await;
    shared_album(&home).await;
    let Household { library, guest, ben, .. } = &home;

    refused(library.put(ben, "Best", &["Holiday"], true).await, ErrorCode::Denied);
    library.put(guest, "Best", &["Holiday"], true).await.expect("it may add");
    refused(library.alter(guest, removal("Songs")).await, ErrorCode::Denied);
    assert_eq!(library.alter(guest, removal("Holiday")).await, Ok(()));
}
