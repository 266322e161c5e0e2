//! Serves the finished pages of a lab on loopback. No request starts anything.

use std::{io::Write, net::Ipv4Addr};

use axum::{Router, http::header, routing::get};
use maud::{DOCTYPE, Html, html};
use tokio::net::TcpListener;
use vs_core::error::{ErrorCode, Exit, Failure};
use vsctl_terminal::app::App;

const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src data:";

pub(crate) struct Page {
    pub name: String,
    pub(crate) content: Html,
}

pub(crate) struct Site(TcpListener);

impl Site {
    /// Takes the port before the lab runs, so that a mistake costs no time. 0 means a free one.
    pub(crate) async fn bind(port: u16) -> Result<Self, Failure> {
        TcpListener::bind((Ipv4Addr::LOCALHOST, port)).await.map(Self).map_err(|error| {
            Failure::new(ErrorCode::Conflict, format!("cannot listen on port {port}"))
                .because(error)
                .hint("use `--serve` without a port to pick a free one")
        })
    }

    /// Prints the address, and serves until the command is interrupted.
    pub(crate) async fn serve(
        self,
        title: &str,
        pages: &[Page],
        app: &App,
    ) -> anyhow::Result<Exit> {
        let file = |kind: &'static str, text: String| {
            get(([(header::CONTENT_TYPE, kind), (header::CONTENT_SECURITY_POLICY, POLICY)], text))
        };
        let mut router = Router::new()
            .route("/lab.css", file("text/css", include_str!("lab.css").to_owned()))
            .route("/steps.js", file("text/javascript", include_str!("steps.js").to_owned()));
        for shown in 0..pages.len() {
            router = router.route(
                &path_of(shown),
                file("text/html; charset=utf-8", framed(title, pages, shown).into_string()),
            );
        }

        app.ui.set_interrupt_message(None);
        app.ui.message("open this address in a browser; Ctrl-C ends the lab");
        writeln!(std::io::stdout(), "http://{}/", self.0.local_addr()?)?;
        axum::serve(self.0, router).await?;
        Ok(Exit::Ok)
    }
}

fn path_of(page: usize) -> String {
    if page == 0 { "/".to_owned() } else { format!("/{page}") }
}

fn framed(title: &str, pages: &[Page], shown: usize) -> Html {
    html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta name="viewport" content="width=device-width, initial-scale=1";
                title { (title) ": " (pages[shown].name) }
                link rel="stylesheet" href="/lab.css";
                link rel="icon" href="data:,";
            }
            body {
                header {
                    h1 { (title) }
                    nav {
                        @for (nth, page) in pages.iter().enumerate() {
                            a href=(path_of(nth)) aria-current=[(nth == shown).then_some("page")] { (page.name) }
                        }
                    }
                }
                main { (pages[shown].content) }
            }
        }
    }
}
