//! The settings that hold for the whole cluster.

use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1::{self, Consistency};
use vsd_base::{boxed, call::Call};
use vsd_core_state::{
    access::routes::Need,
    meta::{
        Command, SettingValue,
        table::{Scope, SettingName, SettingUnit, settings::cold_scheme_of},
    },
};
use vsd_library::videos::redundancy::scheme_warnings;

use crate::service::AdminService;

impl AdminService {
    /// Every setting with its value, its default and its range.
    #[boxed]
    pub async fn settings(&self, consistency: Consistency) -> Result<Vec<v1::Setting>, Failure> {
        let (state, _) = self.meta.read_with(consistency).await?;
        Ok(state.view().settings()?.into_iter().map(to_wire).collect())
    }

    /// Sets a setting, or without a value gives it its default again.
    #[boxed]
    pub(crate) async fn change_setting(
        &self,
        call: &Call,
        request: v1::SetSettingRequest,
    ) -> Result<v1::Setting, Failure> {
        let name: SettingName = request.name.parse().map_err(|()| {
            Failure::new(ErrorCode::NotFound, format!("unknown setting `{}`", request.name))
                .hint("vsctl settings ls")
        })?;

        // Operators are among those whom the audit log records, so they may not shorten it. Nor do they
        // decide who gets an account.
        if matches!(name, SettingName::AuditKeep | SettingName::AccountsRegistration) {
            call.caller.require(Need::Scope(Scope::Admin))?;
        }

        let command = match request.value {
            Some(value) => Command::SettingSet { name, value },
            None => Command::SettingReset { name },
        };
        let response = if request.dry_run {
            self.meta.dry_run(command).await?
        } else {
            self.meta.propose_for(call, command).await?
        };
        response.into_result()?;

        let default = self.meta.local().view().default_of(name)?;
        let value = request.value.unwrap_or(default);
        let mut setting =
            to_wire(SettingValue { name, value, default, is_set: request.value.is_some() });
        if name == SettingName::RedundancyCold {
            setting.warnings = scheme_warnings(&self.meta.local().view(), cold_scheme_of(value))?;
        }
        Ok(setting)
    }

    /// The settings by which a video with the redundancy `auto` gets its scheme.
    #[boxed]
    pub async fn redundancy_policy(
        &self,
        consistency: Consistency,
    ) -> Result<Vec<v1::Setting>, Failure> {
        let mut settings = self.settings(consistency).await?;
        settings.retain(|setting| is_of_redundancy_policy(&setting.name));
        Ok(settings)
    }

    /// Sets a setting of that policy, or without a value gives it its default again.
    #[boxed]
    pub async fn change_redundancy_policy(
        &self,
        call: &Call,
        name: String,
        value: Option<u64>,
    ) -> Result<v1::Setting, Failure> {
        if !is_of_redundancy_policy(&name) {
            return Err(Failure::new(
                ErrorCode::NotFound,
                format!("the redundancy policy has no setting `{name:.60}`"),
            ));
        }
        self.change_setting(call, v1::SetSettingRequest { name, value, dry_run: false }).await
    }
}

fn unit_name(unit: SettingUnit) -> String {
    match unit {
        SettingUnit::Milliseconds => "ms".to_owned(),
        SettingUnit::Count => "count".to_owned(),
        SettingUnit::Switch => "switch".to_owned(),
        SettingUnit::BytesPerSecond => "bytes_per_s".to_owned(),
        SettingUnit::Choice(words) => words.join("|"),
    }
}

fn to_wire(setting: SettingValue) -> v1::Setting {
    let (min, max) = setting.name.range();
    v1::Setting {
        name: setting.name.as_str().to_owned(),
        value: setting.value,
        default: setting.default,
        min,
        max,
        unit: unit_name(setting.name.unit()),
        is_set: setting.is_set,
        about: setting.name.description().to_owned(),
        warnings: Vec::new(),
    }
}

fn is_of_redundancy_policy(setting: &str) -> bool {
    setting.starts_with("policy.") || setting.starts_with("redundancy.")
}
