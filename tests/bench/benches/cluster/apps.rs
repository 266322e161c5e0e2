//! A large library as Jellyfin's apps meet it: all requests of a screen, one after the other, for a
//! viewer who has watched a lot. Pictures are left out, since the videos have no chunks.

use std::time::Instant;

use serde_json::Value;
use vs_core::id::VideoId;

use crate::{
    BenchContext,
    common::{
        BenchResult,
        http::Connection,
        lone_node::WITHOUT_WORKER,
        server::{Server, free_addr},
        table::{Row, Samples, Target},
        tools::{Tools, output_of},
    },
    library::{await_index, fill},
    videos::Content,
};

const FIRST_SCREEN_MS_MAX: f64 = 200.0;
const SCREENS_PER_ROUND: usize = 3;
/// The viewer has watched the first videos of so many hundreds, each of which has a series, and has
/// begun one more.
const WATCHED_SERIES: usize = 50;
const WATCHED_OF_HUNDRED: usize = 20;

/// The requests are those of `tests/fixtures/apps`, without the parameters that change nothing.
const FIRST_SCREENS: [(&str, &[&str]); 3] = [
    (
        "the first screen of Android TV",
        &[
            "/Users/Me?",
            "/UserViews?",
            "/UserItems/Resume?limit=50&mediaTypes=Video",
            "/UserItems/Resume?limit=50&mediaTypes=Audio",
            "/Shows/NextUp?limit=50",
            "/Items/Latest?parentId=<Films>&limit=50",
            "/Items/Latest?parentId=<Series>&limit=50",
            "/Items/Latest?parentId=<Folders>&limit=50",
        ],
    ),
    (
        "the first screen of Findroid",
        &[
            "/Items/Suggestions?limit=6",
            "/UserItems/Resume?limit=12&includeItemTypes=Movie,Episode,Video",
            "/Shows/NextUp?limit=24",
            "/UserViews?",
            "/Items/Latest?parentId=<Films>&limit=16",
            "/Items/Latest?parentId=<Series>&limit=16",
            "/Items/Latest?parentId=<Folders>&limit=16",
        ],
    ),
    (
        "the first screen of Swiftfin",
        &[
            "/UserViews?",
            "/UserItems/Resume?fields=MediaSources&limit=50&mediaTypes=Video",
            "/Shows/NextUp?fields=MediaSources&limit=50",
            "/Items?fields=MediaSources&limit=50&includeItemTypes=Movie,Series&sortBy=DateCreated&sortOrder=Descending",
            "/LiveTv/Programs/Recommended?",
            "/Items/Latest?parentId=<Films>&fields=MediaSources&limit=50",
            "/Items/Latest?parentId=<Series>&fields=MediaSources&limit=50",
        ],
    ),
];
const OTHER_SCREENS: [(&str, &[&str]); 3] = [
    ("a page of films", &["/Items?parentId=<Films>&fields=MediaSources&sortBy=SortName&limit=50"]),
    ("the folders at the top", &["/Items?parentId=<Folders>&limit=50"]),
    ("a search of all kinds", &["/Items?searchTerm=show+12&recursive=true&limit=25"]),
];

struct App {
    connection: Connection,
    token: String,
}

impl App {
    /// `url` has a query.
    fn ask(&mut self, method: &str, url: &str) -> BenchResult<&[u8]> {
        self.connection.ask(method, &format!("{url}&ApiKey={}", self.token))
    }

    fn json(&mut self, method: &str, url: &str) -> BenchResult<Value> {
        Ok(serde_json::from_slice(self.ask(method, url)?)?)
    }

    fn log_in(&mut self, admin: &Tools) -> BenchResult<()> {
        admin.vsctl(&["user", "add", "viewer"])?;
        let begun = self.json("POST", "/QuickConnect/Initiate?")?;
        admin.vsctl(&["login", "approve", text(&begun["Code"])?, "--user", "viewer", "--yes"])?;

        let url = format!("/Users/AuthenticateWithQuickConnect?Secret={}", text(&begun["Secret"])?);
        self.token = text(&self.json("POST", &url)?["AccessToken"])?.to_owned();
        Ok(())
    }

    fn watch(&mut self, videos: &[VideoId]) -> BenchResult<()> {
        let (hundreds, _) = videos.as_chunks::<100>();
        for hundred in hundreds.iter().take(WATCHED_SERIES) {
            let begun = hundred[WATCHED_OF_HUNDRED];
            self.ask(
                "POST",
                &format!("/UserItems/{begun}/UserData?PlaybackPositionTicks=300000000"),
            )?;
            for watched in &hundred[..WATCHED_OF_HUNDRED] {
                self.ask("POST", &format!("/UserPlayedItems/{watched}?"))?;
            }
        }
        Ok(())
    }

    fn screen_ms(&mut self, urls: &[String]) -> BenchResult<f64> {
        let began = Instant::now();
        for url in urls {
            self.ask("GET", url)?;
        }
        Ok(began.elapsed().as_secs_f64() * 1e3)
    }
}

pub(crate) fn measure(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    let dir = lab.root.join("apps");
    let videos = fill(lab, &dir, lab.effort.videos, Content::AbsentWithFilms)?;

    let port = free_addr()?;
    let listen = format!("gateway.jellyfin_listen={port}");
    let mut server = Server::vsd(&dir, &["--set", WITHOUT_WORKER, "--set", &listen])?;
    server.start()?;
    server.await_ready()?;
    await_index(lab, &server)?;

    let admin = Tools::new(&lab.root.join("admin-of-apps"), server.addr.to_string())?;
    output_of("vsctl", admin.command("vsctl")?.args(["cluster", "secure", "--yes"]).output()?)?;
    let mut app = App { connection: Connection::open(port)?, token: String::new() };
    app.log_in(&admin)?;
    app.watch(&videos)?;
    let views = app.json("GET", "/UserViews?")?;

    for (screens, ms_max) in [(FIRST_SCREENS, Some(FIRST_SCREEN_MS_MAX)), (OTHER_SCREENS, None)] {
        for (what, urls) in screens {
            let urls =
                urls.iter().map(|url| with_ids(url, &views)).collect::<BenchResult<Vec<_>>>()?;
            let times = (0..lab.effort.rounds * SCREENS_PER_ROUND).map(|_| app.screen_ms(&urls));
            let ours = &times.collect::<BenchResult<Samples>>()?;
            lab.table.row(&Row {
                what,
                unit: "ms",
                ours,
                peer: None,
                target: ms_max.map(Target::OursAtMost),
            });
        }
    }
    Ok(())
}

/// Puts the id of each view in the place of its name.
fn with_ids(url: &str, views: &Value) -> BenchResult<String> {
    let mut url = url.to_owned();
    for view in views["Items"].as_array().into_iter().flatten() {
        url = url.replace(&format!("<{}>", text(&view["Name"])?), text(&view["Id"])?);
    }
    Ok(url)
}

fn text(value: &Value) -> BenchResult<&str> {
    Ok(value.as_str().ok_or("an answer is not complete")?)
}
