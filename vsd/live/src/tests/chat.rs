//! Who may write and read the messages beside a stream, and what a message may be.

use vs_core::error::{ErrorCode, Failure};
use vs_library::folder::FolderPath;
use vs_wire::v1::{self, ChatMode, StreamAction, moderate_chat_request::Action};
use vsd_base::call::Call;
use vsd_core_state::meta::LibraryCommand;

use super::studio::{Studio, TAKE_MS, assert_refused, creation};
use crate::service::{MESSAGE_BURST, MESSAGE_BURST_OF_ADDRESS};

impl Studio {
    fn message(&self, name: &str, text: &str) -> v1::PostMessageRequest {
        v1::PostMessageRequest {
            video: self.video.to_string(),
            name: name.to_owned(),
            text: text.to_owned(),
            ..Default::default()
        }
    }

    async fn post(&self, call: &Call, name: &str, text: &str) -> Result<v1::ChatMessage, Failure> {
        self.live.post_message(call, self.message(name, text)).await
    }

    async fn moderate(&self, call: &Call, action: Action) -> Result<v1::Chat, Failure> {
        let video = self.video.to_string();
        let request = v1::ModerateChatRequest { video, action: Some(action), dry_run: false };
        self.live.moderate(call, request).await
    }

    async fn set_mode(&self, mode: ChatMode) {
        self.moderate(&self.ana, Action::Mode(mode.into())).await.expect("it is set");
    }

    /// The texts of the messages that this caller reads.
    async fn texts(&self, call: &Call) -> Vec<String> {
        let request = v1::ReadChatRequest { video: self.video.to_string(), ..Default::default() };
        let chat = self.live.read_chat(&call.caller, &request).await.expect("it answers");
        chat.messages.into_iter().map(|message| message.text).collect()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_message_is_stored_as_one_line() {
    let studio = Studio::new().await;
    studio.post(&studio.ben, "", " two\nlines ").await.expect("it is posted");
    assert_eq!(studio.texts(&studio.ana).await, ["two lines"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_message_has_between_1_and_500_characters() {
    let studio = Studio::new().await;
    let post = async |text: &str| studio.post(&studio.ben, "", text).await;

    assert_eq!(post(" ").await.expect_err("it is empty").code, ErrorCode::Invalid);
    post(&"é".repeat(500)).await.expect("it fits");
    assert_refused(post(&"é".repeat(501)).await, ErrorCode::Invalid, "longer than 500");
}

#[tokio::test(flavor = "multi_thread")]
async fn whoever_writes_too_fast_is_stopped_alone() {
    let studio = Studio::new().await;

    let mut posted = 0;
    let refused = loop {
        let answer = studio.post(&studio.ben, "", "again").await;
        if answer.is_err() || posted == 200 {
            break answer;
        }
        posted += 1;
    };
    assert_refused(refused, ErrorCode::Limited, "too fast");
    assert!(posted >= MESSAGE_BURST);
    studio.post(&studio.ana, "", "Calm down").await.expect("she has her own limit");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_class_writes_from_one_address_up_to_the_limit_of_that() {
    let studio = Studio::new().await;
    let guest = studio.guest();

    // Messages that are only tried count too, and are much quicker than the limit refills.
    let mut posted = 0;
    let refused = loop {
        let message = studio.message(&format!("Pupil {posted}"), "Here");
        let tried = v1::PostMessageRequest { dry_run: true, ..message };
        let answer = studio.live.post_message(&guest, tried).await;
        if answer.is_err() || posted == 20 * MESSAGE_BURST_OF_ADDRESS {
            break answer;
        }
        posted += 1;
    };
    assert_refused(refused, ErrorCode::Limited, "guests at your IP address");
    assert!(posted >= MESSAGE_BURST_OF_ADDRESS);
}

#[tokio::test(flavor = "multi_thread")]
async fn nobody_writes_under_the_name_of_another_account() {
    let studio = Studio::new().await;

    let of_guest = studio.post(&studio.guest(), "ana", "Hello").await.expect("it is posted");
    let of_ana = studio.post(&studio.ana, "ben", "Welcome").await.expect("it is posted");
    assert_eq!([of_guest.author, of_ana.author], ["ana (guest)", "ana"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_name_is_muted_in_any_case_until_it_is_unmuted() {
    let studio = Studio::new().await;
    let guest = studio.guest();

    studio.moderate(&studio.ana, Action::Mute("Seller".to_owned())).await.expect("it is muted");
    assert_refused(studio.post(&guest, "seller", "Buy").await, ErrorCode::Denied, "has muted you");

    studio.moderate(&studio.ana, Action::Unmute("SELLER".to_owned())).await.expect("it is lifted");
    studio.post(&guest, "seller", "Sorry").await.expect("it is posted");
}

#[tokio::test(flavor = "multi_thread")]
async fn guests_neither_write_nor_read_a_chat_for_accounts() {
    let studio = Studio::new().await;
    let guest = studio.guest();
    studio.set_mode(ChatMode::Accounts).await;

    studio.post(&studio.ben, "", "Welcome").await.expect("it is posted");
    assert_refused(studio.post(&guest, "Oma", "Hello").await, ErrorCode::Denied, "turned off");
    assert!(studio.texts(&guest).await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_chat_that_is_off_can_only_be_read_by_its_owner() {
    let studio = Studio::new().await;
    studio.post(&studio.ben, "", "Hello").await.expect("it is posted");
    studio.set_mode(ChatMode::Off).await;

    assert_refused(studio.post(&studio.ana, "", "Again").await, ErrorCode::Denied, "turned off");
    assert_eq!(studio.texts(&studio.ana).await, ["Hello"]);
    assert!(studio.texts(&studio.ben).await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn neither_guests_nor_other_uploaders_moderate() {
    let studio = Studio::new().await;
    for call in [&studio.guest(), &studio.ben] {
        let refused = studio.moderate(call, Action::Mode(ChatMode::Off.into())).await;
        assert_eq!(refused.expect_err("it is not theirs").code, ErrorCode::Denied);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_deleted_message_is_no_longer_read() {
    let studio = Studio::new().await;
    studio.post(&studio.ben, "", "Marzipan!").await.expect("it is posted");
    let unwanted = studio.post(&studio.ben, "", "Bargains").await.expect("it is posted");

    studio.moderate(&studio.ana, Action::Delete(unwanted.number)).await.expect("it is deleted");
    assert_eq!(studio.texts(&studio.ben).await, ["Marzipan!"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_position_of_a_message_is_within_the_recording() {
    let studio = Studio::new().await;
    studio.record_take().await;
    studio.control(&studio.ana, StreamAction::End).await.expect("it ends");

    for (position_ms, stored_ms) in [(None, 0), (Some(1_000), 1_000), (Some(99_000), TAKE_MS)] {
        let request = v1::PostMessageRequest { position_ms, ..studio.message("", "Look") };
        let posted = studio.live.post_message(&studio.ben, request).await.expect("it is posted");
        assert_eq!(posted.position_ms, stored_ms);
    }
}

/// Returns a studio in whose library the folder `Maths` has viewers.
async fn studio_with_restricted_folder() -> Studio {
    let studio = Studio::new().await;
    let folder = FolderPath::of_tag("Maths");
    let restriction =
        LibraryCommand::FolderViewersSet { folder, owner: None, viewers: Some([].into()) };
    studio.propose(restriction.into()).await;
    studio
}

const DEFAULT_MODES: [(&str, ChatMode); 2] =
    [("Maths/Algebra", ChatMode::Accounts), ("Sports", ChatMode::Everyone)];

#[tokio::test(flavor = "multi_thread")]
async fn the_chat_of_a_stream_in_a_restricted_folder_is_for_accounts() {
    let studio = studio_with_restricted_folder().await;

    for (folder, mode) in DEFAULT_MODES {
        let request = v1::CreateStreamRequest { folder: folder.to_owned(), ..creation(folder) };
        let video = studio.live.create(&studio.ana, request).await.expect("it is created").video;

        let request = v1::ReadChatRequest { video, ..Default::default() };
        let chat = studio.live.read_chat(&studio.ana.caller, &request).await.expect("it answers");
        assert_eq!(chat.mode(), mode, "{folder}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_chat_of_a_channel_in_a_restricted_folder_is_for_accounts() {
    let studio = studio_with_restricted_folder().await;

    for (folder, mode) in DEFAULT_MODES {
        let request = v1::AddChannelRequest {
            name: folder.to_owned(),
            folder: folder.to_owned(),
            key_sha256: creation(folder).key_sha256,
            ..Default::default()
        };
        let channel = studio.live.add_channel(&studio.ana, request).await.expect("it is added");
        assert_eq!(channel.chat(), mode, "{folder}");
    }
}
