//! One search: takes the steps of its query until the page is full, and then finds the moments.

use std::{
    collections::{HashMap, HashSet},
    ops::Range,
    sync::atomic::Ordering::Relaxed,
    time::{Duration, Instant},
};

use prost::Message;
use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    id::{AssetId, VideoId},
    sync::lock,
};
use vs_json::filter::{Filter, Sort};
use vs_wire::v1::{self, entry::Item};
use vsd_base::{boxed, rpc::check_limit};
use vsd_core_catalog::{
    search::{
        moments::MomentFinder,
        query::{Clause, Field, Query, Step},
        typed_date::TypedDate,
    },
    videos::{
        Entry, SeriesMatches, SeriesSummary, ShelfPage,
        listings::{History, Listings},
    },
};
use vsd_core_state::access::caller::Caller;
use vsd_library::videos::{browse::series_to_wire, list::PAGE_BYTES_MAX};

use crate::{
    duplicates::count_videos,
    engine::{Engine, no_index},
    service::SearchService,
    sightings::Sightings,
};

/// The rest of a longer text is ignored.
const TEXT_BYTES_MAX: usize = 2_000;
/// Videos whose records, or whose passages, are in memory at a time.
const RECORDS_AT_ONCE: usize = 100;
const PASSAGES_AT_ONCE: usize = 20;
/// An engine that is away is left alone for so long, so that not every key waits for it.
const ENGINE_PAUSE: Duration = Duration::from_secs(3);

/// Why a search goes without the index.
#[derive(Clone, Copy, Debug, thiserror::Error)]
enum NoIndex {
    #[error("this node has no search index")]
    NotOnThisNode,
    #[error("the search index is not built yet")]
    Building,
    #[error("the search engine is unavailable")]
    Away,
}

struct Search<'a> {
    service: &'a SearchService,
    caller: &'a Caller,
    text: &'a str,
    query: Query,
    filter: Option<Filter>,
    series_matches: SeriesMatches,
    engine: Result<&'a dyn Engine, NoIndex>,
    /// The number of matches at which the search stops.
    count: usize,

    series: Vec<SeriesSummary>,
    /// The matches so far, the best first.
    videos: Vec<VideoId>,
    /// The matches in `videos` that were found by a chapter or a cue.
    found_at_moment: HashSet<VideoId>,
    /// The query without its date, and the matches that were found by it. Their moments have only those words.
    found_by_rest: Option<(Query, HashSet<VideoId>)>,
    seen: HashSet<VideoId>,
    /// The number of all matches by name, which is known without listing them.
    named: usize,
    /// Present if pictures are searched instead of words.
    sightings: Option<Sightings>,
}

impl SearchService {
    /// A page of the matches that the caller may see.
    #[boxed]
    pub async fn find(
        &self,
        caller: &Caller,
        request: v1::FindRequest,
    ) -> Result<v1::BrowseResponse, Failure> {
        let began = Instant::now();
        let start = usize::try_from(request.offset).unwrap_or(usize::MAX);
        let wanted = start..start.saturating_add(check_limit(request.limit)?);
        let filter = Filter::parse(&request.filter)?.in_folder(&request.folder);
        let sort = (!request.sort.is_empty()).then(|| Sort::parse(&request.sort)).transpose()?;
        let is_filtered = !request.filter.is_empty() || !request.folder.is_empty();

        let series_matches = match (request.with_series, request.without_their_episodes) {
            _ if is_filtered || sort.is_some() => SeriesMatches::Unlisted,
            (false, _) => SeriesMatches::Unlisted,
            (true, false) => SeriesMatches::BeforeEpisodes,
            (true, true) => SeriesMatches::InPlaceOfEpisodes,
        };

        let (_, age_ms) = self.meta.read_with(request.consistency()).await?;
        // Searches of pictures wait for the model one by one, and must not keep those of words waiting.
        let _slot = if request.seen { None } else { Some(self.slots.acquire().await) };
        let text = &request.text[..request.text.floor_char_boundary(TEXT_BYTES_MAX)];
        let mut search = Search {
            service: self,
            caller,
            text,
            query: Query::parse(text),
            filter: is_filtered.then_some(filter),
            series_matches,
            engine: self.usable_engine()?,
            // One match more than is listed tells that there is another page.
            count: if sort.is_some() { usize::MAX } else { wanted.end.saturating_add(1) },
            series: Vec::new(),
            videos: Vec::new(),
            found_at_moment: HashSet::new(),
            found_by_rest: None,
            seen: HashSet::new(),
            named: 0,
            sightings: None,
        };

        if request.seen {
            search.add_seen().await?;
        } else {
            search.take_steps().await?;
        }

        // Nearly any few letters are somewhere in a long title, so these would only bury real matches.
        let may_be_fuzzy = request.fuzzy && !request.seen && !search.query.terms.is_empty();
        let is_by_letters = may_be_fuzzy && search.found() == 0;
        if is_by_letters {
            search.add_with_letters().await?;
        }
        let is_sorted = search.sort_in_catalog(&request.sort).await?;
        let page_sort = if is_sorted { None } else { sort.as_ref() };
        let entries = search.page(wanted, page_sort).await?;

        lock(&self.durations).add(began.elapsed());
        self.fallbacks.fetch_add(search.engine.is_err().into(), Relaxed);
        Ok(v1::BrowseResponse {
            entries,
            total: search.found().max(search.named) as u64,
            is_total_open: search.is_full(),
            notice: search.notice(),
            is_by_letters,
            age_ms,
            ..Default::default()
        })
    }

    fn usable_engine(&self) -> Result<Result<&dyn Engine, NoIndex>, Failure> {
        let is_away = lock(&self.engine_failed_at).is_some_and(|at| at.elapsed() < ENGINE_PAUSE);
        Ok(match &self.indexer {
            None => Err(NoIndex::NotOnThisNode),
            Some(_) if is_away => Err(NoIndex::Away),
            Some(indexer) => Ok(&*indexer.engine),
        })
    }
}

impl Search<'_> {
    fn found(&self) -> usize {
        self.series.len() + self.videos.len()
    }

    fn is_full(&self) -> bool {
        self.found() >= self.count
    }

    async fn take_steps(&mut self) -> Result<(), Failure> {
        for step in self.query.steps() {
            match step {
                _ if self.is_full() => break,
                Step::Names => self.add_named().await?,
                Step::Recorded(date) => {
                    let ids = self.in_catalog(|listings| listings.recorded_in(&date)).await?;
                    self.add(&ids).await?;
                }
                Step::SpokenIn(date, rest) => {
                    let first_new = self.videos.len();
                    self.add_indexed(&rest.anywhere(), Some(&date)).await?;
                    self.found_by_rest =
                        Some((rest, self.videos[first_new..].iter().copied().collect()));
                }
                Step::Footage(query, date) => {
                    let ids = self.in_catalog(|it| it.with_footage(&query, date.as_ref())).await?;
                    self.add(&ids).await?;
                }
                Step::Playlists => {
                    for playlist in
                        self.service.library.playlists_named(self.caller, self.text).await?
                    {
                        self.add(&playlist.videos).await?;
                    }
                }
                Step::Index(clause) => self.add_indexed(&clause, None).await?,
                Step::Phrase { whole, unfinished } => {
                    let found_before = self.found();
                    self.add_indexed(&whole, None).await?;
                    if self.found() == found_before {
                        self.add_indexed(&unfinished, None).await?;
                    }
                }
                Step::Substrings => {
                    let count = self.candidates_needed();
                    let ids = self
                        .in_catalog(|listings| {
                            listings.with_substrings(self.text, &self.query, count)
                        })
                        .await?;
                    self.add(&ids).await?;
                }
                // Words that are the name of something were not mistyped.
                Step::Typos if self.named > 0 => {}
                Step::Typos => {
                    let ids = self.in_catalog(|listings| listings.misspelt(&self.query)).await?;
                    self.add(&ids).await?;
                }
            }
        }
        Ok(())
    }

    /// Adds the videos with a picture that fits the text. A date in it narrows the search, and is not looked for.
    async fn add_seen(&mut self) -> Result<(), Failure> {
        if self.query.terms.is_empty() {
            let failure = Failure::new(ErrorCode::Invalid, "there is nothing to look for");
            return Err(failure.hint("describe the picture, as in `child on a red bicycle`"));
        }
        let (date, rest) = self.query.date_and_rest().unzip();
        let text = rest.map_or_else(|| self.text.to_owned(), |rest| rest.words().join(" "));
        let found = self.service.frames.seen_assets(text).await?;

        let videos = self.in_catalog(|listings| listings.videos_by_asset()).await?;
        let unsampled = found.unsampled.unwrap_or_default();
        let mut sightings = Sightings {
            starts_ms: HashMap::new(),
            pending: count_videos(&unsampled.pending, &videos),
            skipped: count_videos(&unsampled.skipped, &videos),
        };

        let mut ids = Vec::new();
        for v1::SeenAsset { asset, starts_ms } in found.assets {
            for &id in videos.get(&AssetId(asset)).into_iter().flatten() {
                ids.push(id);
                sightings.starts_ms.insert(id, starts_ms.clone());
            }
        }
        if let Some(date) = &date {
            self.in_catalog(|listings| listings.retain_recorded_in(&mut ids, date)).await?;
        }

        self.sightings = Some(sightings);
        self.add(&ids).await
    }

    /// Returns how many catalog videos are needed to fill the page. Unlimited with a filter, which
    /// may reject any of them.
    fn candidates_needed(&self) -> usize {
        if self.filter.is_some() { usize::MAX } else { self.count }
    }

    async fn add_named(&mut self) -> Result<(), Failure> {
        let count = self.candidates_needed();
        let page =
            self.with_history(|it| it.named(&self.query, count, self.series_matches)).await?;
        self.add_page(page).await
    }

    async fn add_with_letters(&mut self) -> Result<(), Failure> {
        let count = self.candidates_needed();
        let with_series = self.series_matches != SeriesMatches::Unlisted;
        let page = self.with_history(|it| it.with_letters(&self.query, count, with_series)).await?;
        self.add_page(page).await
    }

    /// Reads the catalog with what the caller has watched, which only a listed series needs.
    async fn with_history<T>(&self, read: impl FnOnce(Listings<'_>) -> T) -> Result<T, Failure> {
        let library = &self.service.library;
        let viewer = if self.series_matches == SeriesMatches::Unlisted {
            None
        } else {
            self.caller.viewer()
        };
        let history = match viewer {
            Some(viewer) => block_in_place(|| library.positions.history(viewer))?,
            None => History::new(),
        };
        Ok(library.with_listings(self.caller, &history, |listings| Ok(read(listings))).await?.1)
    }

    async fn add_page(&mut self, page: ShelfPage) -> Result<(), Failure> {
        let mut ids = Vec::new();
        for entry in page.entries {
            match entry {
                Entry::Series(series) => self.series.push(series),
                Entry::Video(id) => ids.push(id),
                Entry::Folder(_) | Entry::Group(_) => {}
            }
        }
        self.add(&ids).await?;
        self.named = if self.filter.is_some() { self.found() } else { page.total };
        Ok(())
    }

    /// Reads on until the page is full, so videos that the caller may not see crowd out no others.
    async fn add_indexed(
        &mut self,
        clause: &Clause,
        date: Option<&TypedDate>,
    ) -> Result<(), Failure> {
        let first_new = self.videos.len();
        let mut cursor = None;
        while let Ok(engine) = self.engine {
            let found = engine.find(clause, cursor).await;
            let Some(mut candidates) = self.unless_failed(found) else { break };
            if let Some(date) = date {
                self.in_catalog(|it| it.retain_recorded_in(&mut candidates.ids, date)).await?;
            }
            self.add(&candidates.ids).await?;

            cursor = candidates.next_cursor;
            if cursor.is_none() || self.is_full() {
                break;
            }
        }

        if clause.field != Field::Details {
            self.found_at_moment.extend(&self.videos[first_new..]);
        }
        Ok(())
    }

    /// Adds those of these videos that are new, that the caller may see, and that pass the filter.
    async fn add(&mut self, candidates: &[VideoId]) -> Result<(), Failure> {
        let texts = self.filter.as_ref().map(Filter::words).unwrap_or_default();
        for group in candidates.chunks(RECORDS_AT_ONCE) {
            if self.is_full() {
                break;
            }

            let mut ids: Vec<_> =
                group.iter().copied().filter(|id| self.seen.insert(*id)).collect();
            if ids.is_empty() {
                continue;
            }
            self.in_catalog(|listings| {
                listings.retain_shown(&mut ids, &texts);
                if self.series_matches == SeriesMatches::InPlaceOfEpisodes {
                    listings.drop_episodes(&mut ids, &self.series);
                }
            })
            .await?;
            if let Some(filter) = &self.filter {
                let described = self.describe(&ids)?;
                ids = described.iter().filter(|video| filter.matches(video)).map(id_of).collect();
            }
            self.videos.extend(ids);
        }
        Ok(())
    }

    /// The two most common orders need no records. Returns whether this is one of them.
    async fn sort_in_catalog(&mut self, order: &str) -> Result<bool, Failure> {
        let mut ids = self.videos.clone();
        match order {
            "-created_at" => {
                self.in_catalog(|listings| listings.sort_newest_first(&mut ids)).await?
            }
            "-views" => {
                self.in_catalog(|listings| listings.sort_most_viewed_first(&mut ids)).await?
            }
            _ => return Ok(false),
        }
        self.videos = ids;
        Ok(true)
    }

    async fn page(
        &mut self,
        wanted: Range<usize>,
        sort: Option<&Sort>,
    ) -> Result<Vec<v1::Entry>, Failure> {
        let end = wanted.end.saturating_sub(self.series.len()).min(self.videos.len());
        let start = wanted.start.saturating_sub(self.series.len()).min(end);
        let mut videos = match sort {
            Some(sort) => self.first_by(sort, end)?.into_iter().skip(start).collect(),
            None => self.describe(&self.videos[start..end])?,
        };
        for group in videos.chunks_mut(PASSAGES_AT_ONCE) {
            self.add_moments(group).await;
        }

        let series = self.series.iter().take(wanted.end).skip(wanted.start).cloned();
        let items =
            series.map(series_to_wire).map(Item::Series).chain(videos.into_iter().map(Item::Video));
        let mut bytes = 0;
        let fits = |entry: &v1::Entry| {
            bytes += entry.encoded_len();
            bytes <= PAGE_BYTES_MAX
        };
        Ok(items.map(|item| v1::Entry { item: Some(item) }).take_while(fits).collect())
    }

    /// Memory follows the page that is asked for, not the number of matches.
    fn first_by(&self, sort: &Sort, count: usize) -> Result<Vec<v1::Video>, Failure> {
        let mut first = Vec::new();
        for group in self.videos.chunks(count.max(RECORDS_AT_ONCE)) {
            first.extend(self.describe(group)?);
            block_in_place(|| sort.apply(&mut first));
            first.truncate(count);
        }
        Ok(first)
    }

    async fn add_moments(&mut self, videos: &mut [v1::Video]) {
        if let Some(sightings) = &self.sightings {
            return videos.iter_mut().for_each(|video| sightings.add_moments(id_of(video), video));
        }
        let Ok(engine) = self.engine else { return };
        let read = engine.passages(&Vec::from_iter(videos.iter().map(id_of))).await;
        let Some(all_passages) = self.unless_failed(read) else { return };

        let whole_finder = MomentFinder::new(&self.query);
        let by_rest = self.found_by_rest.as_ref().map(|(rest, ids)| (MomentFinder::new(rest), ids));
        block_in_place(|| {
            for (video, passages) in videos.iter_mut().zip(&all_passages) {
                let finder = match &by_rest {
                    Some((finder, ids)) if ids.contains(&id_of(video)) => finder,
                    _ => &whole_finder,
                };
                let is_found_at_moment = self.found_at_moment.contains(&id_of(video));
                let names = is_found_at_moment
                    .then(|| format!("{} {} {}", video.title, video.series, video.folder()));
                let mut moments =
                    finder.find(passages, names.as_deref()).into_iter().map(|passage| v1::Moment {
                        start_ms: passage.start_ms,
                        excerpt: finder.excerpt(passage.text),
                        track: passage.track.to_owned(),
                    });

                if is_found_at_moment {
                    video.best_moment = moments.next().map(Box::new);
                }
                video.further_moments = moments.collect();
            }
        });
    }

    /// After a failure of the engine, the search goes on without it.
    fn unless_failed<T>(&mut self, result: Result<T, Failure>) -> Option<T> {
        match &result {
            Ok(_) => {}
            Err(failure) if *failure == no_index() => self.engine = Err(NoIndex::Building),
            Err(failure) => {
                tracing::warn!(%failure, "searching without the index");
                if failure.code == ErrorCode::OtherServer {
                    *lock(&self.service.engine_failed_at) = Some(Instant::now());
                }
                self.engine = Err(NoIndex::Away);
            }
        }
        result.ok()
    }

    fn notice(&self) -> String {
        if let Some(sightings) = &self.sightings {
            return sightings.notice();
        }

        let is_behind =
            self.service.indexer.as_ref().is_some_and(|indexer| lock(&indexer.failure).is_some());
        match self.engine {
            Err(why) => format!("Only titles, tags and descriptions were searched, because {why}."),
            Ok(_) if is_behind => {
                "The search index cannot be updated, so new subtitles may be missing.".to_owned()
            }
            Ok(_) => String::new(),
        }
    }

    async fn in_catalog<T>(&self, read: impl FnOnce(Listings<'_>) -> T) -> Result<T, Failure> {
        let library = &self.service.library;
        Ok(library
            .with_listings(self.caller, &History::new(), |listings| Ok(read(listings)))
            .await?
            .1)
    }

    fn describe(&self, ids: &[VideoId]) -> Result<Vec<v1::Video>, Failure> {
        block_in_place(|| self.service.library.describe_shown(self.caller, ids))
    }
}

fn id_of(video: &v1::Video) -> VideoId {
    video.id.parse().expect("this node has written the id")
}
