//! Makes the filter of the log from `log.level`.
//!
//! People name a subject there as `vsd::upload`, whichever crate has it. The log knows its lines by
//! their real modules, such as `vsd_library::upload`, so each such directive is repeated for those.

/// Filter directives that silence noisy crates. openraft logs every message that does not reach a
/// dead node, and rskafka every retry, although a sink reports the last one. `log.level` can turn
/// them on.
const OFF_BY_DEFAULT: &str = "openraft=off,rskafka=off";
/// h2 logs the bytes of headers, and tokens with them.
const ALWAYS_OFF: &str = "h2::hpack=off";

/// The name of a subject in a filter, and the module that has it. The longest name that fits counts.
const SUBJECTS: &[(&str, &str)] = &[
    ("vsd::access", "vsd_access"),
    ("vsd::admin", "vsd_admin"),
    ("vsd::cluster", "vsd_cluster::host"),
    ("vsd::config", "vsd_base::config"),
    ("vsd::encode", "vsd_library::encode"),
    ("vsd::encode::workshop", "vsd_library::encode::encoder_host"),
    ("vsd::events", "vsd_events"),
    ("vsd::faults", "vsd_store::faults"),
    ("vsd::ffmpeg", "vsd_library::ffmpeg"),
    ("vsd::gateway", "vsd_gateway"),
    ("vsd::gc", "vsd_cluster::gc"),
    ("vsd::http", "vsd_base::http"),
    ("vsd::jellyfin", "vsd_jellyfin"),
    ("vsd::join", "vsd_cluster::join"),
    ("vsd::library", "vsd_library::videos"),
    ("vsd::live", "vsd_live"),
    ("vsd::maintenance", "vsd_store::maintenance"),
    ("vsd::meta", "vsd_meta::service"),
    ("vsd::operations::events", "vsd_admin::status::events"),
    ("vsd::operations::service", "vsd_admin::operations"),
    ("vsd::operations::upgrade", "vsd_admin::upgrade"),
    ("vsd::raft", "vsd_meta::raft"),
    ("vsd::repair", "vsd_cluster::repair"),
    ("vsd::rpc", "vsd_base::rpc"),
    ("vsd::sealing", "vsd_meta::sealing"),
    ("vsd::search", "vsd_search"),
    ("vsd::storage", "vsd_store::storage"),
    ("vsd::system", "vsd_base::system"),
    ("vsd::testing::timing", "vsd::commands::timing"),
    ("vsd::thumbnails", "vsd_library::thumbnails"),
    ("vsd::tier", "vsd_cluster::tier"),
    ("vsd::tier::nightly", "vsd_admin::backup::nightly"),
    ("vsd::tier::nightly_child", "vsd_admin::backup::nightly_child"),
    ("vsd::tls", "vsd_meta::tls"),
    ("vsd::upload", "vsd_library::upload"),
    ("vsd_cluster::cluster", "vsd_cluster::host"),
    ("vsd_library::library", "vsd_library::videos"),
    ("vsd_meta::meta", "vsd_meta::service"),
];

/// The directives for `tracing_subscriber::EnvFilter`.
pub(crate) fn directives(level: &str) -> String {
    let mut given: Vec<_> = level.split(',').map(split_target).collect();
    // Two targets can mean one module. The later directive then wins, so the narrower goes last.
    given.sort_by_key(|(target, _)| target.matches("::").count());

    let mut directives = vec![OFF_BY_DEFAULT.to_owned()];
    for (target, rest) in given {
        directives.push(format!("{target}{rest}"));
        directives.extend(modules_named(target).into_iter().map(|module| module + rest));
    }

    directives.push(ALWAYS_OFF.to_owned());
    directives.join(",")
}

/// The target of a directive, and its span and level.
fn split_target(directive: &str) -> (&str, &str) {
    directive.split_at(directive.find(['[', '=']).unwrap_or(directive.len()))
}

/// The modules that a target means. A target is the beginning of a name, so it can lie within a
/// subject, and it can have subjects within it.
fn modules_named(target: &str) -> Vec<String> {
    if !target.contains("::") {
        return Vec::new();
    }

    let around = SUBJECTS
        .iter()
        .filter_map(|(name, module)| Some((module, target.strip_prefix(name)?)))
        .filter(|(_, rest)| rest.starts_with("::"))
        .min_by_key(|(_, rest)| rest.len())
        .map(|(module, rest)| format!("{module}{rest}"));
    let within = SUBJECTS
        .iter()
        .filter(|(name, _)| name.starts_with(target))
        .map(|(_, module)| (*module).to_owned());
    around.into_iter().chain(within).collect()
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use tracing::Level;
    use tracing_subscriber::filter::Targets;

    use super::*;

    fn logs(level: &str, module: &str, at: Level) -> bool {
        let filter: Targets = directives(level).parse().expect("the filter is valid");
        filter.would_enable(module, &at)
    }

    #[test]
    fn a_subject_names_its_module_in_whichever_crate() {
        let level = "warn,vsd::raft=debug,vsd::storage::http=trace";
        assert!(logs(level, "vsd_meta::raft::elections", Level::DEBUG));
        assert!(logs(level, "vsd_store::storage::http", Level::TRACE));

        assert!(!logs(level, "vsd_meta::raft::elections", Level::TRACE));
        assert!(!logs(level, "vsd_meta::service::handle", Level::INFO));
        assert!(!logs(level, "vsd_store::storage::disk", Level::INFO));
    }

    #[test]
    fn a_module_that_was_renamed_keeps_its_name_in_filters() {
        let level = "warn,vsd::encode::workshop=debug";
        assert!(logs(level, "vsd_library::encode::encoder_host", Level::DEBUG));
    }

    #[test]
    fn the_narrower_subject_wins_in_either_order() {
        for level in
            ["vsd::tier::nightly=off,vsd::tier=debug", "vsd::tier=debug,vsd::tier::nightly=off"]
        {
            assert!(logs(level, "vsd_cluster::tier::service", Level::DEBUG), "{level}");
            assert!(!logs(level, "vsd_admin::backup::nightly", Level::ERROR), "{level}");
        }
    }

    #[test]
    fn the_name_of_the_daemon_means_all_its_crates() {
        for module in ["vsd::port::gate", "vsd_meta::raft::log"] {
            assert!(logs("warn,vsd=debug", module, Level::DEBUG), "{module}");
        }
    }

    #[test]
    fn a_target_that_is_no_module_stays_as_it_is() {
        let level = "warn,vsd::raft_trace=trace";
        assert!(logs(level, "vsd::raft_trace", Level::TRACE));
        assert!(!logs(level, "vsd_meta::raft::log", Level::INFO));
    }

    #[test]
    fn headers_are_never_logged() {
        assert!(!logs("trace,h2=trace", "h2::hpack::decoder", Level::ERROR));
    }

    #[test]
    fn every_subject_has_its_module() {
        // Tests run in the folder of their crate.
        let daemon = Path::new("..");
        for (_, module) in SUBJECTS {
            let mut names = module.split("::");
            let folder = names.next().unwrap_or_default().trim_start_matches("vsd");
            let mut path = daemon.join(folder.trim_start_matches('_')).join("src");
            path.extend(names);
            assert!(path.is_dir() || path.with_extension("rs").is_file(), "{module} has moved");
        }
    }
}
