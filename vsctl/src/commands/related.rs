//! Decides whether a command also changes the copies, parts and extras of the videos that it names.

use clap::Args;
use vs_client::rpc;
use vs_core::{error::Failure, text::sanitize};
use vs_wire::v1;
use vsctl_base::text::short_id;
use vsctl_terminal::app::App;

use super::widening::agrees;

/// How many related videos a message names.
const LINES_MAX: usize = 20;

#[derive(Args, Clone, Copy, Debug, Default)]
pub(crate) struct RelatedArgs {
    /// Include copies, parts and extras [default: ask]
    #[arg(long)]
    with_related: bool,
}

/// The related videos, and whether the command is meant for them.
#[derive(Debug)]
pub(crate) struct Related {
    pub(crate) videos: Vec<v1::RelatedVideo>,
    pub(crate) are_meant: bool,
}

impl RelatedArgs {
    /// `question` is what a terminal asks below the list.
    pub(crate) async fn decide(
        self,
        names: &[String],
        question: &str,
        app: &App,
    ) -> Result<Related, Failure> {
        let videos = self.list(names, app).await?;
        self.decide_among(videos, question, app).await
    }

    pub(crate) async fn list(
        self,
        names: &[String],
        app: &App,
    ) -> Result<Vec<v1::RelatedVideo>, Failure> {
        let request = v1::ListRelatedRequest { videos: names.to_vec() };
        match app.query(request, rpc!(library.list_related)).await {
            Ok(related) => Ok(related.items),
            // Without the flag, the change itself tells what is wrong with a name.
            Err(failure) if self.with_related || failure.code.is_retryable() => Err(failure),
            Err(_) => Ok(Vec::new()),
        }
    }

    pub(crate) async fn decide_among(
        self,
        videos: Vec<v1::RelatedVideo>,
        question: &str,
        app: &App,
    ) -> Result<Related, Failure> {
        let mut are_meant = self.with_related;
        if !are_meant && !videos.is_empty() && app.ui.asks() {
            app.ui.message(&format!("these videos look related by name:{}", lines(&videos)));
            are_meant = agrees(question, app).await?;
        }
        Ok(Related { videos, are_meant })
    }
}

impl Related {
    /// Names the videos that the change has also reached, or else those that it has left as they were.
    pub(crate) fn report(&self, app: &App) {
        if self.videos.is_empty() {
            return;
        }

        let heading = if self.are_meant {
            "  together with"
        } else {
            "! without --with-related, these are not changed"
        };
        app.ui.message(&format!("{heading}:{}", lines(&self.videos)));
    }
}

fn lines(videos: &[v1::RelatedVideo]) -> String {
    let mut text = String::new();
    for video in videos.iter().take(LINES_MAX) {
        text += &format!("\n  {}  {}", short_id(&video.id), sanitize(&video.label()));
    }
    if videos.len() > LINES_MAX {
        text += &format!("\n  and {} more", videos.len() - LINES_MAX);
    }
    text
}
