//! Clips of files that have more than their tracks for playback: ProRes, DNxHR, PCM and timecodes.

use std::path::{Path, PathBuf};

use serde_json::{Value, json};
use vs_tests::{
    Node, Tools, http,
    line::{must, text, vsctl},
    media::ffmpeg::{ffmpeg, streams},
    program::{bare, run},
    sha256,
};

use super::clips::pictures;

const PICTURES_PER_S: usize = 25;
const SAMPLES_PER_S: usize = 48_000;

/// Makes four seconds with a keyframe in each, which begin at the timecode 10:00:00:00.
fn record(tools: &Tools, name: &str, codecs: &str) -> PathBuf {
    let file = tools.home().join(name);
    let line = format!(
        "-f lavfi -i testsrc2=s=256x144:r=25:d=4 -f lavfi -i anoisesrc=r=48000:d=4:seed=1 \
         {codecs} -timecode 10:00:00:00"
    );
    let target = file.display().to_string();
    ffmpeg(&Vec::from_iter(line.split(' ').chain([target.as_str()])));
    file
}

/// The values of a file's mono audio, each in four bytes.
fn audio_samples(file: &Path) -> Vec<[u8; 4]> {
    let args = ["-map", "0:a", "-f", "s32le", "-"];
    let decoded = run(bare("ffmpeg").args(["-nostdin", "-v", "error", "-i"]).arg(file).args(args));
    decoded.ok().stdout.as_chunks().0.to_vec()
}

fn codecs(file: &Path) -> Vec<Value> {
    let codec = |stream: &Value| json!([stream["codec_tag_string"], stream["profile"]]);
    streams(file).iter().map(codec).collect()
}

#[test]
fn a_trim_keeps_the_codecs_the_samples_and_the_timecode_of_a_master() {
    let node = Node::start(&[]);
    let tools = node.tools();

    for (name, options) in [
        ("prores.mov", "-c:v prores_ks -c:a pcm_s24le"),
        ("dnxhr.mov", "-c:v dnxhd -profile:v dnxhr_lb -pix_fmt yuv422p -c:a pcm_s16be"),
        ("camera.mov", "-c:v libx264 -g 25 -sc_threshold 0 -bf 2 -pix_fmt yuv420p -c:a pcm_s16le"),
    ] {
        let master = record(tools, name, options);
        let id = tools.upload(&master, &[]).id;

        let trim =
            vsctl(tools, &format!("clip {id} --from 1 --to 3 --replace -o json")).ok().json();
        assert_eq!(trim["losses"], json!([]), "{name}");

        let trimmed = tools.home().join(format!("trimmed-{name}"));
        let _ = tools.download(&id, &trimmed);
        assert_eq!(codecs(&trimmed), codecs(&master), "{name}");
        assert_eq!(streams(&trimmed)[0]["tags"]["timecode"], "10:00:01:00", "{name}");
        assert_eq!(pictures(&trimmed), pictures(&master)[PICTURES_PER_S..3 * PICTURES_PER_S]);
        assert!(
            audio_samples(&trimmed) == audio_samples(&master)[SAMPLES_PER_S..3 * SAMPLES_PER_S],
            "the audio of {name} differs"
        );
    }
}

#[test]
fn a_trim_that_loses_the_original_needs_a_confirmation_on_every_surface() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let master = record(tools, "master.mkv", "-c:v prores_ks -c:a pcm_s24le");
    let id = tools.upload(&master, &[]).id;
    let post = |path: &str, content_type: &str, body: &str| {
        let headers = [("content-type", content_type)];
        http::ask(node.addr(), "POST", path, &headers, body.as_bytes()).expect("it answers")
    };

    let trim = format!("clip {id} --to 3 --replace");
    vsctl(tools, &trim).fails(12, "VS-E1201").says(&["prores", "pcm_s24le", "not an MP4 or MOV"]);

    let request = json!({ "to_ms": 3_000, "replace": true }).to_string();
    let refusal = post(&format!("/videos/{id}/clips"), "application/json", &request);
    assert_eq!(refusal.status, 409);
    assert!(refusal.text().contains("accept_loss"), "{}", refusal.text());

    let form = "application/x-www-form-urlencoded";
    let question = post(&format!("/trim/{id}"), form, "to=3&replace=true").text();
    assert!(question.contains("prores") && question.contains("Trim anyway"), "{question}");
    assert_eq!(text(&tools.show(&id)["sha256"]), sha256(&master));

    // A new clip leaves the original as it is, and so only warns.
    vsctl(tools, &format!("clip {id} --to 3")).ok().says(&["prores"]);
    must(tools, &format!("{trim} --yes"));
    assert_ne!(text(&tools.show(&id)["sha256"]), sha256(&master));
}
