//! The generated code is committed, so that a build needs no protobuf compiler. This test makes it
//! anew and fails when it differs. `make fix` (which sets `VS_FIX=1`) writes it instead.

use std::{fs, path::Path};

#[test]
fn generated_code_is_current() {
    // Tests run in the folder of their crate.
    let root = Path::new(".");
    let protos = [
        "access",
        "admin",
        "backup",
        "clips",
        "playlists",
        "common",
        "events",
        "tiers",
        "fault",
        "files",
        "library",
        "live",
        "meta",
        "operations",
        "peer",
        "search",
        "upload",
    ]
    .map(|name| format!("vs/v1/{name}.proto"));
    let descriptors =
        protox::compile(&protos, [root.join("..")]).expect("the .proto files compile");
    let fresh = tempfile::tempdir().expect("a scratch folder");
    tonic_prost_build::configure()
        .bytes(".vs.v1.AppendRequest.data")
        .bytes(".vs.v1.AppendRequest.tail")
        .bytes(".vs.v1.Kept.kept")
        .bytes(".vs.v1.SnapshotBytes.data")
        .boxed(".vs.v1.Video.best_moment")
        .boxed(".vs.v1.Folder.film")
        .boxed(".vs.v1.VideoFacts.about")
        .boxed(".vs.v1.VideoFacts.about_series")
        .boxed(".vs.v1.VideoFacts.kept")
        .boxed(".vs.v1.VideoSettings.facts")
        .build_transport(true)
        .file_descriptor_set_path(fresh.path().join("vs.v1.bin"))
        .out_dir(fresh.path())
        .compile_fds(descriptors.clone())
        .expect("code is generated");
    fs::write(fresh.path().join("vs.v1.bin"), prost::Message::encode_to_vec(&descriptors))
        .expect("written");
    let code = fresh.path().join("vs.v1.rs");
    let generated = fs::read_to_string(&code).expect("the generator wrote it");
    fs::write(code, with_shared_unary_calls(&generated)).expect("written");

    for name in ["vs.v1.rs", "vs.v1.bin"] {
        let made = fs::read(fresh.path().join(name)).expect("the generator wrote it");
        let kept = root.join("src/generated").join(name);

        // A file that is written anew has everything above this crate compiled again.
        if fs::read(&kept).is_ok_and(|kept| kept == made) {
            continue;
        }
        assert!(std::env::var_os("VS_FIX").is_some(), "{name} is stale: run `make fix`");
        fs::write(&kept, made).expect("written");
    }
}

/// Points the clients and servers of all unary RPCs at `src/unary.rs`. The generator has no option
/// for this, because its choice of a codec applies to streaming RPCs too.
fn with_shared_unary_calls(generated: &str) -> String {
    const CODEC: &str = "tonic_prost::ProstCodec::default()";

    // Each RPC names the codec once, and then makes its one call.
    let mut pieces = generated.split(CODEC);
    let mut code = pieces.next().unwrap_or_default().to_owned();
    for rpc in pieces {
        code += if rpc.contains(".unary(") { "crate::unary::SharedCodec" } else { CODEC };
        code += &rpc
            .replace("self.inner.unary(", "crate::unary::call(&mut self.inner, ")
            .replace("grpc.unary(method,", "grpc.unary(crate::unary::Handler::new(method),");
    }
    code
}
