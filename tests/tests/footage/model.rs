//! The search by picture with the real model: `make vision`.

use std::{
    env, fs,
    path::{Path, PathBuf},
    process::Command,
};

use serde_json::Value;
use vs_tests::{Node, program, repo};

use super::{
    clips::{colours, draw},
    seen::{add_to_path, seen},
};
use crate::browsing::household::upload;

const SIDE: usize = 224;

fn programs() -> PathBuf {
    Path::new(&env::var_os("VS_VISION_PREFIX").expect("`make vision` sets it")).join("bin")
}

/// The vector that vsd-vision gives for one input.
fn encode(kind: &str, input: &[u8]) -> Vec<f64> {
    let output =
        program::run_with(Command::new(programs().join("vsd-vision")).arg(kind), input).ok();
    let floats = output.stdout.splitn(2, |byte| *byte == b'\n').nth(1).expect("it has answered");
    floats.as_chunks().0.iter().map(|bytes| f32::from_le_bytes(*bytes).into()).collect()
}

fn cosine(a: &[f64], b: &[f64]) -> f64 {
    let dot = |a: &[f64], b: &[f64]| a.iter().zip(b).map(|(a, b)| a * b).sum::<f64>();
    dot(a, b) / (dot(a, a) * dot(b, b)).sqrt()
}

/// The frame that `tests/outside/siglip_reference.py` draws for this number.
fn pattern(number: usize) -> Vec<u8> {
    let value = |at: usize| {
        let (row, column, channel) = (at / 3 / SIDE, at / 3 % SIDE, at % 3);
        (row * column / number + 80 * channel + row * number).to_le_bytes()[0]
    };
    (0..SIDE * SIDE * 3).map(value).collect()
}

#[test]
#[ignore = "needs the model: make vision"]
#[expect(clippy::print_stdout, reason = "the guide quotes the agreement")]
fn vectors_agree_with_those_of_transformers() {
    let file =
        fs::read(repo::root().join("tests/outside/siglip-reference.json")).expect("it is there");
    let cases: Vec<Value> = serde_json::from_slice(&file).expect("it is JSON");
    assert!(!cases.is_empty());

    for case in cases {
        let input = &case["input"];
        let ours = match serde_json::from_value(input.clone()) {
            Ok(number) => encode("frames", &pattern(number)),
            Err(_) => encode("queries", format!("{}\n", input.as_str().expect("text")).as_bytes()),
        };
        let theirs: Vec<f64> = serde_json::from_value(case["vector"].clone()).expect("numbers");

        let agreement = cosine(&ours, &theirs);
        println!("{agreement:.5} for {input}");
        assert!(ours.len() == theirs.len() && agreement >= 0.99, "{agreement} for {input}");
    }
}

#[test]
#[ignore = "needs the model: make vision"]
fn the_model_finds_a_fractal_and_no_giraffe() {
    let mut node = Node::start(&[]);
    add_to_path(&mut node, &programs());
    let tools = node.tools();
    let shots = "smptebars=s=320x180:d=4[a];mandelbrot=s=320x180,trim=end=4[b];[a][b]concat";
    draw(tools, "A.mp4", shots, &[]);
    draw(tools, "B.mp4", &colours(&["black", "green"]), &[]);
    upload(tools, &[]);

    let fractal = seen(tools, &["the Mandelbrot fractal"]);
    assert!(
        matches!(&fractal[..], [only] if only[0] == "A" && only[1].as_u64() >= Some(4_000)),
        "{fractal:?}"
    );
    assert_eq!(seen(tools, &["a giraffe eats leaves"]), [Value::Null; 0]);
}
