//! Who sees and changes a playlist, and what it shows to each of them.

use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1::{self, Shelf, change_playlist_request::Change, entry::Item};
use vsd_base::call::Call;
use vsd_core_state::meta::table::{AccountRole, Grant};

use super::support::refused;
use crate::testing::TempLibrary;

impl TempLibrary {
    pub(super) async fn make_playlist(
        &self,
        owner: &Call,
        name: &str,
        videos: &[&str],
    ) -> v1::Playlist {
        let request = v1::CreatePlaylistRequest {
            name: name.to_owned(),
            everyone: true,
            ..Default::default()
        };
        let playlist = self.create_playlist(owner, request).await.expect("it is made");
        self.put(owner, name, videos, false).await.expect("they are added");
        playlist
    }

    pub(super) async fn put(
        &self,
        call: &Call,
        playlist: &str,
        videos: &[&str],
        may_widen: bool,
    ) -> Result<u64, Failure> {
        let videos = videos.iter().map(|&name| name.to_owned()).collect();
        let add = Change::Add(v1::PlaceVideos { videos, may_widen, ..Default::default() });
        Ok(self.change_playlist(call, v1::ChangePlaylistRequest::of(playlist, add)).await?.changed)
    }

    /// The playlists with videos that the caller sees, as `NAME VIDEOS`.
    pub(super) async fn filled_playlists(&self, call: &Call) -> Vec<String> {
        let line = |item| {
            if let Item::Playlist(playlist) = item {
                Some(format!("{} {}", playlist.name, playlist.videos))
            } else {
                None
            }
        };
        self.shelf(call, Shelf::FilledPlaylists, "").await.into_iter().filter_map(line).collect()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_playlist_shows_and_counts_only_what_each_caller_sees() {
    let library = TempLibrary::new().await;
    let ana = library.add_account("ana", AccountRole::Uploader).await;
    let ben = library.add_account("ben", AccountRole::Viewer).await;
    library.add_private_at(&ana, "Diary").await;
    for path in ["Beach", "Staff/Meeting", "Old"] {
        library.add_at(&ana, path).await;
    }
    library.limit_folder(&ana, "Staff", Some(&[])).await;
    library.make_playlist(&ana, "Year", &["Diary", "Old", "Meeting", "Beach"]).await;
    library.make_playlist(&ana, "Secrets", &["Diary"]).await;
    library.trash(&ana, "Old").await;

    assert_eq!(
        library.titles_on(&ana, Shelf::Playlist, "year").await,
        ["Diary", "Meeting", "Beach"]
    );
    assert_eq!(library.titles_on(&ben, Shelf::Playlist, "year").await, ["Beach"]);
    assert_eq!(library.filled_playlists(&ben).await, ["Year 1"]);
    refused(library.playlist(&ben.caller, "Secrets").await, ErrorCode::NotFound);

    refused(library.put(&ben, "Year", &["Beach"], false).await, ErrorCode::Denied);
    refused(library.put(&ben, "favourites", &["Diary"], false).await, ErrorCode::NotFound);
}

#[tokio::test(flavor = "multi_thread")]
async fn favourites_are_counted_and_nobody_else_sees_them() {
    let library = TempLibrary::new().await;
    let otto = library.add_account("otto", AccountRole::Operator).await;
    let ben = library.add_account("ben", AccountRole::Viewer).await;
    let eva = library.add_account("eva", AccountRole::Viewer).await;
    library.add_at(&otto, "Beach").await;

    for (call, changed) in [(&ben, 1), (&ben, 0), (&eva, 1)] {
        assert_eq!(library.put(call, "Favourites", &["Beach"], false).await.ok(), Some(changed));
    }

    let shown = library.show(&otto, "Beach").await;
    assert_eq!((shown.favourites, shown.is_favourite), (2, false));
    assert!(library.show(&ben, "Beach").await.is_favourite);
    assert_eq!(library.filled_playlists(&otto).await, [""; 0]);

    let id = library.playlist(&ben.caller, "favourites").await.expect("it is found").described.id;
    refused(library.playlist(&otto.caller, &id).await, ErrorCode::NotFound);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_link_plays_only_what_its_maker_may_share_and_a_private_video_after_a_question() {
    let library = TempLibrary::new().await;
    let ana = library.add_account("ana", AccountRole::Uploader).await;
    let ben = library.add_account("ben", AccountRole::Uploader).await;
    library.add_at(&ben, "Of Ben").await;
    library.add_private_at(&ana, "Diary").await;
    for path in ["Beach", "Elsewhere"] {
        library.add_at(&ana, path).await;
    }
    let id = library.make_playlist(&ana, "Year", &["Of Ben", "Beach"]).await.id;
    let other = library.make_playlist(&ana, "Other", &["Beach"]).await.id;

    refused(library.playlist_to_share(&ben.caller, "Year").await, ErrorCode::Denied);
    let link = library
        .share(
            &ana,
            Grant::PlaylistLink { playlist: id.parse().expect("it is an id"), may_download: false },
        )
        .await;
    assert_eq!(library.titles_on(&link, Shelf::Playlist, &id).await, ["Beach"]);
    refused(library.playlist(&link.caller, &other).await, ErrorCode::NotFound);

    refused(library.put(&ana, "Year", &["Diary"], false).await, ErrorCode::NotConfirmed);
    library.put(&ana, "Year", &["Diary"], true).await.expect("it is added");
    assert_eq!(library.titles_on(&link, Shelf::Playlist, &id).await, ["Beach", "Diary"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_link_of_an_operator_stops_playing_what_another_account_makes_private() {
    let library = TempLibrary::new().await;
    let eda = library.add_account("eda", AccountRole::Operator).await;
    let ben = library.add_account("ben", AccountRole::Uploader).await;
    library.add_private_at(&ben, "Diary").await;
    for path in ["Beach", "Home/Bath"] {
        library.add_at(&ben, path).await;
    }
    let id = library.make_playlist(&eda, "Year", &["Diary", "Bath", "Beach"]).await.id;
    let link = library
        .share(
            &eda,
            Grant::PlaylistLink { playlist: id.parse().expect("it is an id"), may_download: false },
        )
        .await;
    assert_eq!(library.titles_on(&link, Shelf::Playlist, &id).await, ["Bath", "Beach"]);

    library.limit_folder(&ben, "Home", Some(&[])).await;
    assert_eq!(library.titles_on(&link, Shelf::Playlist, &id).await, ["Beach"]);
}
