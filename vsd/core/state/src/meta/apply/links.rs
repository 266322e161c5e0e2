//! Stops the links to what a command has restricted, and resumes links.
//!
//! The records before and after each command are compared, so that no command can forget it. All nodes must stop the same
//! links (CON-2). A change of these rules needs a command version.

use std::collections::BTreeSet;

use vs_core::{hash::Hash, id::VideoId};
use vs_library::folder::FolderPath;

use super::context::{ApplyContext, ApplyError, check_count};
use crate::meta::{
    kv::{TableError, Txn},
    replay_rules::Rule,
    table::{
        FolderRules, Principals, Subject, VideoAccess,
        channels::Channels,
        folders::Folders,
        tokens::{Grant, ShownAgain, Suspension, TOKENS_MAX, TokenRecord, Tokens},
        videos::Videos,
    },
    table_def::{TableDef, id_of},
    view::View,
};

impl ApplyContext<'_, '_> {
    /// Suspends each link whose video, folder or channel this command has restricted. A link to a playlist or a channel
    /// only leaves such a video out.
    pub(super) fn stop_links_to_restricted(&mut self) -> Result<(), TableError> {
        let Some(comparison) = Comparison::of(self.txn)? else { return Ok(()) };

        let mut stopped = Vec::new();
        for old in comparison.before.view.tokens()? {
            if let Some(link) = comparison.after.view.token(old.hash)?
                && link.is_open_link(self.wall_ms)
            {
                stopped.extend(comparison.stop(&old, link)?);
            }
        }

        for link in stopped {
            self.txn.put::<Tokens>(&link.hash, &link);
        }
        Ok(())
    }

    /// Stops the links that would play a video which comes back as a private one.
    pub(super) fn stop_links_to_removed(&mut self, id: VideoId) -> Result<(), TableError> {
        for mut link in self.view().links_to_removed(id, self.wall_ms)? {
            if matches!(link.grant, Grant::Link { .. }) {
                link.suspension = Some(Suspension::VideoRemoved);
            } else {
                link.withheld.insert(id);
            }
            self.txn.put::<Tokens>(&link.hash, &link);
        }
        Ok(())
    }

    pub(super) fn links_resume(
        &mut self,
        hashes: &[Hash],
        shown: &ShownAgain,
    ) -> Result<(), ApplyError> {
        check_count(Subject::Tokens, hashes.len(), TOKENS_MAX)?;
        for hash in hashes {
            if let Some(mut link) = self.view().token(*hash)? {
                link.resume(shown);
                self.txn.put::<Tokens>(hash, &link);
            }
        }
        Ok(())
    }
}

/// The state on one side of a command.
struct Side<'a> {
    view: View<'a>,
    rules: FolderRules,
}

impl<'a> Side<'a> {
    fn new(view: View<'a>) -> Result<Self, TableError> {
        Ok(Self { view, rules: view.folder_rules()? })
    }

    /// Lists the sets of viewers that an account must all be in, to see something in this folder.
    fn barriers(&self, folder: &FolderPath, access: &VideoAccess) -> Vec<Principals> {
        let of_folders = self.rules.covering(folder, access.owner).map(|rule| &rule.viewers);
        of_folders.chain(&access.viewers).cloned().collect()
    }

    fn barriers_of_video(&self, id: VideoId) -> Result<Option<Vec<Principals>>, TableError> {
        Ok(self.view.video(id)?.map(|video| self.barriers(&video.folder(), &video.access)))
    }

    /// Returns the barriers of the video, the folder or the channel that a link shares.
    fn barriers_of_target(
        &self,
        link: &TokenRecord,
    ) -> Result<Option<Vec<Principals>>, TableError> {
        Ok(match &link.grant {
            Grant::Link { video, .. } => self.barriers_of_video(*video)?,
            Grant::FolderLink { folder, .. } => {
                let of_maker = VideoAccess { owner: link.account, ..VideoAccess::default() };
                Some(self.barriers(folder, &of_maker))
            }
            Grant::ChannelLink { channel, .. } => {
                self.view.channel(*channel)?.map(|it| self.barriers(&it.folder, &it.access))
            }
            _ => None,
        })
    }
}

/// Whether there is a new barrier that no earlier one implies. Both are `None` for what does not exist.
fn is_restricted(before: Option<Vec<Principals>>, after: Option<Vec<Principals>>) -> bool {
    let Some((before, after)) = before.zip(after) else { return false };
    after.iter().any(|new| !before.iter().any(|old| old.is_subset(new)))
}

struct Comparison<'a> {
    before: Side<'a>,
    after: Side<'a>,
    /// The videos that were restricted by a change of their own records.
    restricted: BTreeSet<VideoId>,
}

impl<'a> Comparison<'a> {
    /// Returns `None` if the command cannot have restricted anything, which is so for nearly all.
    fn of(txn: &'a Txn<'_>) -> Result<Option<Self>, TableError> {
        let before = View::new(txn.base());
        let after = View::new(txn);

        let mut changed = Vec::new();
        let mut has_wider_change = false;
        for key in txn.changed_keys() {
            match key {
                [Videos::TAG, ..] => {
                    let id = id_of::<Videos>(key)?;
                    if let Some(old) = before.video(id)?
                        && let Some(new) = after.video(id)?
                        && (old.access != new.access || old.folder() != new.folder())
                    {
                        changed.push(id);
                    }
                }
                [Folders::TAG | Channels::TAG, ..] => has_wider_change = true,
                _ => {}
            }
        }
        if (changed.is_empty() && !has_wider_change) || !before.follows(Rule::StoppedLinks)? {
            return Ok(None);
        }

        let mut comparison = Self {
            before: Side::new(before)?,
            after: Side::new(after)?,
            restricted: BTreeSet::new(),
        };
        for id in changed {
            if comparison.is_video_restricted(id)? {
                comparison.restricted.insert(id);
            }
        }
        Ok((has_wider_change || !comparison.restricted.is_empty()).then_some(comparison))
    }

    fn is_video_restricted(&self, id: VideoId) -> Result<bool, TableError> {
        Ok(is_restricted(self.before.barriers_of_video(id)?, self.after.barriers_of_video(id)?))
    }

    /// Returns the link as it has to be stored, if that differs. `old` is the link before the command.
    fn stop(
        &self,
        old: &TokenRecord,
        link: TokenRecord,
    ) -> Result<Option<TokenRecord>, TableError> {
        let mut stopped = link.clone();

        if is_restricted(
            self.before.barriers_of_target(old)?,
            self.after.barriers_of_target(&link)?,
        ) {
            stopped.suspension = link.suspension.max(Some(Suspension::Restricted));
        } else {
            let has_other_rules = self.before.rules != self.after.rules;
            for video in self.videos_behind(&link)? {
                if self.restricted.contains(&video)
                    || (has_other_rules && self.is_video_restricted(video)?)
                {
                    stopped.withheld.insert(video);
                }
            }
        }
        Ok((stopped != link).then_some(stopped))
    }

    /// Lists the videos of the playlist or the channel that a link shares.
    fn videos_behind(&self, link: &TokenRecord) -> Result<Vec<VideoId>, TableError> {
        let view = self.after.view;
        Ok(match link.grant {
            Grant::PlaylistLink { playlist, .. } => view.playlist_videos(playlist)?,
            Grant::ChannelLink { channel, .. } => match view.channel(channel)? {
                Some(it) => it.open_streams.into_iter().chain(it.last_recording).collect(),
                None => Vec::new(),
            },
            _ => Vec::new(),
        })
    }
}
