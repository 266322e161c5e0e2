//! What one run of an import works with.

use std::collections::HashSet;

use vsctl_base::ui::ProgressReporter;
use vsctl_terminal::app::App;

use super::{
    ids,
    known::ImportIndex,
    lists::Subscription,
    refresh::Census,
    report::Report,
    work_dir::WorkDir,
    yt_dlp::{Address, YtDlp},
};

/// One run of `vsctl import`. What fails for one video or address goes into `report`, and an error ends the run.
pub(super) struct Importer<'a> {
    pub(super) app: &'a App,
    pub(super) yt_dlp: YtDlp,
    pub(super) work_dir: WorkDir,
    pub(super) known: ImportIndex,
    pub(super) report: Report<'a>,
    pub(super) progress: ProgressReporter,
    pub(super) cluster: String,
    pub(super) is_private: bool,
    /// Present with `--refresh`.
    pub(super) census: Option<Census>,
    /// The hosts that have asked for fewer requests, and get no more in this run.
    pub(super) throttled_hosts: HashSet<String>,
    pub(super) has_untried_address: bool,
}

impl Importer<'_> {
    pub(super) fn address_of<'a>(&mut self, subscription: &'a Subscription) -> Address<'a> {
        let url = &subscription.url;
        let mut kept_parameters = self.known.notes.of_list(url).kept_parameters.clone();
        kept_parameters.extend(ids::parameters_of_named_file(url));
        Address { url, kept_parameters }
    }
}
