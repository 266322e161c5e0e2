//! Imports from one address after the other: lists its videos, has the new ones fetched, and accounts for each.

use std::{collections::HashSet, path::Path};

use vs_core::{
    error::Failure,
    text::{counted, sanitize},
};
use vs_library::is_plain_site;

use super::{
    availability::Unavailable,
    download::{ending_without_space, tags_of, video_options},
    entry::{Entry, WebPlaylist},
    entry_status::EntryStatus,
    lists::Subscription,
    message::Message,
    playlist, refresh,
    setup::INSTALL,
    state::Importer,
    tally,
    yt_dlp::{Parts, RunOutcome},
};

/// How far lists are followed that have lists: from a channel to its tabs, and from there to its playlists.
const NESTING_MAX: usize = 3;
/// How often an address is read again for new ids. The files of a page may differ only once a parameter is kept.
const REFINEMENTS_MAX: usize = 2;

impl Importer<'_> {
    pub(super) async fn import_all(
        &mut self,
        subscriptions: &[Subscription],
    ) -> anyhow::Result<()> {
        if !self.app.dry_run {
            if let Some(pending) = self.work_dir.pending() {
                self.store(&pending).await?;
            }
            self.work_dir.clear()?;
        }

        for subscription in subscriptions {
            Box::pin(self.import(subscription, 0)).await?;
        }

        // An address that was not tried may have the videos that another has lost.
        if !self.app.dry_run
            && !self.has_untried_address
            && let Some(census) = self.census.as_ref()
        {
            census.mark(self.app).await?;
        }
        Ok(())
    }

    /// Imports the videos of an address, and then each list that it points to.
    async fn import(&mut self, subscription: &Subscription, depth: usize) -> anyhow::Result<()> {
        let url = &subscription.shown_url();
        if self.throttled_hosts.contains(&subscription.host()) {
            self.has_untried_address = true;
            return self
                .report
                .add_failure(url, "not tried: the site is rate-limiting requests".to_owned());
        }
        if depth > NESTING_MAX {
            return self
                .report
                .add_failure(url, "not tried: nested too deeply; import it separately".to_owned());
        }

        let (entries, listing) = self.list_with_unique_ids(subscription).await?;
        let (lists, videos): (Vec<_>, Vec<_>) = entries.into_iter().partition(Entry::is_list);
        if videos.is_empty() && !lists.is_empty() {
            self.add_outcome(subscription, listing)?;
        } else {
            Box::pin(self.import_videos(subscription, videos, &lists, listing)).await?;
        }

        for list in lists {
            let nested = Subscription { url: list.url.0, folder: subscription.folder.clone() };
            Box::pin(self.import(&nested, depth + 1)).await?;
        }
        Ok(())
    }

    async fn import_videos(
        &mut self,
        subscription: &Subscription,
        mut entries: Vec<Entry>,
        lists: &[Entry],
        listing: RunOutcome,
    ) -> anyhow::Result<()> {
        entries.iter().for_each(|entry| self.known.hold_back_if_purged(entry));
        let (new, skipped): (Vec<_>, Vec<_>) =
            entries.iter().partition(|entry| self.is_to_fetch(entry));
        if self.app.dry_run {
            self.print_plan(&subscription.shown_url(), &new, entries.len());
            return self.add_outcome(subscription, listing);
        }

        // A list that an option has cut short does not show that there is nothing new.
        let is_cut_short = !listing.is_whole && listing.errors.is_empty() && !entries.is_empty();
        let is_complete = listing.is_complete() && !self.yt_dlp.setup.selects_videos();
        let of_site = entries.first().and_then(|entry| entry.playlist(&subscription.shown_url()));
        let mut outcome = listing;
        if (!new.is_empty() || is_cut_short) && !outcome.is_throttled {
            let skipped = archive_lines(skipped.into_iter().chain(lists));
            let has_unopened_pages = new.iter().any(|entry| entry.final_source().is_none());
            let (opened, mut fetching) = match self.check_helpers(&new) {
                Ok(()) => {
                    self.fetch_with_unique_ids(subscription, &skipped, has_unopened_pages).await?
                }
                Err(why) => (Vec::new(), RunOutcome::aborted(why)),
            };

            // The second run has listed the address again, but yt-dlp warns of rejected cookies only once.
            fetching.fatal_warnings.append(&mut outcome.fatal_warnings);
            fetching.warnings.append(&mut outcome.warnings);
            outcome = fetching;
            entries = tally::merge(entries, opened);
        }

        let statuses = tally::statuses(&entries, &self.known, &mut outcome);
        let settled = Vec::from_iter(entries.into_iter().zip(statuses));
        for (entry, status) in &settled {
            self.report.add_status(&subscription.shown_url(), entry, status)?;
        }
        self.add_outcome(subscription, outcome)?;

        self.note_members(subscription, &settled, is_complete)?;
        self.complete_playlist(subscription, of_site, &settled).await?;
        if self.census.is_some() && !self.throttled_hosts.contains(&subscription.host()) {
            Box::pin(self.refresh(subscription, &settled, lists)).await?;
        }
        Ok(())
    }

    fn is_to_fetch(&self, entry: &Entry) -> bool {
        !entry.final_source().is_some_and(|source| self.known.has(&source)) && self.may_get(entry)
    }

    fn may_get(&self, entry: &Entry) -> bool {
        entry.unavailable().is_none_or(|state| self.yt_dlp.setup.may_get(state))
    }

    /// Looks for the programs without which a download is worse, since no video is fetched twice.
    fn check_helpers(&mut self, new: &[&Entry]) -> Result<(), String> {
        let is_youtube =
            new.iter().filter_map(|entry| entry.source()).any(|source| source.site == "youtube");
        let setup = &self.yt_dlp.setup;
        if !setup.has_ffmpeg() {
            let what = "yt-dlp cannot find ffmpeg, which it needs to merge video and audio; install ffmpeg";
            if is_youtube {
                return Err(what.to_owned());
            }
            self.report.warn_once(what);
        }
        if is_youtube && !setup.has_javascript() {
            self.report.warn_once(&format!(
                "yt-dlp cannot find a JavaScript runtime, so the best formats may be missing: {INSTALL}"
            ));
        }
        Ok(())
    }

    fn add_outcome(
        &mut self,
        subscription: &Subscription,
        outcome: RunOutcome,
    ) -> anyhow::Result<()> {
        let host = subscription.host();
        if outcome.is_throttled {
            self.report.warn_once(&format!(
                "{host} is rate-limiting requests; retry in an hour with `--pause 10s`"
            ));
            self.throttled_hosts.insert(host);
        }
        self.report.add_ending(&subscription.shown_url(), outcome)
    }

    /// Remembers which videos a list has, so that a later refresh can miss them.
    fn note_members(
        &mut self,
        subscription: &Subscription,
        settled: &[(Entry, EntryStatus)],
        is_complete: bool,
    ) -> Result<(), Failure> {
        let members = &mut self.known.notes.of_list(&subscription.url).videos;
        members.extend(settled.iter().filter_map(|(_, status)| status.video().cloned()));

        if let Some(census) = &mut self.census {
            let offered = settled.iter().filter(|(entry, _)| {
                !matches!(entry.unavailable(), Some(Unavailable::Private | Unavailable::Deleted))
            });
            census.listed.extend(offered.filter_map(|(_, status)| status.video().cloned()));

            // An entry without an id may be any of the videos.
            if is_complete
                && !settled.is_empty()
                && settled.iter().all(|(entry, _)| entry.final_source().is_some())
            {
                let channel =
                    settled.first().and_then(|(entry, _)| entry.whole_channel(&subscription.url));
                let of_channel = channel.and_then(|id| self.known.of_channels.get(id));
                census
                    .expected
                    .extend(members.iter().chain(of_channel.into_iter().flatten()).cloned());
            } else {
                census.unchecked.extend(members.iter().cloned());
            }
        }
        self.work_dir.write_notes(&self.known.notes)
    }

    async fn complete_playlist(
        &mut self,
        subscription: &Subscription,
        of_site: Option<WebPlaylist>,
        settled: &[(Entry, EntryStatus)],
    ) -> anyhow::Result<()> {
        let url = &subscription.shown_url();
        let mut seen = HashSet::new();
        let videos = Vec::from_iter(
            settled
                .iter()
                .filter_map(|(_, status)| status.video())
                .filter(|video| seen.insert(*video))
                .cloned(),
        );
        if videos.is_empty() {
            return Ok(());
        }
        let Some(of_site) = of_site else { return Ok(()) };

        let placed = self.known.notes.placed.entry(of_site.source.clone()).or_default();
        let completed = playlist::complete(of_site, &videos, placed, self.app).await;
        self.work_dir.write_notes(&self.known.notes)?;
        self.report.add_playlist(url, completed)
    }

    /// Fetches the subtitles and the details of the videos that the library had before this run.
    async fn refresh(
        &mut self,
        subscription: &Subscription,
        settled: &[(Entry, EntryStatus)],
        lists: &[Entry],
    ) -> anyhow::Result<()> {
        let (due, others): (Vec<_>, Vec<_>) = settled.iter().partition(|(entry, status)| {
            self.may_get(entry) && status.video().is_some_and(|video| !self.report.is_fresh(video))
        });
        if due.is_empty() {
            return Ok(());
        }

        let archive = self.work_dir.write_archive(
            archive_lines(others.into_iter().map(|(entry, _)| entry).chain(lists)).into_iter(),
        )?;
        let address = self.address_of(subscription);
        let mut run = self.yt_dlp.fetch(&address, Parts::AllButVideo, &archive, &self.work_dir)?;
        while let Some(message) = run.next().await? {
            let Message::Fetched(entry) = message else { continue };
            let mut failures = run.take_subtitle_failures();
            self.report.add_missing_subtitles(&entry, &failures);

            if let Some(source) = entry.source()
                && let Some(video) = self.known.video_of(&source)
            {
                let options = video_options(tags_of(&source));
                let completed = refresh::complete(
                    video,
                    Path::new(&entry.filename.0),
                    &options,
                    &self.yt_dlp,
                    self.app,
                )
                .await;
                failures
                    .extend(completed.iter().flat_map(|completion| completion.warnings.clone()));
                self.report.add_completion(&subscription.shown_url(), &entry, video, completed)?;
            }

            self.work_dir.clear()?;
            run.go_on(&failures).await;
        }

        let mut outcome = run.end().await?;
        outcome.errors.retain(|error| Unavailable::of_error(error).is_none());
        self.add_outcome(subscription, outcome)
    }

    /// Lists an address, and again if its videos need other ids to be told apart.
    async fn list_with_unique_ids(
        &mut self,
        subscription: &Subscription,
    ) -> Result<(Vec<Entry>, RunOutcome), Failure> {
        let mut refinements = 0;
        loop {
            let (entries, outcome) = self.list(subscription).await?;
            let of_plain_sites = entries
                .iter()
                .filter(|entry| entry.source().is_none_or(|source| is_plain_site(&source.site)));
            if refinements == REFINEMENTS_MAX
                || !self.refine_ids(subscription, &Vec::from_iter(of_plain_sites))
            {
                return Ok((entries, outcome));
            }
            refinements += 1;
        }
    }

    /// Fetches the new videos of an address, and returns the entries that yt-dlp has opened.
    ///
    /// A list of pages does not show their files, so only now may two videos turn out to share an id. Then it is fetched again.
    async fn fetch_with_unique_ids(
        &mut self,
        subscription: &Subscription,
        skipped: &[String],
        has_unopened_pages: bool,
    ) -> anyhow::Result<(Vec<Entry>, RunOutcome)> {
        let mut refinements = 0;
        loop {
            let mut opened = Vec::new();
            let fetched = Box::pin(self.fetch(subscription, skipped, &mut opened)).await;
            let outcome = fetched.or_else(ending_without_space)?;
            self.work_dir.clear()?;

            let embedded = Vec::from_iter(opened.iter().filter(|entry| entry.is_embedded()));
            let has_new_ids = has_unopened_pages && self.refine_ids(subscription, &embedded);
            if !has_new_ids || outcome.is_aborted || refinements == REFINEMENTS_MAX {
                return Ok((opened, outcome));
            }
            refinements += 1;
        }
    }

    async fn list(
        &mut self,
        subscription: &Subscription,
    ) -> Result<(Vec<Entry>, RunOutcome), Failure> {
        let url = &subscription.shown_url();
        let task = self.progress.task(url);
        let mut entries = Vec::new();

        let address = self.address_of(subscription);
        let mut run = self.yt_dlp.list(&address, &self.work_dir)?;
        task.start_stage("listing", url, 0, 0, "videos");
        while let Some(message) = run.next().await? {
            if let Message::Found(entry) = message {
                entries.push(entry);
                task.set(entries.len() as u64, entries.len() as u64);
            }
        }
        Ok((entries, run.end().await?))
    }

    fn print_plan(&self, url: &str, new: &[&Entry], all: usize) {
        let doubt = if new.iter().any(|entry| entry.source().is_none()) { "at most " } else { "" };
        self.app.ui.plan(&sanitize(&format!(
            "plan: fetch {doubt}{} of {} from {url}",
            new.len(),
            counted(all, "video")
        )));
        for entry in new {
            let doubt =
                if entry.source().is_none() { " (unless already in the library)" } else { "" };
            self.app.ui.plan(&sanitize(&format!("  {}{doubt}", entry.title.0)));
        }
    }
}

fn archive_lines<'a>(entries: impl Iterator<Item = &'a Entry>) -> Vec<String> {
    entries.filter_map(|entry| Some(entry.final_source()?.archive_line())).collect()
}
