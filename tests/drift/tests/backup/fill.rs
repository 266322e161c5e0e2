//! Gives every field that a backup saves a value other than its default.

use std::fs;

use vs_tests::{
    Tools,
    line::{must, text, vsctl},
    media::{Clip, numbered},
    secured::{Library, log_in, token_of, typing},
    wait::poll_slowly,
};

const NFO_DETAILS: &str = "<plot>Rain</plot><year>1999</year><genre>Drama</genre><director>Ana</director>\
    <actor><name>Ben</name><role>Cook</role></actor><rating>7.4</rating><mpaa>PG</mpaa><set>Weather</set>";

const COMMANDS: &[&str] = &[
    "group add adults --members ana",
    "folder viewers Shelf group:adults",
    "settings set trash.keep 30d",
    "sink add hook http://127.0.0.1:1/hook --type node",
    "sink pause hook",
    "live channel add Club --description Chess --folder Lessons --private --grace 20m --chat accounts",
    "video edit Film --description Wet --tag mood=calm --edition Extended --year 2001 --recorded 2001-07-14",
    "video replace Film tiny-4.mp4 --yes",
    "video mark Film intro --from 0.2s --to 1s",
    "video owner Film ana",
    "video viewers Film ana,group:adults",
    "video edit Pilot --series Clouds --season 2 --episode 3",
    "video edit Trailer --extra-of Film",
    "mv Trailer Shelf/Moved",
    "video watched Pilot",
    "video skip intro",
    "chat post Film Wow --at 1s",
    "chat mute Film ana",
    "chat mode Film accounts",
    "playlist create Trips Pilot Film --viewers group:adults",
    "playlist add favourites Film",
    "playlist set Trips --contributors ana",
    "video date Trailer --set 1966-08-13T15:00:00+01:00",
    "rename Pilot S01E01",
    "user set ana --unrated-in Shelf",
    "clip Film --to 2s --title Cut",
    "video edit Cut --year none",
    "share Film --download --with-location --label grandma",
    "share --folder Shelf --download",
    "share --playlist Trips --download",
    // The link to the playlist now withholds this video.
    "video viewers S01E01 ana",
    "share --channel Club --embed --site school.example",
];

const REQUESTS: &[(&str, &str, &str)] = &[
    ("PATCH", "/languages", r#"{"audio":"de","subtitles":"en"}"#),
    ("GET", "/videos/Film/stream", ""),
    ("PUT", "/videos/Film/position", r#"{"position_ms":500}"#),
    ("POST", "/videos/Film/views", ""),
];

pub(super) fn fill(library: &Library) {
    let admin = library.admin();
    upload_videos(admin);

    let add_user = "user add ana --role uploader --quota 1GiB --only Shelf --age 12 --display-name Ana --password-stdin";
    typing(admin, &add_user.split(' ').collect::<Vec<_>>(), "a long enough password\n").ok();
    for line in COMMANDS {
        must(admin, line);
    }

    fill_files(library.admin());
    fill_albums_and_phones(library);

    // A backup leaves out the trash, which has the replaced file.
    must(admin, &format!("purge {} --yes", text(&admin.items(&["trash"])[0]["id"])));

    let bearer = format!("Bearer {}", token_of(admin));
    let headers = [("authorization", bearer.as_str()), ("content-type", "application/json")];
    for (method, path, body) in REQUESTS {
        let status = library.ask(method, path, &headers, body).status;
        assert!(status < 300, "{method} {path}: {status}");
    }

    // A node gathers views for a while before it stores them.
    poll_slowly("the view and its time", || {
        let days = admin.items(&["video", "stats", "Film"]);
        ["views", "watched_ms", "served_bytes"]
            .iter()
            .all(|key| days.iter().any(|day| day[key] != 0))
            .then_some(())
    });
}

fn upload_videos(admin: &Tools) {
    let shelf = admin.home().join("Videos/Shelf");
    fs::create_dir_all(shelf.join("Clouds")).expect("the folder is made");
    for (path, root) in [("Rain.nfo", "movie"), ("Clouds/tvshow.nfo", "tvshow")] {
        fs::write(shelf.join(path), format!("<{root}>{NFO_DETAILS}</{root}>"))
            .expect("it is written");
    }

    fs::write(shelf.join("Short.thm"), "a preview").expect("it is written");

    // In this order, the new file is the last of each upload, and so is `@last`.
    let videos = [("Rain.mp4", "Film"), ("Short.mp4", "Trailer"), ("Clouds/S01E01.mp4", "Pilot")];
    for (number, (path, title)) in (1..).zip(videos) {
        fs::rename(numbered(Clip::Tiny, number, admin.home()), shelf.join(path))
            .expect("it is moved");
        must(admin, "upload -r Videos");
        must(admin, &format!("rename @last {title}"));
    }
    let _replacement = numbered(Clip::Tiny, 4, admin.home());
}

fn fill_files(admin: &Tools) {
    for draft in ["first", "second"] {
        admin
            .shell(&format!(
                "mkdir -p work && echo {draft} >work/edit.txt && echo old >work/old.txt"
            ))
            .ok();
        must(admin, "upload -r work --all-files --folder Drafts");
    }
    must(admin, "rm Drafts/old.txt");
    must(admin, "verify --folder Drafts --accept-gaps");
    must(admin, "folder rename Drafts Work");
}

fn fill_albums_and_phones(library: &Library) {
    let admin = library.admin();
    let ana = admin.other_user("ana");
    log_in(&ana, vsctl(admin, "token create --user ana").ok().out().trim()).ok();
    must(&ana, "playlist add Trips Trailer --yes");

    let export = r#"mkdir -p 'Export/2016-05-21 18.00.00' Export/Best && cd Export/2016* &&
        ffmpeg -f lavfi -i testsrc=s=64x36:d=0.2 -pix_fmt yuv420p -metadata creation_time=2016-05-21T18:00:00Z Cake.mp4 &&
        cp Cake.mp4 ../Best && echo '{"photoTakenTime": {"timestamp": "1463853600"}}' > Cake.mp4.json"#;
    admin.shell(export).ok();
    must(admin, "upload -r Export");
    must(admin, "video date Cake --read-again");

    let phone = vsctl(admin, "phone add Pixel --folder Shelf -o json").ok().json();
    let clip = numbered(Clip::Tiny, 5, admin.home());
    admin
        .shell(&format!(
            "curl -fsS -u admin:{} -T {} http://{}/dav/",
            text(&phone["password"]),
            clip.display(),
            library.tunnel.addr()
        ))
        .ok();
}
