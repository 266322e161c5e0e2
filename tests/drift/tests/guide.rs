//! Every `vsd`, `vsctl` and `vsplay` command of the README and the guide is run, page by page, on a
//! cluster of its own.

use std::{fs, os::unix::process::CommandExt, thread, time::Duration};

use clap::error::ErrorKind;
use nix::{
    sys::signal::{Signal, killpg},
    unistd::Pid,
};
use vs_tests::{
    Cluster, Dev, Tools,
    claim::free_port,
    media::{Clip, numbered},
    program, repo,
    s3::S3,
    secured::PASSWORD,
};

/// After this long, a command that follows or serves something has accepted its arguments.
const RUNS_ON: Duration = Duration::from_secs(2);

#[derive(Clone, Copy)]
enum End {
    Succeeds,
    /// In a terminal, where the password is typed at each question.
    AsksForPassword,
    /// The command is still running or has succeeded. Other tests see it through.
    RunsOn,
    /// Like [`Self::RunsOn`], but the command runs in a terminal.
    Draws,
    /// Like [`Self::RunsOn`], but the command runs against `vsd dev`.
    RunsOnInDev,
    /// The command deals with a failure that only other tests set up, so here it exits with this code.
    Refused(i32),
}

const UPLOAD: &str = "vsctl upload bunny.mp4";
/// After a command with one of these words, the examples' video is uploaded again.
const MAY_CHANGE_VIDEO: [&str; 9] =
    ["$ID", "@last", " rm ", "purge", "trash", "upload", "restore", "clip", "replace"];
/// Without this option, an example with a bucket would go to AWS.
const STORE: &str = "--url https://s3.example.org";
const STOPPED: &str = "tar xzf $FIXTURE && mv n1 stopped";
const STARTED: &str = "trap 'vsd stop' EXIT; vsd init && vsd start";
const SNAPSHOT: &str =
    "tar xzf $FIXTURE && mv n1 stopped && vsd snapshot save v.snapshot && rm -r stopped";
const BACKUP: &str = "vsctl rename $ID 'Big Buck Bunny' && vsctl backup create films";
const LIVE: &str = "export VSD_NODE_DATA_DIR=$DATA_DIR VSD_NODE_LISTEN=$N1";
const AS_ANA: &str = "echo $PASSWORD | vsctl login $N1 --user ana --password-stdin --yes";
const FAMILY: &str =
    "for name in ana ben cem tom; do vsctl user add $name; done; vsctl group add adults";

/// How a command begins, what a reader has done before, and how it ends. The first match counts;
/// any other just succeeds.
const CASES: &[(&str, &str, End)] = &[
    ("vsd dev", "", End::RunsOn),
    ("vsd serve --bootstrap", "", End::RunsOn),
    ("vsd serve", "vsd init", End::RunsOn),
    ("vsd start --join", "trap 'vsd stop' EXIT; vsctl node token > join.token", End::Succeeds),
    ("vsd start", "trap 'vsd stop' EXIT; vsd init", End::Succeeds),
    ("vsd stop", STARTED, End::Succeeds),
    ("vsd status", STARTED, End::Succeeds),
    ("vsctl upload -r test-clips", "mkdir test-clips && cp bunny.mp4 test-clips", End::Succeeds),
    ("vsctl search --seen", "", End::Refused(6)),
    ("vsctl verify /media/card", "", End::Refused(9)),
    (
        "vsctl duplicates -q",
        "ffmpeg -nostdin -v error -f lavfi -i mandelbrot=s=160x120 -t 2 -pix_fmt yuv420p twice.mp4; \
         for _ in 1 2; do vsctl upload twice.mp4 --on-duplicate new; done; vsctl duplicates --wait",
        End::Succeeds,
    ),
    (
        "vsd init --config /etc/vsd.toml --user vsd --join",
        "vsctl node token > join.token; cp join.token file",
        End::Succeeds,
    ),
    ("vsd init --disk", "", End::Refused(5)),
    ("vsctl disk add /mnt", "", End::Refused(5)),
    ("vsctl disk mirror on", "", End::Refused(6)),
    ("vsctl disk replace d2", "", End::Refused(5)),
    ("vsctl disk drain", "", End::Refused(5)),
    ("vsctl disk rm d2", "", End::Refused(5)),
    ("vsd extract", "mkdir stopped && cp -r $DATA_DIR/chunks stopped", End::Succeeds),
    ("vsd fsck", STOPPED, End::Succeeds),
    ("vsd inspect superblock", "tar xzf $FIXTURE && cp n1/chunks/00000001.vsb file", End::Succeeds),
    // Three of four nodes store a chunk, so the first node may have none of a short video.
    (
        "vsd inspect chunk",
        "for seconds in $(seq 20); do \
           HASH=$(vsctl chunk ls -q | head -1); [ -z \"$HASH\" ] || break; \
           ffmpeg -v error -f lavfi -i testsrc=s=64x64:d=$seconds -pix_fmt yuv420p more-$seconds.mp4; \
           vsctl upload more-$seconds.mp4; \
         done; export VSD_NODE_DATA_DIR=$DATA_DIR",
        End::Succeeds,
    ),
    ("vsd snapshot save", STOPPED, End::Succeeds),
    ("vsd snapshot info FILE", "vsctl cluster snapshot --save file", End::Succeeds),
    ("vsd snapshot load s3://", "", End::Succeeds),
    ("vsd snapshot", SNAPSHOT, End::Succeeds),
    ("vsd rejoin", STOPPED, End::Refused(3)),
    ("vsd lost-key --config", STOPPED, End::Succeeds),
    ("vsd lost-key", STOPPED, End::Refused(3)),
    ("vsd recover --from-disks", STOPPED, End::Succeeds),
    ("vsd recover", STOPPED, End::Refused(2)),
    ("vsd admin-token", LIVE, End::Succeeds),
    ("vsd healthcheck", LIVE, End::Succeeds),
    ("docker", LIVE, End::Succeeds),
    ("kubectl", LIVE, End::Succeeds),
    ("vsctl backup verify", BACKUP, End::Succeeds),
    ("vsctl backup restore", BACKUP, End::Succeeds),
    ("vsctl backup forget usb", "vsctl backup schedule $PWD/pocket --name usb", End::Succeeds),
    ("vsctl backup schedule /media", "mkdir -p usb", End::Succeeds),
    ("vsctl restore", "vsctl rm $ID", End::Succeeds),
    ("vsctl login 192.168.1.20:7400 --user", "", End::AsksForPassword),
    ("vsctl login approve", "", End::Refused(6)),
    ("vsctl login", "exec < admin.token", End::Succeeds),
    ("vsctl user set tom --only Kids,Family", FAMILY, End::Succeeds),
    ("vsctl user add tom", "vsctl user rm tom", End::Succeeds),
    ("vsctl group add adults", "vsctl group rm adults", End::Succeeds),
    ("vsctl video viewers diary", "vsctl upload diary.mp4", End::Succeeds),
    ("vsctl video viewers Heat tom", "vsctl rename $ID Heat", End::Succeeds),
    ("vsctl video viewers Heat group", "vsctl group add adults", End::Succeeds),
    ("vsctl upload -r Media", "mkdir -p Media/Films && cp film.mkv Media/Films", End::Succeeds),
    ("vsctl user add", "", End::AsksForPassword),
    ("vsctl user set admin --password", "", End::AsksForPassword),
    ("vsctl user rm ana", "vsctl user add ana", End::Succeeds),
    ("vsctl user passwd", AS_ANA, End::AsksForPassword),
    ("vsctl logout", AS_ANA, End::Succeeds),
    ("vsctl download ID", "mkdir dir && cd dir", End::Succeeds),
    ("vsctl ls --posters", "", End::Draws),
    (
        "vsctl token revoke",
        "ID=$(vsctl token create --columns id --no-headers -o csv)",
        End::Succeeds,
    ),
    ("vsctl share revoke", "ID=$(vsctl share $ID --columns id --no-headers -o csv)", End::Succeeds),
    ("vsctl node rm n3 --lost", "", End::Refused(6)),
    ("vsctl node rm ID --lost", "ID=n3", End::Refused(6)),
    ("vsctl video owner ID", "vsctl user add name --role uploader", End::Succeeds),
    (
        "vsctl video owner diary",
        "vsctl user add ben --role uploader && vsctl upload diary.mp4",
        End::Succeeds,
    ),
    ("vsctl node add 10.", "", End::RunsOn),
    // The cluster of this test listens on loopback.
    ("vsctl node add", "", End::Refused(6)),
    ("vsctl job watch", "ID=$(vsctl job ls --all -q | head -1)", End::RunsOn),
    ("vsctl track add @last transcript", "", End::Refused(6)),
    ("vsctl track", "vsctl upload large.mp4", End::Succeeds),
    ("vsctl upload -r ~/Phone", "mkdir Phone", End::RunsOn),
    ("vsctl upload clip.mp4", "cp bunny.mp4 clip.mp4", End::Succeeds),
    ("vsctl series ls Coast", "vsctl video edit $ID --series Coast", End::Succeeds),
    (
        "vsctl folder viewers Family ana",
        "vsctl user ls | grep ben || vsctl user add ben",
        End::Succeeds,
    ),
    (
        "vsctl share --channel \"Room 12\" --embed",
        "vsctl live channel add 'Room 12'",
        End::Succeeds,
    ),
    ("vsctl import --from-file", "echo '# none yet' > file", End::Succeeds),
    // Without yt-dlp on the PATH, it reaches no site. `make import` runs it with that.
    (
        "vsctl import",
        "mkdir dir; ln -s $(command -v vsctl) $(command -v touch) dir; PATH=$PWD/dir",
        End::Refused(13),
    ),
    ("vsctl live break", "", End::Refused(6)),
    ("vsctl clip", "vsctl upload --on-duplicate new long.mp4", End::Succeeds),
    ("vsctl share --folder", "vsctl mv $ID Family", End::Succeeds),
    ("vsplay bunny tales", "vsctl rename $ID 'Bunny Tales'", End::Draws),
    ("vsctl tier give-up", "", End::Refused(6)),
    ("vsctl tier rm", "vsctl purge $ID", End::Succeeds),
    ("vsctl top", "", End::Draws),
    ("vsctl logs", "", End::RunsOn),
    ("vsctl sink test", "", End::Refused(7)),
    ("vsctl sink replay", "ID=1", End::Succeeds),
    ("vsctl sink", "echo secret | tee file > broker.password", End::Succeeds),
    ("vsctl events --since ID", "ID=1", End::RunsOn),
    ("vsctl events", "", End::RunsOn),
    ("vsctl lab", "mkdir dir && seq -f '%g 5' 0 60 > dir/steady.txt", End::RunsOnInDev),
    ("vsctl bench run", "", End::RunsOnInDev),
    ("vsctl bench compare", "", End::Refused(1)),
    ("vsplay --folder", "vsctl tag $ID 'folder=Show/Season 1'", End::Draws),
    (
        "vsplay @last --player",
        "mkdir -p config/mpv && printf 'vo=null\\nao=null' > config/mpv/mpv.conf",
        End::Draws,
    ),
    ("vsplay @last --audio", "vsctl upload bilingual.mkv", End::Draws),
    ("vsplay", "", End::Draws),
];

/// What the examples call things, and what they are here; in this order.
const NAMES: &[(&str, &str)] = &[
    ("docker compose exec -T n1 ", ""),
    ("--from-disks /mnt/a /mnt/b", "--from-disks stopped/chunks"),
    ("/mnt/a/chunks /mnt/b/chunks", "stopped/chunks"),
    ("/media/card", "Videos"),
    ("kubectl exec vsd-0 -- ", ""),
    ("/run/v-stack/", ""),
    ("schedule /media/", "schedule $HOME/"),
    ("/media/usb/", ""),
    ("/backup/", ""),
    ("/etc/", ""),
    ("--user vsd", "--user $(id -un)"),
    ("vsd dev", "vsd dev --port $PORT"),
    (STORE, "--url $(cat ~/store.url)"),
    ("hooks.example.org", "127.0.0.1:$PORT"),
    ("broker.example.org", "127.0.0.1:$PORT"),
    ("0.0.0.0:7400", "0.0.0.0:$PORT"),
    ("0.0.0.0:7480", "127.0.0.1:0"),
    ("0.0.0.0:8096", "127.0.0.1:0"),
    ("10.0.0.11:7400", "$N1"),
    ("10.0.0.12:7400", "$N2"),
    ("10.0.0.13:7400", "$N3"),
    ("192.168.1.20:7400", "$N1"),
    ("127.0.0.1:7400", "$N1"),
    ("localhost:7400", "$N1"),
    ("HOST:PORT", "$N1"),
    ("ADDR", "$N1"),
    (" ID…", " ID"),
    (" ID", " $ID"),
    ("8f3c", "$ID"),
    ("8f3", "$ID"),
    ("3f2a9c01", "$ID"),
    ("j7", "$ID"),
    ("HASH", "$HASH"),
    ("CODE", "BCD234"),
    ("FILE", "file"),
    ("DIR", "dir"),
    ("COMMAND", "ls"),
];

/// The commands of a page: lines of code, and code within sentences.
fn commands(page: &str) -> Vec<String> {
    let mut is_code = false;
    let mut found = Vec::new();
    for line in page.lines() {
        is_code ^= line.starts_with("```");
        if is_code || line.starts_with("    ") {
            found.extend(line.split(" # ").next().map(|code| code.trim().trim_end_matches(" &")));
        } else {
            found.extend(line.split('`').skip(1).step_by(2).filter(|code| !is_only_a_name(code)));
        }
    }

    let is_ours = |line: &&str| {
        ["vsd ", "vsctl ", "vsplay ", "sh -c 'vsd "]
            .iter()
            .any(|name| local(line).starts_with(name))
    };
    let mut commands: Vec<String> = Vec::new();
    for line in found.into_iter().filter(is_ours) {
        if !commands.iter().any(|known| known == line) {
            commands.push(line.to_owned());
        }
    }

    // these leave the cluster with fewer nodes, or with one that is down
    commands.sort_by_key(|command| {
        (command.contains("--join"), command.contains("node rm") || command.contains("node hide"))
    });
    commands
}

/// A sentence may name a command that exists, and leave out what it needs.
fn is_only_a_name(code: &str) -> bool {
    let program = match code.split_once(' ') {
        Some(("vsd", _)) => vsd::cli::command(),
        Some(("vsctl", _)) => vsctl::cli::command(),
        _ => return false,
    };
    program.try_get_matches_from(code.split(' ')).is_err_and(|error| {
        use ErrorKind::{
            DisplayHelpOnMissingArgumentOrSubcommand, MissingRequiredArgument, MissingSubcommand,
        };
        matches!(
            error.kind(),
            MissingRequiredArgument | MissingSubcommand | DisplayHelpOnMissingArgumentOrSubcommand
        )
    })
}

fn local(command: &str) -> String {
    NAMES.iter().fold(command.to_owned(), |line, (written, here)| line.replace(written, here))
}

/// A cluster, and the files and variables that the examples speak of.
struct Scene {
    cluster: Cluster,
    context: String,
    store: Option<S3>,
    /// The id of the examples' video. It is `None` after a command that may have removed that.
    video: Option<String>,
}

impl Scene {
    fn new(commands: &[String]) -> Self {
        let mentions = |words: &[&str]| {
            commands.iter().any(|command| words.iter().any(|word| command.contains(word)))
        };

        let cluster =
            Cluster::start(if mentions(&[" n2", " n3", "10.0.0.12"]) { 4 } else { 1 }, &[]);
        let tools = cluster.tools(0);
        let home = cluster.tools(0).home();
        tools
            .shell(&format!("vsctl context add here {} --use", cluster.endpoints().join(",")))
            .ok();
        if mentions(&[
            "token",
            "login",
            "invite",
            "user rm",
            "cluster secure",
            "share Wedding",
            "share @last",
            "--embed",
            "--only",
        ]) {
            tools.shell("vsctl cluster secure --yes && vsctl token create > admin.token").ok();
        }

        fs::create_dir(home.join("Videos")).expect("the folder is created");
        for (number, name) in (1..).zip(["bunny.mp4", "film.mkv", "diary.mp4", "Videos/a.mp4"]) {
            fs::rename(numbered(Clip::Short, number, home), home.join(name))
                .expect("the clip is renamed");
        }
        fs::copy(repo::root().join("config/vsd.toml"), home.join("vsd.toml"))
            .expect("the sample is copied");
        fs::copy(Clip::Bilingual.path(), home.join("bilingual.mkv")).expect("the clip is copied");
        fs::copy(Clip::Tiny.path(), home.join("long.mp4")).expect("the clip is copied");
        fs::write(home.join("film.de.srt"), "1\n00:00:00,200 --> 00:00:01,800\nGuten Abend\n")
            .expect("it is written");
        let large = "ffmpeg -v error -f lavfi -i testsrc2=s=1280x720:r=2 -t 1 -preset ultrafast \
                     -pix_fmt yuv420p large.mp4";
        tools.shell(&format!("{large} && touch -d yesterday large.mp4")).ok();

        Self {
            context: fs::read_to_string(tools.context_file()).expect("there is a context"),
            cluster,
            store: None,
            video: None,
        }
    }

    fn add_store(&mut self, store: S3) {
        let home = self.cluster.tools(0).home();
        let url = format!("http://127.0.0.1:{}", store.port());
        fs::write(home.join("store.url"), url).expect("it is written");
        fs::copy(store.credentials_file(), home.join("credentials")).expect("it is copied");
        self.store = Some(store);
    }

    /// Returns what went wrong.
    fn run(&mut self, command: &str) -> Option<String> {
        let tools: &Tools = self.cluster.tools(0);
        let case = CASES.iter().find(|(start, ..)| command.starts_with(start));
        let (_, before, end) = case.copied().unwrap_or(("", "", End::Succeeds));
        fs::write(tools.context_file(), &self.context).expect("the context is written");
        tools.shell("rm -rf stopped marker file dir v.snapshot").ok();

        let id =
            self.video.take().unwrap_or_else(|| tools.shell(&format!("{UPLOAD} -q")).ok().out());
        let typed = format!("{before} {}", local(command));
        if !MAY_CHANGE_VIDEO.iter().any(|word| typed.contains(word)) {
            self.video = Some(id.clone());
        }

        let line = match end {
            End::AsksForPassword => {
                format!(
                    "while echo $PASSWORD; do sleep 1; done | script -qefc \"{}\" /dev/null",
                    local(command)
                )
            }
            End::Draws => "rm -f keys; mkfifo keys; script -qefc \"stty cols 120 rows 40; $LINE\" \
                           /dev/null <> keys"
                .to_owned(),
            _ => local(command),
        };
        let mut shell =
            tools.shell_command(&format!("set -e\n{{ :\n{before}\n}} >&2\ntouch ~/begun\n{line}"));

        let port = free_port();
        let dev = matches!(end, End::RunsOnInDev).then(|| Dev::start(3));
        shell.envs(dev.iter().map(|dev| ("VSCTL_ENDPOINT", dev.tools().endpoint())));
        shell.envs(["N1", "N2", "N3"].into_iter().zip(self.cluster.endpoints()));
        shell.envs([
            ("ID", id.trim()),
            ("PASSWORD", PASSWORD),
            ("PORT", &port.to_string()),
            ("VSCTL_YES", "1"),
        ]);
        shell
            .env("LINE", local(command))
            .env("TERM", "xterm-256color")
            .env("DATA_DIR", self.cluster.node(0).data_dir());
        shell.env("FIXTURE", repo::root().join("tests/fixtures/c7da650/one-node.tar.gz"));
        shell
            .env("VSD_NODE_DATA_DIR", tools.home().join("stopped"))
            .env("VSD_NODE_MARKER_DIR", tools.home().join("marker"));
        shell.env("VSD_NODE_LISTEN", format!("127.0.0.1:{port}")).env("TMPDIR", tools.home());

        let begun = tools.home().join("begun");
        let _ = fs::remove_file(&begun);
        let mut running = program::start(shell.process_group(0), None);
        if matches!(end, End::RunsOn | End::Draws | End::RunsOnInDev) {
            vs_tests::wait::wait_for("the command to begin", || {
                (begun.exists() || !running.is_alive()).then_some(())
            });
            for _ in 0..20 {
                if !running.is_alive() {
                    break;
                }
                thread::sleep(RUNS_ON / 20);
            }
            if running.is_alive() {
                let _ = killpg(Pid::from_raw(running.pid().cast_signed()), Signal::SIGTERM);
                drop(running.wait());
                return None;
            }
        }

        let output = running.wait();
        let expected = if let End::Refused(code) = end { code } else { 0 };
        (output.code != expected || !begun.exists())
            .then(|| format!("`{command}`: {} {}{}", output.code, output.out(), output.err))
    }
}

/// Runs the commands of a page in their order, on one cluster.
fn assert_commands_run(page: &str) {
    let commands = commands(&repo::text(page).expect("the page exists"));
    assert!(!commands.is_empty(), "{page} has no commands");

    let with_bucket: Vec<_> = commands.iter().filter(|command| command.contains("s3://")).collect();
    assert!(with_bucket.iter().all(|command| command.contains(STORE)), "{page} must say {STORE}");

    let mut scene = Scene::new(&commands);
    if !with_bucket.is_empty() {
        let Some(store) = S3::start() else { return };
        scene.add_store(store);
    }
    let failures: Vec<_> = commands.iter().filter_map(|command| scene.run(command)).collect();
    assert!(failures.is_empty(), "{page}:\n{}", failures.join("\n"));
}

/// Makes a test of each page, so that pages run side by side, and lists the pages in
/// `TESTED_PAGES`.
macro_rules! test_pages {
    ($($test:ident: $page:literal,)+) => {
        const TESTED_PAGES: &[&str] = &[$($page),+];

        $(#[test]
        fn $test() {
            assert_commands_run($page);
        })+
    };
}

test_pages! {
    readme: "README.md",
    cards: "man/guide/use/cards.md",
    files: "man/guide/use/files.md",
    extract: "man/guide/operate/extract.md",
    first_backup: "man/guide/start/first-backup.md",
    first_library: "man/guide/start/first-library.md",
    household: "man/guide/start/household.md",
    install: "man/guide/start/install.md",
    apps: "man/guide/use/apps.md",
    browser: "man/guide/use/browser.md",
    collections: "man/guide/use/collections.md",
    command_line: "man/guide/use/command-line.md",
    download: "man/guide/use/download.md",
    import: "man/guide/use/import.md",
    live_streaming: "man/guide/use/live-streaming.md",
    organise: "man/guide/use/organise.md",
    other_players: "man/guide/use/other-players.md",
    player: "man/guide/use/player.md",
    playlists: "man/guide/use/playlists.md",
    phones: "man/guide/use/phones.md",
    dates: "man/guide/use/dates.md",
    privacy_and_parental_controls: "man/guide/use/privacy-and-parental-controls.md",
    search: "man/guide/use/search.md",
    share_links: "man/guide/use/share-links.md",
    subtitles_and_audio: "man/guide/use/subtitles-and-audio.md",
    transcoding: "man/guide/use/transcoding.md",
    trimming: "man/guide/use/trimming.md",
    upload: "man/guide/use/upload.md",
    watched_folders: "man/guide/use/watched-folders.md",
    accounts: "man/guide/operate/accounts.md",
    backup: "man/guide/operate/backup.md",
    bit_rot: "man/guide/operate/bit-rot.md",
    cluster: "man/guide/operate/cluster.md",
    disaster_recovery: "man/guide/operate/disaster-recovery.md",
    disk_space: "man/guide/operate/disk-space.md",
    disks: "man/guide/operate/disks.md",
    docker: "man/guide/operate/docker.md",
    hardware: "man/guide/operate/hardware.md",
    kubernetes: "man/guide/operate/kubernetes.md",
    labs: "man/guide/operate/labs.md",
    console: "man/guide/operate/console.md",
    earlier_builds: "man/guide/operate/earlier-builds.md",
    monitoring: "man/guide/operate/monitoring.md",
    production_checklist: "man/guide/operate/production-checklist.md",
    restore: "man/guide/operate/restore.md",
    reverse_proxy: "man/guide/operate/reverse-proxy.md",
    s3: "man/guide/operate/s3.md",
    search_index: "man/guide/operate/search-index.md",
    security: "man/guide/operate/security.md",
    single_sign_on: "man/guide/operate/single-sign-on.md",
    troubleshooting: "man/guide/operate/troubleshooting.md",
    upgrade: "man/guide/operate/upgrade.md",
    error_codes: "man/guide/reference/error-codes.md",
    events: "man/guide/reference/events.md",
    guarantees: "man/guide/reference/guarantees.md",
    performance: "man/guide/reference/performance.md",
    settings: "man/guide/reference/settings.md",
    code_map: "man/guide/internals/code-map.md",
    contributing: "man/guide/internals/contributing.md",
    formats: "man/guide/internals/formats.md",
}

#[test]
fn every_page_with_commands_has_its_test() {
    let mut pages = repo::files();
    pages.retain(|name| name == "README.md" || name.starts_with("man/guide/"));

    let mut total = 0;
    for page in pages {
        let count = commands(&repo::text(&page).unwrap_or_default()).len();
        assert!(count == 0 || TESTED_PAGES.contains(&page.as_str()), "add {page} to `test_pages!`");
        total += count;
    }
    assert!(total > 150, "only {total} commands were found");
}
