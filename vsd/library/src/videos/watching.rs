//! Remembers where the caller is in a video, which languages the caller prefers, and which marks to skip.

use vs_core::{
    error::{ErrorCode, Failure},
    media::choice::{SUBTITLES_OFF, TrackChoice},
};
use vs_library::{
    marks::{Skips, has_reached_credits},
    watching::{Languages, is_finished},
};
use vs_wire::v1;
use vsd_base::{boxed, system::wall_ms};
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        LibraryCommand, View,
        table::{Progress, ViewerId},
    },
};

use super::service::Library;

impl Library {
    /// Notes a position, or marks a video as watched or not. This needs no quorum.
    #[boxed]
    pub async fn set_position(
        &self,
        caller: &Caller,
        request: v1::SetPositionRequest,
    ) -> Result<v1::Position, Failure> {
        let viewer = viewer_of(caller)?;

        let found = self.find_playable_soon(caller, &request.video).await?;
        let video = found.video.id;
        let mut progress = self.positions.get(viewer, video)?;

        // A report of this moment has to win, even if another node's clock is ahead.
        let at_ms = match request.age_ms {
            Some(age_ms) => wall_ms().saturating_sub(age_ms),
            None => wall_ms().max(progress.at_ms.saturating_add(1)),
        };

        // A jump ahead counts only for the time that has passed. A mark or a late report is no playback.
        if request.age_ms.is_none() && request.watched.is_none() {
            let advanced_ms = request.position_ms.saturating_sub(progress.position_ms);
            self.usage.add_played(video, advanced_ms.min(at_ms.saturating_sub(progress.at_ms)));
            self.playbacks.note(caller, &found.video, &found.asset, Some(request.position_ms));
        }

        if at_ms > progress.at_ms {
            let duration_ms = found.asset.duration_ms();
            let marks = found.video.marks(found.asset.chapters(), duration_ms);
            let is_at_end = is_finished(request.position_ms, duration_ms)
                || has_reached_credits(&marks, request.position_ms, duration_ms);
            progress = Progress {
                position_ms: if is_at_end { 0 } else { request.position_ms },
                is_watched: request.watched.unwrap_or(progress.is_watched || is_at_end),
                at_ms,
            };
            self.positions.report(viewer, video, progress)?;
        }

        Ok(v1::Position {
            video: video.to_string(),
            position_ms: progress.position_ms,
            watched: progress.is_watched,
        })
    }

    /// Adds to the time for which a video was watched today. It is for players that report no
    /// positions, and needs no quorum.
    #[boxed]
    pub async fn count_played(
        &self,
        caller: &Caller,
        name: &str,
        played_ms: u64,
    ) -> Result<(), Failure> {
        let found = self.find_playable_soon(caller, name).await?;
        self.usage.add_played(found.video.id, played_ms);
        self.playbacks.note(caller, &found.video, &found.asset, None);
        Ok(())
    }

    /// Changes the languages that are given, and forgets those that are empty.
    #[boxed]
    pub async fn set_languages(
        &self,
        caller: &Caller,
        changes: Languages,
    ) -> Result<Languages, Failure> {
        let viewer = viewer_of(caller)?;
        let before = self.meta.read().await?.view().languages(viewer)?;

        // The second track of a home video must not take the place of a language.
        let is_lasting = |text: &String| TrackChoice::parse(text).is_none_or(|it| it.is_lasting());

        let mut languages = before.clone();
        if let Some(audio) = changes.audio.filter(is_lasting) {
            languages.audio = parse_language(&audio)?;
        }
        if let Some(subtitles) = changes.subtitles.filter(is_lasting) {
            let is_off = subtitles == SUBTITLES_OFF;
            languages.subtitles =
                if is_off { Some(subtitles) } else { parse_language(&subtitles)? };
        }

        if languages != before {
            let command = LibraryCommand::LanguagesSet { viewer, languages: languages.clone() };
            self.meta.change_as_node(command).await?;
        }
        Ok(languages)
    }

    /// The caller's languages, as this node knows them.
    pub fn languages(&self, caller: &Caller) -> Result<Option<Languages>, Failure> {
        languages_in(&self.meta.local().view(), caller)
    }

    /// Sets the kinds of marks that the caller skips without being asked, if some are given. Returns them.
    #[boxed]
    pub async fn choose_skips(
        &self,
        caller: &Caller,
        chosen: Option<Skips>,
    ) -> Result<Skips, Failure> {
        let viewer = viewer_of(caller)?;
        let state = self.meta.read().await?;

        let before = state.view().skips(viewer)?;
        let Some(skips) = chosen.filter(|chosen| *chosen != before) else { return Ok(before) };
        self.meta.change_as_node(LibraryCommand::SkipsSet { viewer, skips: skips.clone() }).await?;
        Ok(skips)
    }

    /// Returns the kinds of marks that the caller skips automatically, from this node's possibly stale state.
    pub fn skips(&self, caller: &Caller) -> Result<Option<Skips>, Failure> {
        skips_in(&self.meta.local().view(), caller)
    }
}

/// `None` in the same cases as [`languages_in`].
pub(super) fn skips_in(view: &View<'_>, caller: &Caller) -> Result<Option<Skips>, Failure> {
    Ok(caller.viewer().map(|viewer| view.skips(viewer)).transpose()?)
}

/// `None` if nothing is remembered for this caller.
pub(super) fn languages_in(view: &View<'_>, caller: &Caller) -> Result<Option<Languages>, Failure> {
    Ok(caller.viewer().map(|viewer| view.languages(viewer)).transpose()?)
}

fn viewer_of(caller: &Caller) -> Result<ViewerId, Failure> {
    caller.viewer().ok_or_else(|| {
        Failure::new(ErrorCode::Denied, "watch history requires an account").hint("vsctl login")
    })
}

fn parse_language(text: &str) -> Result<Option<String>, Failure> {
    match TrackChoice::parse(text) {
        Some(choice) => Ok(Some(choice.to_string())),
        None if text.is_empty() => Ok(None),
        None => Err(Failure::new(ErrorCode::Invalid, format!("invalid language `{text:.40}`"))
            .hint("use a code like `de`, `deu` or `pt-BR`")),
    }
}
