//! Audio: in step with the picture, through each output, or absent.

use std::{
    io::Read,
    path::{Path, PathBuf},
    process::{Command, Stdio},
    sync::mpsc::{self, Receiver},
    thread,
    time::{Duration, Instant},
};

use crate::{
    clips,
    fake::{FakeCluster, OTHER_ID, VIDEO_ID},
    machine::{Machine, Process, WAIT_TIMEOUT, has_tools, wait_until},
    served::{Served, number},
    skip::skip,
    terminal::Terminal,
};

/// The data rate of 16-bit stereo audio at 48 kHz.
const BYTES_PER_MS: usize = 192;

/// The milliseconds at which a beep follows silence.
fn beeps(mut audio: impl Read) -> impl Iterator<Item = usize> {
    let mut block = [0; BYTES_PER_MS];
    let mut last_loud = 0;
    let loudness = std::iter::from_fn(move || {
        audio.read_exact(&mut block).ok()?;
        Some(block.as_chunks().0.iter().any(|sample| i16::from_le_bytes(*sample) > 5000))
    });
    loudness.enumerate().filter_map(move |(ms, is_loud)| {
        (is_loud && ms - std::mem::replace(&mut last_loud, ms) > 100).then_some(ms)
    })
}

/// Returns the folder with `pulseaudio` and `parec`, which are unpacked into the user's cache.
fn pulseaudio_folder() -> Option<PathBuf> {
    let output = Command::new("../.dev/servers.sh").args(["install", "pulseaudio"]).output();
    let output = output.expect("tests run in the folder of their crate");
    let prefix = String::from_utf8_lossy(&output.stdout);
    output.status.success().then(|| Path::new(prefix.trim_end()).join("bin"))
}

/// A private PulseAudio with only a null sink, its recorder, and when each beep is heard.
fn listen(machine: &Machine, programs: &Path) -> ([Process; 2], Receiver<Instant>) {
    let socket = machine.path("pulse.socket");
    let mut server = machine.command(programs.join("pulseaudio"));
    server.args(
        "-n --daemonize=no --exit-idle-time=-1 --disable-shm --realtime=no --high-priority=no"
            .split(' '),
    );
    server.args(["-L", "module-null-sink rate=48000 norewinds=1", "-L"]);
    server.arg(format!("module-native-protocol-unix auth-anonymous=1 socket={}", socket.display()));
    let server = Process::spawn(server.stderr(Stdio::null()));
    wait_until(|| std::os::unix::net::UnixStream::connect(&socket));
    let args =
        "-d null.monitor --format=s16le --rate=48000 --channels=2 --latency-msec=10".split(' ');
    let mut recorder =
        Process::spawn(machine.command(programs.join("parec")).args(args).stdout(Stdio::piped()));
    let mut audio = recorder.0.stdout.take().expect("piped");
    let (heard, times) = mpsc::channel();
    audio.read_exact(&mut [0; BYTES_PER_MS]).expect("a recording");
    thread::spawn(move || beeps(audio).try_for_each(|_| heard.send(Instant::now())));
    ([recorder, server], times)
}

/// By how many milliseconds the nearest flash is later than each of the next beeps, sorted.
fn offsets_ms(terminal: &Terminal, heard: &Receiver<Instant>) -> [f64; 5] {
    let began = Instant::now();
    heard.try_iter().for_each(drop);
    let beeps = [(); 5].map(|()| heard.recv_timeout(WAIT_TIMEOUT).expect("a beep"));
    thread::sleep(Duration::from_millis(200));
    let colors = terminal.screen().colors.clone();
    let flashes = colors
        .windows(2)
        .filter(|pair| pair[0].1[0] < 128 && pair[1].1[0] >= 128)
        .map(|pair| pair[1].0);
    let ms = |time: Instant| (time - began).as_millis() as f64;
    let nearest = |beep| {
        flashes.clone().map(|flash| ms(flash) - ms(beep)).min_by(|a, b| a.abs().total_cmp(&b.abs()))
    };
    let mut offsets = beeps.map(|beep| nearest(beep).expect("a flash"));
    offsets.sort_by(f64::total_cmp);
    offsets
}

#[test]
fn sound_and_picture_are_within_40_ms() {
    if !has_tools(&["ffmpeg"]) {
        return;
    }
    let Some(programs) = pulseaudio_folder() else {
        return skip("PulseAudio cannot be downloaded");
    };

    let mut fake = FakeCluster::start(clips::flash_and_beep(), 1);
    let _alone = fake.machine.alone();
    let (_processes, heard) = listen(&fake.machine, &programs);
    let mut terminal = Terminal::open(&fake, &[VIDEO_ID]);
    let start = offsets_ms(&terminal, &heard);

    terminal.press("\x1b[C");
    terminal.wait_for("00:00:1");
    let seek = offsets_ms(&terminal, &heard);

    terminal.press(" ");
    terminal.wait_for("PAUSED");
    let silent_from = Instant::now() + Duration::from_millis(250);
    thread::sleep(Duration::from_millis(700));
    assert!(heard.try_iter().all(|beep| beep < silent_from), "a pause is silent");
    terminal.press(" ");
    let pause = offsets_ms(&terminal, &heard);

    terminal.press("]]");
    terminal.wait_for("1.50x");
    let fast = offsets_ms(&terminal, &heard);

    eprintln!(
        "ms from beep to flash: start {start:?}, seek {seek:?}, pause {pause:?}, at 1.5x {fast:?}"
    );
    assert!([start, seek, pause, fast].iter().all(|[_, _, median, ..]| median.abs() <= 40.0));
    terminal.quit();
}

#[test]
fn first_program_that_works_plays() {
    if !has_tools(&["ffmpeg", "ffplay"]) {
        return;
    }

    let fake = FakeCluster::start(clips::flash_and_beep(), 1);
    let machine = &fake.machine;
    ["cat", "ffplay"].into_iter().for_each(|tool| machine.install(tool));
    for name in ["pw-cat", "aplay"] {
        // Each works once.
        machine.install_script(name, &format!("[ ! -e {name}.pcm ] && exec cat > {name}.pcm"));
    }

    for file in ["pw-cat.pcm", "aplay.pcm", "ffplay.pcm"] {
        let mut command = fake.command(&["--player", "builtin", VIDEO_ID]);
        // SDL's dummy that keeps what it gets.
        let player = Served::start(
            command.envs([("SDL_AUDIODRIVER", "disk"), ("SDL_DISKAUDIOFILE", "ffplay.pcm")]),
        );
        player.wait_for(|status| number(status, "position_ms") > 1_000);
        wait_until(|| {
            let times: Vec<_> =
                beeps(&std::fs::read(machine.path(file)).unwrap_or_default()[..]).collect();
            match times[..] {
                [.., a, b, c] if [b - a, c - b].iter().all(|ms| ms.abs_diff(440) < 4) => Ok(()),
                _ => Err(format!("{file} has beeps at {times:?}\n{}", player.stderr())),
            }
        });
        assert!(!player.quit().contains("no audio"));
    }
}

#[test]
fn silence_is_said_once() {
    if !has_tools(&["ffmpeg"]) {
        return;
    }
    let fake = FakeCluster::start(clips::flash_and_beep(), 1);
    fake.machine
        .install_script("aplay", "exec <&-; /bin/sleep 0.05; echo no such card >&2; exit 1");
    let player = Served::start(&mut fake.command(&["--player", "builtin", VIDEO_ID, OTHER_ID]));
    let log =
        player.wait_for(|status| status["log"].to_string().contains("no audio"))["log"].to_string();
    assert!(log.contains("aplay: no such card"), "{log}");
    player.seek(39_600);
    player.wait_for(|status| status["video"] == OTHER_ID && number(status, "position_ms") > 400);
    assert_eq!(player.quit().matches("no audio").count(), 1);
}
