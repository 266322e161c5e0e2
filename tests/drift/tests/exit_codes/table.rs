//! Every command of `vsctl`, by what its exit code promises.

/// A command that transfers, verifies or changes several things.
///
/// Its scripts run in bash, in a library with the videos `A`, `B` and `C`, whose files are in
/// `videos/`. `$N` is a new number for each run, and [`FUNCTIONS`] are defined.
#[derive(Debug)]
pub(super) struct Work {
    /// The command, and those that run the same code.
    pub(super) names: &'static [&'static str],
    /// Runs once.
    pub(super) setup: &'static str,
    /// Runs before each run, and makes sure that there is work to do.
    pub(super) reset: &'static str,
    pub(super) arguments: &'static str,
    pub(super) promise: Promise,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Promise {
    /// Exit code 0 means that this script succeeds.
    Done(&'static str),
    /// There is damage to find, so the exit code is this one, and never 0.
    Verdict(i32),
}

pub(super) const FUNCTIONS: &str = r#"
# Writes a video whose bytes are new.
new_video() { { cat videos/A.mp4; printf '\0\0\0\050free%32s' "$1"; } >"$1"; touch -d 2020-01-01 "$1"; }
# Whether the video with this title has the bytes of this file.
has() { vsctl download "$1" - | cmp - "$2"; }
has_anywhere() { for id in $(vsctl ls -q); do has "$id" "$1" && return; done; false; }
has_all() { has A videos/A.mp4 && has B videos/B.mp4 && has C videos/C.mp4; }
# Whether the files of all three videos are somewhere in this folder.
holds_all() {
  for file in videos/*; do find "$1" -name '*.mp4' -exec sha256sum {} + | grep "$(sha256sum <"$file" | cut -c-64)" || return; done
}
# Whether `vsctl` with the other arguments prints so many lines.
prints() { local count=$1; shift; [ "$(vsctl "$@" | wc -l)" = "$count" ]; }
lose_chunks() { find "$DATA_DIR/chunks" -name '*.vsb' -exec shred --exact -n 1 {} +; }
"#;

const fn work(names: &'static [&'static str], arguments: &'static str, done: &'static str) -> Work {
    Work { names, setup: "", reset: "", arguments, promise: Promise::Done(done) }
}

const fn verdict(names: &'static [&'static str], arguments: &'static str, code: i32) -> Work {
    Work { names, setup: "", reset: "", arguments, promise: Promise::Verdict(code) }
}

const BACK_UP: &str = "vsctl backup create saved";
const UPLOAD_ALL: &str = "vsctl upload -r videos --on-trashed restore";

pub(super) const WORK: &[Work] = &[
    // transfers
    Work {
        reset: "mkdir card$N; for i in 1 2 3; do new_video card$N/clip$N-$i.mp4; done",
        ..work(
            &["upload"],
            "-r card$N",
            "for i in 1 2 3; do has clip$N-$i card$N/clip$N-$i.mp4; done",
        )
    },
    Work {
        reset: r#"new_video rest$N.mp4
            curl -fsSi -X POST -H 'Tus-Resumable: 1.0.0' -H "Upload-Length: $(stat -c %s rest$N.mp4)" \
              "http://$VSCTL_ENDPOINT/uploads" | grep -oP '/uploads/\K[-0-9a-f]+' >session"#,
        ..work(&["session resume"], "$(cat session) rest$N.mp4", "has_anywhere rest$N.mp4")
    },
    Work {
        reset: "new_video new$N.mp4; vsctl upload -q new$N.mp4 >id; new_video fixed$N.mp4",
        ..work(&["video replace"], "$(cat id) fixed$N.mp4 --yes", "has $(cat id) fixed$N.mp4")
    },
    Work {
        reset: r"printf '1\n00:00:00,000 --> 00:00:00,500\nline %s\n' $N >$N.srt",
        ..work(
            &["track add"],
            "A $N.srt",
            "vsctl download A --to got$N && grep -r \"line $N\\b\" got$N",
        )
    },
    work(&["clip"], "A --to 0.5 --title part$N", "vsctl show part$N"),
    work(&["download"], "--all --to out$N", "holds_all out$N"),
    work(&["export"], "out$N", "holds_all out$N && cd out$N && sha256sum -c SHA256SUMS"),
    work(
        &["cluster snapshot"],
        "--save $N.snapshot",
        "vsd snapshot load $N.snapshot --data-dir loaded$N",
    ),
    work(
        &["backup create"],
        "saved$N",
        "vsctl backup verify saved$N && vsctl backup extract saved$N --to out$N && holds_all out$N",
    ),
    Work { setup: BACK_UP, ..work(&["backup extract"], "saved --to out$N", "holds_all out$N") },
    Work {
        setup: BACK_UP,
        reset: "for id in $(vsctl ls -q); do vsctl purge --yes $id; done",
        ..work(&["backup restore"], "saved --removed", "has_all")
    },
    // verifications
    Work {
        setup: "vsctl backup create saved; shred --exact -n 1 $(find saved -size $(stat -c %s videos/C.mp4)c | tail -1)",
        ..verdict(&["backup verify"], "saved", 8)
    },
    Work { setup: "lose_chunks", ..verdict(&["verify"], "--copies 1 videos", 8) },
    Work { setup: "lose_chunks", ..verdict(&["chunk verify"], "A B C", 8) },
    Work { setup: "lose_chunks; ! vsctl chunk verify --all", ..verdict(&["doctor"], "", 1) },
    // changes
    Work {
        reset: UPLOAD_ALL,
        ..work(&["rm", "trash", "video rm"], "A B C --yes", "prints 0 ls -q")
    },
    Work {
        reset: "for id in $(vsctl ls -q); do vsctl rm --yes $id; done",
        ..work(&["restore", "video restore"], "A B C", "prints 3 ls -q")
    },
    Work {
        reset: UPLOAD_ALL,
        ..work(&["purge", "video purge"], "A B C --yes", "prints 0 ls -q && prints 0 trash -q")
    },
    work(&["mv"], "A B C folder$N", "prints 3 ls -q --folder folder$N"),
    work(
        &["video date"],
        "A B C --set $((1950 + N))",
        "for id in A B C; do vsctl show $id -o json | grep \"recorded_at.*$((1950 + N))\"; done",
    ),
    Work {
        reset: "vsctl video watched --not A B C",
        ..work(&["video watched"], "A B C", "prints 3 ls -q --filter watched=true")
    },
    Work {
        reset: "while [ \"$(vsctl job ls -q)\" ]; do sleep 0.1; done
            vsctl job ls --all -o jsonl | grep -c reprocess >jobs || true",
        ..work(
            &["video reprocess"],
            "A B C",
            "[ $(vsctl job ls --all -o jsonl | grep -c reprocess) = $(($(cat jobs) + 3)) ]",
        )
    },
    Work {
        reset: "vsctl redundancy clear A B C",
        ..work(
            &["redundancy set"],
            "A B C replicate:1 --yes",
            "! vsctl redundancy show A B C -o jsonl | grep auto",
        )
    },
    Work {
        reset: "vsctl redundancy set A B C replicate:1 --yes",
        ..work(
            &["redundancy clear"],
            "A B C",
            "[ $(vsctl redundancy show A B C -o jsonl | grep -c auto) = 3 ]",
        )
    },
    work(&["playlist create"], "list$N A B C", "prints 3 playlist show -q list$N"),
    Work {
        reset: "vsctl playlist create list$N",
        ..work(&["playlist add"], "list$N A B C", "prints 3 playlist show -q list$N")
    },
    Work {
        reset: "vsctl playlist create list$N A B C",
        ..work(&["playlist rm"], "list$N A B C", "prints 0 playlist show -q list$N")
    },
];

/// These change nothing, and only print what they have read.
pub(super) const PRINT: &str = "
    audit ls, backup ls, bench compare, bench ls, chat ls, chunk ls, chunk show, cluster explain,
    cluster members, cluster status, cluster upgrade status, cluster watch, compact status,
    completions, config get, config path, config view, context ls, df, disk ls, disk videos, du,
    events, find, folder ls, group ls, job logs, job ls, job show, layout locate, layout plan, layout show,
    live channel ls, live channel show, live ls, live show, logs, ls, man, node ls, node ping,
    node show, notify ls, phone ls, playlist ls, playlist show, rebalance status,
    redundancy efficiency, redundancy recommend, redundancy show, repair status, scrub status,
    search, search-index status, series ls, session ls, settings get, settings ls, share ls, show,
    sink ls, status, tier ls, token ls, top, track ls, user ls, version, video ls, video show,
    video stats, where, whoami";

/// These make one change, or hand their work to a node as one request or job, and report its result.
pub(super) const ONE_STEP: &str = "
    backup claim, backup forget, backup schedule,
    chat mode, chat mute, chat post, chat rm, chat unmute,
    cluster accept-size, cluster secure, cluster transfer, cluster upgrade finish, cluster verify,
    compact pause, compact resume, compact start, compact stop, config set, config unset,
    context accept, context add, context rm, context use, disk add, disk drain, disk mirror,
    disk release, disk replace, disk rm, duplicates, edit, folder rename, folder viewers,
    group add, group rm, group set, job cancel, job pause, job resume, job retry, job watch,
    layout balance, live break, live channel add, live channel rm, live channel rotate-key,
    live channel set, live create, live end, live resume, live rm, live rotate-key, live set, login,
    login approve, logout, node add, node drain, node hide, node rm, node set, node token,
    node undrain, notify add, notify rm, notify test, phone add, phone revoke, playlist delete,
    playlist mv, playlist rename, playlist set, rebalance pause, rebalance resume, rebalance start,
    rebalance stop, rename, repair pause, repair resume, repair start, scrub pause, scrub resume,
    scrub start, scrub stop, search-index rebuild, session cancel, settings reset, settings set,
    share, share resume, share revoke,
    sink add, sink pause, sink replay, sink resume, sink rm, sink set, sink test,
    tag, tier add, tier check, tier claim, tier give-up, tier rm, tier set, tier snapshot,
    token create, token revoke, track rm, track unhide,
    user add, user invite, user passwd, user rm, user set,
    video edit, video mark, video owner, video skip, video viewers";

/// These run other programs: a player, a browser, yt-dlp, or nodes of their own. `make import` kills
/// imports at random moments.
pub(super) const RUN_PROGRAMS: &str = "
    bench run, import, lab chaos, lab consensus, lab failover, lab netem, lab redundancy,
    lab smart-vs-naive, open, play";
