//! What an owner does on an ordinary day. Each act changes the library and the model alike.

use std::{collections::BTreeSet, path::Path};

use serde_json::Value;
use vs_tests::{
    http,
    line::text,
    program,
    s3::S3,
    secured::{Tunnel, token_of},
    sha256,
    wait::poll_slowly,
};

use super::{
    check::{details_in, sidecars_in, tracks_in},
    files::{self, CLIP_MS, ClipKind},
    model::{Media, Video},
    owner::{Owner, Snapshot},
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Act {
    Upload(ClipKind),
    Record,
    Duplicate,
    Cut,
    Trim,
    AddTrack,
    RemoveTrack,
    Reprocess,
    Edit,
    Share,
    Comment,
    Watch,
    Keep,
    ChangeScheme,
    MoveToTier,
    Trash,
    TakeOutOfTrash,
    BackUp,
    Snapshot,
    ChangeDisks,
}

impl Owner {
    /// An act that finds no video to work on does nothing.
    pub(super) fn act(&mut self, act: Act) {
        let is_fit = |video: &Video| match act {
            Act::TakeOutOfTrash => video.is_trashed,
            _ if video.is_trashed => false,
            Act::Duplicate | Act::Reprocess => matches!(video.media, Media::Original { .. }),
            _ => true,
        };

        match (act, self.choose_video(is_fit)) {
            (Act::Upload(kind), _) => self.upload(kind),
            (Act::Record, _) => self.record(),
            (Act::BackUp, _) => self.back_up(),
            (Act::Snapshot, _) => self.save_snapshot(),
            (Act::ChangeDisks, _) => self.change_disks(),
            (_, None) => {}
            (Act::Duplicate, Some(id)) => self.duplicate(&id),
            (Act::Cut, Some(id)) => self.cut(&id),
            (Act::Trim, Some(id)) => self.trim(&id),
            (Act::AddTrack, Some(id)) => self.add_track(&id),
            (Act::RemoveTrack, Some(id)) => self.remove_track(&id),
            (Act::Reprocess, Some(id)) => drop(self.command(&format!("video reprocess {id}"))),
            (Act::Edit, Some(id)) => self.edit(&id),
            (Act::Share, Some(id)) => self.share(&id),
            (Act::Comment, Some(id)) => self.comment(&id),
            (Act::Watch, Some(id)) => self.watch(&id),
            (Act::Keep, Some(id)) => self.keep(&id),
            (Act::ChangeScheme, Some(id)) => self.change_scheme(&id),
            (Act::MoveToTier, Some(id)) => self.move_to_tier(&id),
            (Act::Trash, Some(id)) => self.set_trashed(&id, true),
            (Act::TakeOutOfTrash, Some(id)) => self.set_trashed(&id, false),
        }
    }

    fn upload(&mut self, kind: ClipKind) {
        let file = files::clip(self.home.path(), self.step, kind);
        if kind != ClipKind::Plain {
            files::add_kodi_files(&file, self.step);
        }
        let keeps_original = kind != ClipKind::Ac3;
        let id = self.upload_file(&file, &format!("--keep-original={keeps_original}"));

        match kind {
            ClipKind::Plain => {}
            ClipKind::Hevc => poll_slowly("the rendition for browsers", || {
                tracks_in(&self.show(&id)).any(|track| track["name"] == "72p").then_some(())
            }),
            // The rendition is then the only copy of the audio.
            ClipKind::Ac3 => {
                self.command(&format!("track add {id} a0-aac --wait"));
                self.command(&format!("track rm {id} a0 --yes"));
            }
        }

        let media = if keeps_original {
            Media::Original { sha256: sha256(&file), file }
        } else {
            Media::Tracks { pictures_md5: files::pictures_md5(&file) }
        };
        self.add_video(&id, media);
    }

    /// Returns the id of the video.
    pub(super) fn upload_file(&self, file: &Path, flags: &str) -> String {
        let uploaded = self.command(&format!("upload {} {flags} -o jsonl", file.display()));
        text(&uploaded.json_lines()[0]["video_id"]).to_owned()
    }

    /// Adds a new video to the model, and gives it to `ana`.
    fn add_video(&mut self, id: &str, media: Media) {
        self.command(&format!("video owner {id} ana"));
        let shown = self.show(id);
        let video = Video {
            media,
            details: details_in(&shown),
            sidecars: sidecars_in(&shown),
            messages: BTreeSet::new(),
            position_ms: 0,
            is_trashed: false,
            is_in_playlist: false,
            intro_ms: None,
        };
        self.videos.insert(id.to_owned(), video);
    }

    fn record(&mut self) {
        let file = files::clip(self.home.path(), self.step, ClipKind::Plain);
        let stream = self.command(&format!("live create stream-{} -o json", self.step)).json();
        let id = text(&stream["video_id"]);

        let mut publisher = program::bare("ffmpeg");
        publisher.args(["-nostdin", "-v", "error", "-i"]).arg(&file);
        publisher.args(["-c", "copy", "-f", "flv", text(&stream["rtmp_url"])]);
        program::run(&mut publisher).ok();
        poll_slowly("the whole recording", || {
            self.json(&format!("live show {id}"))["duration_ms"]
                .as_u64()
                .filter(|ms| *ms >= CLIP_MS)
        });
        self.command(&format!("live end {id}"));

        self.add_video(id, Media::Tracks { pictures_md5: files::pictures_md5(&file) });
        self.comment(id);
    }

    /// Uploads the file of a video again, as a second video with the same bytes.
    fn duplicate(&mut self, id: &str) {
        let media = self.videos[id].media.clone();
        if let Media::Original { file, .. } = &media {
            let twin =
                self.upload_file(file, &format!("--on-duplicate new --title twin-{}", self.step));
            self.add_video(&twin, media);
        }
    }

    fn cut(&mut self, id: &str) {
        let clip = self.json(&format!("clip {id} --from 2"));
        let id = text(&clip["video_id"]);
        self.add_video(id, self.downloaded(id));
    }

    /// No restore brings a trimmed video back from an earlier state, so the owner saves the new one.
    fn trim(&mut self, id: &str) {
        let duration_ms = |shown: Value| shown["duration_ms"].as_u64().expect("it has a duration");
        let shown = self.show(id);
        let is_hevc = tracks_in(&shown).any(|track| track["codec"] == "hevc");
        let uncut_ms = duration_ms(shown);
        let trimmed = self.json(&format!("clip {id} --from 2 --replace"));

        // The start moves to a GOP, and the open GOPs of the HEVC clips do not begin at even seconds.
        let start_ms_max = if is_hevc { 4_000 } else { 2_000 };
        let start_ms = trimmed["start_ms"].as_u64().expect("it has a start");
        let removed_ms = uncut_ms - duration_ms(self.show(id));
        assert!((2_000..=start_ms_max).contains(&start_ms), "{trimmed}");
        assert!(removed_ms.abs_diff(start_ms) < 200, "{removed_ms} ms are gone: {trimmed}");

        let mut uncut = Video {
            position_ms: 0,
            is_in_playlist: false,
            intro_ms: None,
            is_trashed: true,
            ..self.videos[id].clone()
        };
        uncut.details.title += " (uncut)";
        self.videos.insert(text(&trimmed["uncut_id"]).to_owned(), uncut);

        // Its messages were at its start, and its details have to stay.
        let after = Video {
            media: self.downloaded(id),
            sidecars: sidecars_in(&self.show(id)),
            messages: BTreeSet::new(),
            position_ms: self.videos[id].position_ms.saturating_sub(start_ms),
            intro_ms: self.videos[id]
                .intro_ms
                .and_then(|ms| ms.checked_sub(start_ms))
                .filter(|ms| *ms > 0),
            ..self.videos[id].clone()
        };
        self.videos.insert(id.to_owned(), after);
        self.back_up();
        self.save_snapshot();
    }

    /// The file that the library has written for a clip.
    fn downloaded(&self, id: &str) -> Media {
        let file = self.home.path().join(format!("cut-{}.mp4", self.step));
        self.command(&format!("download {id} {}", file.display()));
        Media::Original { sha256: sha256(&file), file }
    }

    fn add_track(&mut self, id: &str) {
        let before = self.show(id);
        let has_poster = tracks_in(&before).any(|track| track["name"] == "poster");
        let make =
            if has_poster || self.rng.below(3) > 0 { files::subtitles } else { files::poster };
        self.command(&format!("track add {id} {}", make(self.home.path(), self.step).display()));

        let added = &sidecars_in(&self.show(id)) - &sidecars_in(&before);
        assert_eq!(added.len(), 1, "{before}");
        self.video_mut(id).sidecars.extend(added);
    }

    fn remove_track(&mut self, id: &str) {
        let before = self.show(id);
        let Some(track) = tracks_in(&before).find(|track| track["kind"] == "subtitle") else {
            return;
        };
        self.command(&format!("track rm {id} {} --yes", text(&track["name"])));
        self.video_mut(id).sidecars.retain(|hash| track["sha256"] != *hash);
    }

    fn edit(&mut self, id: &str) {
        let title = format!("title-{}", self.step);
        let description = format!("about-{}", self.step);
        self.command(&format!("video edit {id} --title {title} --description {description}"));

        let details = &mut self.video_mut(id).details;
        details.title = title;
        details.description = description;
    }

    fn share(&mut self, id: &str) {
        let (names, viewers) = self.choose(&[
            ("ben", Some(vec!["ben".to_owned()])),
            ("--nobody", Some(Vec::new())),
            ("--everyone", None),
        ]);
        self.command(&format!("video viewers {id} {names}"));
        self.video_mut(id).details.viewers = viewers;
    }

    fn comment(&mut self, id: &str) {
        let message = format!("message-{}", self.step);
        self.command(&format!("chat post {id} {message}"));
        self.video_mut(id).messages.insert(message);
    }

    fn watch(&mut self, id: &str) {
        let position_ms = 3_000 + self.rng.below(CLIP_MS / 3);
        let token = token_of(&self.admin());
        let tunnel = Tunnel::to(self.machines.nodes[0].addr(), &token, b"");
        let bearer = format!("Bearer {token}");
        let headers = [("content-type", "application/json"), ("authorization", &bearer)];
        let ask = |method, path: &str, body: &str| {
            http::ask(tunnel.addr(), method, path, &headers, body.as_bytes()).expect("it answers")
        };

        let body = format!(r#"{{"position_ms": {position_ms}}}"#);
        assert_eq!(ask("PUT", &format!("/videos/{id}/position"), &body).status, 200);
        poll_slowly("the position to be stored", || {
            ask("GET", "/metrics", "").text().contains("\nvsd_positions_waiting 0").then_some(())
        });
        self.video_mut(id).position_ms = position_ms;
    }

    /// Adds a video to a playlist, and marks its intro.
    fn keep(&mut self, id: &str) {
        if self.ask("playlist show Kept").code != 0 {
            self.command("playlist create Kept");
        }
        self.command(&format!("playlist add Kept {id}"));
        self.command(&format!("video mark {id} intro --to 3"));

        let duration_ms = self.show(id)["duration_ms"].as_u64();
        let video = self.video_mut(id);
        video.is_in_playlist = true;
        video.intro_ms = duration_ms.min(Some(3_000));
    }

    fn change_scheme(&mut self, id: &str) {
        let line = self.choose(&[
            "set ID erasure",
            "set ID erasure:2+1 --yes",
            "set ID erasure:2+2",
            "set ID erasure:3+1 --yes",
            "set ID replicate:3",
            "clear ID",
        ]);
        self.command(&format!("redundancy {}", line.replace("ID", id)));
    }

    fn move_to_tier(&mut self, id: &str) {
        self.s3 = self.s3.take().or_else(S3::start);
        let Some(s3) = &self.s3 else { return };

        if self.tier_prefix.is_none() {
            let prefix = format!("tier-{}", self.step);
            let key = self.home.path().join("cold.key");
            let flags = format!("{} --key-file {}", s3.flags(), key.display());
            self.command(&format!("tier add cold s3://films/{prefix} {flags}"));
            self.tier_prefix = Some(prefix);
        }
        self.command(&format!("redundancy set {id} tier:cold"));
    }

    fn set_trashed(&mut self, id: &str, is_trashed: bool) {
        self.command(&format!("video {} {id}", if is_trashed { "rm" } else { "restore" }));
        self.video_mut(id).is_trashed = is_trashed;

        // Nothing is repaired in the trash, so it may have been lost there.
        if !is_trashed {
            self.follow_hints();
        }
    }

    pub(super) fn back_up(&mut self) {
        let create = format!("backup create {}", self.backup_folder());
        let run = self.try_command(&create);
        if run.code != 0 {
            self.follow_hint_of(&run);
            self.try_command(&create).ok();
        }
        self.command(&format!("backup verify {}", self.backup_folder()));

        let saved = self.saved_now();
        self.backed_up.extend(saved.restored().into_keys());
        self.backup = Some(saved);
    }

    pub(super) fn save_snapshot(&mut self) {
        let file = self.home.path().join(format!("snapshot-{}", self.step));
        self.command(&format!("cluster snapshot --save {}", file.display()));
        self.snapshot =
            Some(Snapshot { saved: self.saved_now(), file, machines: self.machines.addresses() });
    }
}
