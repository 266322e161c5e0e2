//! The disasters that leave the disks of a mirror with two histories of one library.

use nix::sys::signal::Signal;
use vs_tests::{
    Node,
    data_disks::{mount, unmount},
    line::text,
    system_disk::{Image, hinted_command, wipe},
    wait::poll_slowly,
};

use super::{acts::Act, files::ClipKind, owner::Owner};

impl Owner {
    /// Whether the library is one machine with two disks, each of which has all chunks.
    pub(super) fn has_lone_mirror(&self) -> bool {
        let disks = self.machines.disks;
        self.machines.nodes.len() == 1 && disks.is_mirrored && disks.count == 2
    }

    fn machine(&mut self) -> &mut Node {
        &mut self.machines.nodes[0]
    }

    /// One disk misses an upload. The system disk then dies while the other one is away, which returns later.
    pub(super) fn recover_without_newer_disks(&mut self) {
        let stale = self.rng.index(2);
        self.upload_without_disk(stale);

        self.machine().kill();
        wipe(self.machine());
        mount(self.machine(), stale);
        unmount(self.machine(), 1 - stale);
        let hints = self.recover_with_loss();
        self.machine().restart();

        self.machine().stop(Signal::SIGTERM);
        mount(self.machine(), 1 - stale);
        self.machine().restart();
        self.add_given_up_videos(&hints);
    }

    /// Each disk gets an upload while the other is away, the second one under an old image of the system disk.
    pub(super) fn fork_history(&mut self) {
        self.machine().stop(Signal::SIGTERM);
        let image = Image::take(self.machine());
        self.upload_without_disk(0);

        self.machine().stop(Signal::SIGTERM);
        image.restore_system_disk(self.machine());
        mount(self.machine(), 0);
        self.step += 1;
        self.upload_without_disk(1);

        self.machine().stop(Signal::SIGTERM);
        mount(self.machine(), 1);
        self.machine().try_restart().expect_err("the disks have two histories");
        let hints = self.recover_with_loss();
        self.machine().restart();
        self.add_given_up_videos(&hints);
    }

    fn upload_without_disk(&mut self, disk: usize) {
        if self.machine().is_started() {
            self.machine().stop(Signal::SIGTERM);
        }
        unmount(self.machine(), disk);
        self.start_first_machine();
        self.act(Act::Upload(ClipKind::Plain));
    }

    /// Returns the hints of the recovery, which must not succeed without `--accept-loss`.
    fn recover_with_loss(&mut self) -> String {
        self.machine().recover(&["--yes"]).exits_nonzero().says(&["--accept-loss"]);
        self.machine().recover(&["--yes", "--accept-loss"]).ok().into_inner().err
    }

    /// Does what `status` says about the video that the recovery has left out. It comes back private.
    fn add_given_up_videos(&mut self, hints: &str) {
        self.machines.await_all_up();
        let note = poll_slowly("the note about given-up videos", || {
            let status = self.ask("status -o json").json();
            let mut notes = status["notes"].as_array()?.iter().map(text);
            notes.find(|note| note.contains("vsd extract")).map(str::to_owned)
        });

        let missing: Vec<_> = self
            .videos
            .keys()
            .filter(|id| self.ask(&format!("show {id}")).code != 0)
            .cloned()
            .collect();
        assert_eq!(missing.len(), 1, "{note}");

        let out = self.home.path().join(format!("given-up-{}", self.step)).display().to_string();
        let extract = hinted_command(&format!("hint: {note}")).replace("OUT", &out);
        self.machine().shell(&extract).ok();
        self.command(&format!("upload -r {out}"));
        self.video_mut(&missing[0]).details.viewers = Some(Vec::new());

        self.command("disk release --yes");
        self.follow_recovery(hints);
    }
}
