//! What one run of an import works with.

use std::collections::HashSet;

use vsctl_base::ui::ProgressReporter;
use vsctl_terminal::app::App;

use super::{
    entry::Entry,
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
        let mut id_rules = self.known.notes.of_list(url).id_rules.clone();
        id_rules.kept_parameters.extend(ids::parameters_of_named_file(url));
        Address { url, id_rules }
    }

    /// Extends the rules for the ids of an address if one id may stand for several videos. Returns whether it has.
    pub(super) fn refine_ids(&mut self, subscription: &Subscription, entries: &[&Entry]) -> bool {
        let notes = &mut self.known.notes;
        let mut rules = notes.of_list(&subscription.url).id_rules.clone();
        let urls = Vec::from_iter(entries.iter().map(|entry| entry.media_url()));

        let mut doubtful = ids::tell_apart(urls.iter().copied(), &mut rules.kept_parameters);
        let queries = notes.queries.observe(&urls, &mut rules.kept_parameters);
        let files = notes.files.observe(entries);
        rules.shared_ids.extend(files.shared);

        doubtful.extend(queries.unexplained);
        let parameters =
            doubtful.iter().map(|(name, file)| format!("the parameter `{name}` of {file}"));
        let urls = files.moved.iter().map(|file| format!("a part of the URL of {file}"));
        for changed in parameters.chain(urls) {
            self.report.warn_once(&format!(
                "{}: {changed} has changed, and is assumed to be a signature; \
                 if it is a different video, import that file's URL",
                subscription.shown_url()
            ));
        }

        let earlier = &mut notes.of_list(&subscription.url).id_rules;
        let has_changed = *earlier != rules;
        *earlier = rules;
        has_changed
    }
}
