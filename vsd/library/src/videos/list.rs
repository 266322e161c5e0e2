//! Lists videos, page by page.

use std::collections::BTreeSet;

use prost::Message;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::VideoId,
    limit::PAGE_ITEMS_MAX,
    text::fold,
};
use vs_json::query::{Query, VideoPage};
use vs_wire::v1::{self, Consistency, VideoStatus};
use vsd_base::{
    boxed,
    rpc::{check_limit, page_start},
};
use vsd_core_catalog::videos::Catalog;
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::{
        View,
        table::{ListPosition, VideoRecord},
    },
};
use vsd_meta::service::StateRead;

use super::{describe::video_status, find::find_video, service::Library};

/// Longest page, in bytes: descriptions may be long, and a message may not.
pub const PAGE_BYTES_MAX: usize = 4 << 20;
const WORDS_MAX: usize = 100;

/// The order of a list, and the last video that was read.
#[derive(Clone, Copy)]
enum Cursor {
    ById(Option<VideoId>),
    ByAge(Option<ListPosition>),
}

impl Cursor {
    /// A list goes on in the order in which it began.
    fn new(request: &v1::ListVideosRequest) -> Result<Self, Failure> {
        let token = &request.page_token;
        if token.is_empty() && request.newest_first {
            return Ok(Self::ByAge(None));
        }
        page_start(token).map(Self::ById).or_else(|_| page_start(token).map(Self::ByAge))
    }

    fn read(self, view: &View<'_>, limit: u32) -> Result<Vec<VideoRecord>, Failure> {
        match self {
            Self::ById(after) => view.videos(after, limit).map_err(Failure::from),
            Self::ByAge(after) => view.newest_videos(after, limit).map_err(Failure::from),
        }
    }

    /// Moves behind a video.
    fn advance(&mut self, video: &VideoRecord) {
        *self = match self {
            Self::ById(_) => Self::ById(Some(video.id)),
            Self::ByAge(_) => Self::ByAge(Some(video.position())),
        };
    }

    fn token(self) -> String {
        match self {
            Self::ById(after) => after.map(|id| id.to_string()).unwrap_or_default(),
            Self::ByAge(after) => after.map(|position| position.to_string()).unwrap_or_default(),
        }
    }
}

/// The statuses that a list asks for. None at all means every video that is not in the trash.
struct Statuses(BTreeSet<VideoStatus>);

impl Statuses {
    fn include(&self, status: VideoStatus) -> bool {
        if self.0.is_empty() { status != VideoStatus::Trashed } else { self.0.contains(&status) }
    }
}

impl Library {
    /// A page of the videos that the caller may see, filtered and sorted.
    #[boxed]
    pub async fn list(
        &self,
        caller: &Caller,
        query: &Query,
        consistency: Consistency,
    ) -> Result<VideoPage, Failure> {
        let scan = |mut request: v1::ListVideosRequest| async move {
            // A sorted list reads many pages, and players must not wait for all of them.
            tokio::task::yield_now().await;
            request.set_consistency(consistency);
            self.scan(caller, request).await
        };
        query.fetch(scan).await
    }

    /// A page of the videos that the caller may see, in the order of their ids or their ages. It is
    /// narrowed only by statuses and words. `vsctl` applies the rest of a [`Query`] itself.
    #[boxed]
    pub async fn scan(
        &self,
        caller: &Caller,
        request: v1::ListVideosRequest,
    ) -> Result<v1::ListVideosResponse, Failure> {
        let looking_as = match request.as_account.as_str() {
            "" => None,
            name => Some(self.looking_as(caller, name).await?),
        };
        let caller = looking_as.as_ref().unwrap_or(caller);

        let mut page = self.read_page(caller, request).await?;
        self.take_progress_of_copies(caller, page.items.iter_mut().collect()).await?;
        Ok(page)
    }

    async fn read_page(
        &self,
        caller: &Caller,
        request: v1::ListVideosRequest,
    ) -> Result<v1::ListVideosResponse, Failure> {
        let limit = check_limit(request.limit)?;
        if request.words.len() > WORDS_MAX {
            let what = format!("the search exceeds the maximum of {WORDS_MAX} words and tags");
            return Err(Failure::new(ErrorCode::Invalid, what));
        }
        let statuses = Statuses(request.statuses().collect());

        let (state, age_ms) = self.meta.read_with(request.consistency()).await?;
        let mut cursor = Cursor::new(&request)?;

        // A limited account may see few of many videos, so it too is served from the catalog.
        let is_limited = caller
            .holder()
            .is_some_and(|holder| holder.account.is_limited() || holder.token.hides_private);
        let has_text = !request.words.is_empty()
            || !request.title_prefix.is_empty()
            || !request.id_prefix.is_empty();
        let is_narrowed = is_limited || has_text || !statuses.0.is_empty();

        // One video more than is listed tells whether there is another page.
        let (state, mut searched) = match cursor {
            Cursor::ByAge(after) if is_narrowed => {
                let (state, found) =
                    self.search(caller, &request, &statuses, after, limit + 1).await?;
                (state, Some(found))
            }
            _ => (state, None),
        };

        let view = state.view();
        let visibility = Visibility::new(&view, caller)?;
        let context = self.describe_context(&view, caller)?;
        let uploaded_again = view.uploaded_again()?.map(|id| id.to_string());
        let uploaded_again = uploaded_again.filter(|id| find_video(&view, caller, id).is_ok());
        let mut answer = v1::ListVideosResponse {
            age_ms,
            newest_first: matches!(cursor, Cursor::ByAge(_)),
            uploaded_again: uploaded_again.unwrap_or_default(),
            as_account: request.as_account.clone(),
            ..v1::ListVideosResponse::default()
        };

        // A token has the id of a video, so it must be one that the caller sees.
        let mut last_listed = cursor;
        let mut bytes = 0;
        loop {
            let records = match &mut searched {
                Some(found) => std::mem::take(found),
                None => cursor.read(&view, u32::try_from(limit + 1).unwrap_or(PAGE_ITEMS_MAX))?,
            };
            if records.is_empty() {
                return Ok(answer);
            }

            for record in &records {
                cursor.advance(record);
                if !visibility.sees(record) {
                    continue;
                }
                let (video, _) = self.describe(&view, record, &context)?;
                if !statuses.include(video.status()) {
                    continue;
                }

                bytes += video.encoded_len();
                let is_too_long = bytes > PAGE_BYTES_MAX && !answer.items.is_empty();
                if answer.items.len() == limit || is_too_long {
                    answer.next_page_token = last_listed.token();
                    return Ok(answer);
                }
                answer.items.push(video);
                last_listed = cursor;
            }
        }
    }

    /// Finds up to `count` videos in the catalog, which is in memory, and reads only their records.
    /// Also returns the state that the catalog is of.
    async fn search(
        &self,
        caller: &Caller,
        request: &v1::ListVideosRequest,
        statuses: &Statuses,
        after: Option<ListPosition>,
        count: usize,
    ) -> Result<(StateRead, Vec<VideoRecord>), Failure> {
        let (state, catalog) = self.meta.catalog().await?;
        let visibility = Visibility::new(&state.view(), caller)?;
        let is_only_trash = statuses.0.iter().eq([&VideoStatus::Trashed]);
        let prefix = fold(&request.title_prefix);
        // A hash is in no text, and finds the videos that have the file or keep it as a companion.
        let (hashes, words): (Vec<_>, Vec<_>) =
            request.words.iter().cloned().partition(|word| word.parse::<Hash>().is_ok());
        let mut holders = Vec::new();
        for sha256 in hashes.iter().flat_map(|word| word.parse()) {
            holders.push(videos_with_file(&state.view(), &catalog, caller, sha256)?);
        }

        let mut found = Vec::new();
        for entry in catalog.search(&words, &visibility, after) {
            if !holders.iter().all(|videos| videos.contains(&entry.id)) {
                continue;
            }
            if !prefix.is_empty() && !entry.title_starts_with(&prefix) {
                continue;
            }
            if !request.id_prefix.is_empty() && !entry.id_starts_with(&request.id_prefix) {
                continue;
            }

            let is_wanted = match entry.trashed_at {
                Some(_) => statuses.include(VideoStatus::Trashed),
                None if is_only_trash => false,
                None => catalog
                    .asset(entry.asset)
                    .is_some_and(|asset| statuses.include(video_status(&asset.status))),
            };

            if is_wanted {
                found.extend(state.view().video(entry.id)?);
            }
            if found.len() == count {
                break;
            }
        }

        Ok((state, found))
    }
}

/// Returns the videos that were uploaded as this file, and those that keep it if the caller gets their files.
fn videos_with_file(
    view: &View<'_>,
    catalog: &Catalog,
    caller: &Caller,
    sha256: Hash,
) -> Result<BTreeSet<VideoId>, Failure> {
    let mut keeping = BTreeSet::new();
    for id in catalog.kept.with_part(sha256) {
        keeping.insert(id);
        keeping.extend(view.video(id)?.iter().flat_map(VideoRecord::videos_of_pack));
    }

    keeping.retain(|id| catalog.video(*id).is_some_and(|video| caller.may_change(&video.access)));
    keeping.extend(catalog.videos_of_file(sha256).map(|video| video.id));
    Ok(keeping)
}
