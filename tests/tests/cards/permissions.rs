//! Only those who may edit a video get its files, or learn of them.

use vs_tests::{
    line::{must, text, vsctl},
    secured::{Issued, Library, token_of},
    sha256,
};

use super::layouts::{assert_same_tree, write_file};

#[test]
fn files_are_for_editors_and_no_link_serves_them() {
    let library = Library::start(&[]);
    let [ana, ben] = ["ana", "ben"].map(|name| library.add_user(name, "uploader"));
    for tools in [&ana, &ben] {
        for path in ["a.mp4", "a.gpx", "notes.txt"] {
            write_file(&tools.home().join("trip").join(path), path);
        }
    }

    must(&ana, "upload -r trip --all-files --folder Trip");
    let shown = ana.show("a");
    let id = text(&shown["id"]);
    let pack = text(&shown["files"][1]["stored_in"]);
    let route = format!("/videos/{id}/files/{}", sha256(&ana.home().join("trip/a.gpx")));
    assert_eq!(library.ask_with(&token_of(&ana), "GET", &route).status, 200);

    let link = Issued::by(&ana, &["share", id, "--download"]);
    let link_token = link.secret.rsplit(['/', '=']).next().unwrap_or_default();
    for path in [route.as_str(), "/dav/.as-uploaded/Trip/a.gpx", &format!("/videos/{pack}/stream")]
    {
        for token in [token_of(&ben), link_token.to_owned()] {
            let status = library.ask_with(&token, "GET", path).status;
            assert!([401, 403, 404].contains(&status), "{path}: {status}");
        }
    }

    assert_eq!(ben.show(id)["files"], serde_json::json!([]));
    for command in
        [format!("show {pack}"), format!("download {pack} pack.tar"), format!("rm {pack}")]
    {
        vsctl(&ben, &command).exits(5);
    }
    vsctl(&ben, "verify trip --copies 1").exits(9).says(&[
        "missing     trip/a.gpx\n",
        "missing     trip/a.mp4: only another account has it",
        "missing     trip/notes.txt\n",
        "0 of 3",
    ]);
    must(&ben, "download --folder Trip --to out --as-uploaded");
    assert_eq!(ben.shell("ls out").out().trim(), "a.mp4");

    must(&ana, &format!("video viewers {id} --nobody"));
    vsctl(&ben, "verify trip --copies 1").exits(9).says(&["missing     trip/a.mp4\n", "0 of 3"]);

    // The export of an account has its files, and another account reads them back under new ids.
    must(&ana, "export exported");
    must(&ben, &format!("upload -r {}", ana.home().join("exported").display()));
    must(&ben, "download --folder Trip --to again --as-uploaded");
    assert_same_tree(&ben, "trip", "again");
}
