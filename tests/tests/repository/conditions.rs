//! A condition is written as an `if`, and not as an adapter whose closure ignores its item.

use vs_tests::repo;

const ADAPTERS: [&str; 7] =
    ["filter", "take_while", "skip_while", "take_if", "pop_if", "retain", "partition"];
/// This stream checks its condition anew before each item, for which `futures` has no other adapter.
const EXCEPTION: (&str, &str) = ("vsd/core/cluster/src/repair/executor.rs", "take_while");

/// Lists the adapters in a source whose closure takes only `_` or `_name`.
fn hidden_conditions(source: &str) -> Vec<&'static str> {
    let dense: String = source.split_whitespace().collect();

    let mut found = Vec::new();
    for adapter in ADAPTERS {
        for arguments in dense.split(&format!(".{adapter}(")).skip(1) {
            let Some(closure) = arguments.trim_start_matches("move").strip_prefix('|') else {
                continue;
            };
            let parameters = closure.split('|').next().unwrap_or_default();
            if parameters.split(',').all(|name| name.trim_start_matches('&').starts_with('_')) {
                found.push(adapter);
            }
        }
    }
    found
}

#[test]
fn no_adapter_stands_for_an_if() {
    let mut found = Vec::new();
    for name in repo::files().iter().filter(|name| name.ends_with(".rs") && *name != file!()) {
        let source = repo::text(name).expect("sources are text");
        found.extend(hidden_conditions(&source).into_iter().map(|adapter| (name.clone(), adapter)));
    }

    found.retain(|(name, adapter)| (name.as_str(), *adapter) != EXCEPTION);
    assert!(found.is_empty(), "write these conditions with `if`: {found:#?}");
}

#[test]
fn a_closure_that_ignores_its_item_is_found() {
    assert_eq!(hidden_conditions("link\n    .filter(|_| may_share)"), ["filter"]);
    assert_eq!(hidden_conditions("map.retain(move |_key, _| is_kept)"), ["retain"]);
}

#[test]
fn a_closure_that_uses_its_item_is_accepted() {
    assert!(hidden_conditions("map.retain(|_, value| value.is_live)").is_empty());
    assert!(hidden_conditions("pairs.filter(|(_, size)| *size > 0)").is_empty());
}
