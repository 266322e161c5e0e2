//! `vsctl settings …`: settings of the whole cluster.

use clap::{Args, Subcommand};
use clap_complete::ArgValueCompleter;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    unit::{millis, parse_duration, parse_rate},
};
use vs_json::settings::{BYTES_PER_SECOND, MILLISECONDS, SWITCH, SettingRow};
use vs_wire::v1;
use vsctl_base::calls::{fetch_settings, set_setting};
use vsctl_terminal::{app::App, output};

use super::redundancy::{COLD_SETTING, review_cold_scheme};
use super::tier::policy;
use crate::{
    completion,
    tables::setting::{SETTINGS, choices, quantity},
};

const AFTER_HELP: &str = "\
Examples:
  vsctl settings ls
  vsctl settings set trash.keep 30d";
const LS_AFTER_HELP: &str = "\
Examples:
  vsctl settings ls
  vsctl settings ls -o json";
const GET_AFTER_HELP: &str = "\
Examples:
  vsctl settings get trash.keep
  vsctl settings get trash.keep -o json";
const SET_AFTER_HELP: &str = "\
Examples:
  vsctl settings set trash.keep 30d
  vsctl settings set repair.rate 50MiB/s --dry-run";
const RESET_AFTER_HELP: &str = "\
Examples:
  vsctl settings reset trash.keep
  vsctl settings reset trash.keep --dry-run";

/// Show and change cluster-wide settings
#[derive(Debug, Subcommand)]
#[command(after_help = AFTER_HELP)]
pub(crate) enum SettingsCommand {
    #[command(alias = "list")]
    Ls(LsArgs),
    #[command(alias = "show")]
    Get(GetArgs),
    Set(SetArgs),
    Reset(ResetArgs),
}

/// List every setting with its default
#[derive(Args, Debug)]
#[command(after_help = LS_AFTER_HELP)]
pub(crate) struct LsArgs {}

/// Show one setting
#[derive(Args, Debug)]
#[command(after_help = GET_AFTER_HELP)]
pub(crate) struct GetArgs {
    /// Name from `settings ls`
    #[arg(add = ArgValueCompleter::new(completion::settings))]
    name: String,
}

/// Change a setting on all nodes immediately
#[derive(Args, Debug)]
#[command(after_help = SET_AFTER_HELP)]
pub(crate) struct SetArgs {
    /// Name from `settings ls`
    #[arg(add = ArgValueCompleter::new(completion::settings))]
    name: String,
    /// The new value with its unit, as in 30d or 50MiB/s; a count; or on or off
    value: String,
}

/// Reset a setting to its default
#[derive(Args, Debug)]
#[command(after_help = RESET_AFTER_HELP)]
pub(crate) struct ResetArgs {
    /// Name from `settings ls`
    #[arg(add = ArgValueCompleter::new(completion::settings))]
    name: String,
}

/// Runs a subcommand of `vsctl settings`.
pub(crate) async fn run(command: SettingsCommand, app: &App) -> anyhow::Result<Exit> {
    SETTINGS.check(&app.style)?;
    let setting = match command {
        SettingsCommand::Ls(LsArgs {}) => {
            let rows: Vec<_> = fetch_settings(app).await?.iter().map(SettingRow::new).collect();
            output::list(&app.style, &SETTINGS, &rows, None)?;
            return Ok(Exit::Ok);
        }
        SettingsCommand::Get(GetArgs { name }) => find(&name, app).await?,
        SettingsCommand::Set(SetArgs { name, value }) => {
            let number = parse_value(&value, &find(&name, app).await?)?;
            if name == COLD_SETTING {
                review_cold_scheme(number, app).await?;
            }
            let effect = policy::effect_of(&name, number, app).await?;
            let setting = set_setting(name, Some(number), app).await?;
            if let Some(effect) = effect {
                app.ui.message(&effect);
            }
            setting
        }
        SettingsCommand::Reset(args) => set_setting(args.name, None, app).await?,
    };

    let row = SettingRow::new(&setting);
    output::item(&app.style, &SETTINGS, &row, |_, style| {
        output::table(style, &SETTINGS, std::slice::from_ref(&row))
    })?;
    Ok(Exit::Ok)
}

async fn find(name: &str, app: &App) -> anyhow::Result<v1::Setting> {
    let unknown = || {
        Failure::new(ErrorCode::NotFound, format!("unknown setting `{name}`"))
            .hint("list them: `vsctl settings ls`")
    };
    let settings = fetch_settings(app).await?;
    Ok(settings.into_iter().find(|setting| setting.name == name).ok_or_else(unknown)?)
}

/// Parses a value in the unit of the setting, and checks its range.
fn parse_value(text: &str, setting: &v1::Setting) -> Result<u64, Failure> {
    let v1::Setting { name, unit, default, min, max, .. } = setting;
    let invalid = |why: String, better: &str| {
        // A space would split the suggested value into two arguments.
        let better = better.replace(' ', "");
        Failure::new(ErrorCode::Invalid, why).hint(format!("`vsctl settings set {name} {better}`"))
    };

    let parsed = match unit.as_str() {
        MILLISECONDS => parse_duration(text).map(millis).map_err(|error| error.to_string()),
        BYTES_PER_SECOND => parse_rate(text).map_err(|error| error.to_string()),
        SWITCH => match text {
            "on" | "true" | "1" => Ok(1),
            "off" | "false" | "0" => Ok(0),
            _ => Err(format!("invalid value `{text}`: expected `on` or `off`")),
        },
        _ if choices(unit).next().is_some() => {
            match choices(unit).find(|(_, word)| *word == text) {
                Some((value, _)) => Ok(value),
                None => Err(format!("`{text}` is not one of {}", unit.replace('|', ", "))),
            }
        }
        _ => text.parse().map_err(|_| format!("`{text}` is not a number such as `1000`")),
    };
    let number = parsed.map_err(|why| {
        // Usually only the unit is missing.
        let better = match (text.parse::<u64>(), unit.as_str()) {
            (Ok(_), MILLISECONDS) => format!("{text}s"),
            (Ok(_), BYTES_PER_SECOND) => format!("{text}MiB/s"),
            _ => quantity(*default, unit),
        };
        invalid(why, &better)
    })?;

    if (*min..=*max).contains(&number) {
        return Ok(number);
    }
    let range =
        format!("{name} must be between {} and {}", quantity(*min, unit), quantity(*max, unit));
    Err(invalid(range, &quantity(number.clamp(*min, *max), unit)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn setting(name: &str, unit: &str, min: u64, max: u64) -> v1::Setting {
        let (name, unit) = (name.to_owned(), unit.to_owned());
        v1::Setting { name, unit, default: max / 2, min, max, ..v1::Setting::default() }
    }

    #[test]
    fn values_are_read_in_the_unit_of_their_setting() {
        let day = 86_400_000;
        let grace = setting("repair.grace", MILLISECONDS, 1_000, 30 * day);
        let rate = setting("repair.rate", BYTES_PER_SECOND, 64 << 10, 1 << 40);
        let views = setting("policy.hot_views", "count", 0, 1_000);
        assert_eq!(parse_value("5s", &grace), Ok(5_000));
        assert_eq!(parse_value("50MiB/s", &rate), Ok(50 << 20));
        assert_eq!(parse_value("800", &views), Ok(800));
        let refused = [
            ("5", &grace, "repair.grace 5s"),
            ("soon", &grace, "repair.grace 15d"),
            ("50", &rate, "repair.rate 50MiB/s"),
            ("50MiB", &rate, "repair.rate 512.0GiB/s"),
            ("5s", &views, "policy.hot_views 500"),
            ("-1", &views, "policy.hot_views 500"),
            ("31d", &grace, "repair.grace 30d"),
            ("5ms", &grace, "repair.grace 1s"),
            ("1B/s", &rate, "repair.rate 64.0KiB/s"),
        ];
        for (text, setting, better) in refused {
            let failure = parse_value(text, setting).expect_err(text);
            assert_eq!(
                (failure.code, failure.hint),
                (ErrorCode::Invalid, Some(format!("`vsctl settings set {better}`")))
            );
        }
        let what = parse_value("31d", &grace).expect_err("too long").what;
        assert_eq!(what, "repair.grace must be between 1s and 30d");
    }
}
