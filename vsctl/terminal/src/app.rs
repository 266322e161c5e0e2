//! What every command gets: global options, the connection, output style, prompts and the deadline.

use std::{
    io::{self, IsTerminal, Write},
    ops::Deref,
    sync::Arc,
    time::{Duration, Instant},
};

use clap::{ArgMatches, Args};
use vs_client::{
    cli::{
        self, ClientConfig, Origin, OutputFormat, ProgressWhen, Setting, flags::GLOBAL_HEADING,
        wrap::terminal_columns,
    },
    connect::FailoverClient,
};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::sanitize,
};
use vsctl_base::{clock::now_ms, context::Context};

use crate::{
    output::style::Style,
    ui::{TerminalUi, read_answer},
};

/// The options and connections of one run of `vsctl`.
#[derive(Debug)]
pub struct App {
    context: Context,
    pub style: Style,
    pub output: Setting<OutputFormat>,
    pub progress: Setting<ProgressWhen>,
    pub exact_bytes: Setting<bool>,
    pub exact_times: Setting<bool>,
    terminal: TerminalUi,
}

impl Deref for App {
    type Target = Context;

    fn deref(&self) -> &Context {
        &self.context
    }
}

impl App {
    /// `is_unbounded` says that the command has no deadline unless one is given, because it lasts
    /// as long as its data does.
    pub fn new(
        connection: ClientConfig,
        global: &GlobalArgs,
        is_unbounded: bool,
        matches: &ArgMatches,
    ) -> Result<Self, Failure> {
        let origin =
            |id: &str| cli::origin_of(matches, id, Some(&format!("VSCTL_{}", id.to_uppercase())));
        let context = connection.context_name();
        let config = &connection.config;

        let json = if global.json { origin("json") } else { None };
        let given = resolve_output_format(global.output.zip(origin("output")), json)?;
        let output = config.resolve(given, context, |s| s.output, OutputFormat::Table);
        let progress = config.resolve(
            global.progress.zip(origin("progress")),
            context,
            |s| s.progress,
            ProgressWhen::Auto,
        );
        let exact_bytes =
            config.resolve(Some(global.bytes).zip(origin("bytes")), context, |s| s.bytes, false);
        let exact_times =
            config.resolve(Some(global.utc).zip(origin("utc")), context, |s| s.utc, false);

        let style = Style {
            format: if global.quiet { OutputFormat::Name } else { output.value },
            columns: global.columns.clone(),
            headers: !global.no_headers,
            exact_bytes: exact_bytes.value,
            exact_times: exact_times.value,
            color: connection.color.value.applies_to(&io::stdout()),
            quiet: global.quiet,
            now_ms: now_ms(),
            width: terminal_columns(io::stdout()),
        };

        let cluster = connection.failover_client();
        let has_deadline = !is_unbounded
            || matches!(connection.timeout.origin, Origin::Flag(_) | Origin::Environment(_));
        let deadline = has_deadline.then(|| Instant::now() + connection.timeout.value);

        let terminal = TerminalUi {
            style: style.clone(),
            progress: progress.value,
            colors_stderr: connection.color.value.applies_to(&io::stderr()),
            dry_run: global.dry_run,
            yes: global.yes,
            can_prompt: !global.no_input && io::stdin().is_terminal() && io::stderr().is_terminal(),
            interrupt_message: Arc::default(),
        };
        let context =
            Context::new(connection, cluster, deadline, global.dry_run, Box::new(terminal.clone()));
        Ok(Self { context, style, output, progress, exact_bytes, exact_times, terminal })
    }

    /// Returns a copy of the app for background work: quiet, without a deadline, and with its own connections to `endpoints`.
    pub fn for_background(&self, endpoints: &[String]) -> Self {
        let cluster = FailoverClient::new(self.connector(), endpoints.to_vec());
        let mut connection = self.connection.clone();
        connection.endpoints.value = endpoints.to_vec();

        let style = Style { quiet: true, ..self.style.clone() };
        let terminal = TerminalUi {
            style: style.clone(),
            yes: false,
            can_prompt: false,
            interrupt_message: Arc::default(),
            ..self.terminal
        };
        Self {
            context: Context::new(
                connection,
                cluster,
                None,
                self.dry_run,
                Box::new(terminal.clone()),
            ),
            style,
            output: self.output.clone(),
            progress: self.progress.clone(),
            exact_bytes: self.exact_bytes.clone(),
            exact_times: self.exact_times.clone(),
            terminal,
        }
    }

    /// Whether a person reads the output and can answer. A script that is started from a terminal
    /// gives itself away by a pipe, a format for programs, `--yes` or `--no-input`.
    pub fn is_interactive(&self) -> bool {
        self.terminal.can_prompt
            && !self.terminal.yes
            && self.style.is_for_people()
            && io::stdout().is_terminal()
    }

    /// Asks for one line of text.
    pub async fn ask_line(&self, prompt: &str) -> String {
        read_answer(prompt).await.trim().to_owned()
    }

    /// Shows numbered options below a heading, and returns the index of the one that the user picks.
    pub async fn choose(&self, heading: &str, options: &[String]) -> Result<usize, Failure> {
        let mut prompt = format!("{heading}\n");
        for (number, option) in (1..).zip(options) {
            prompt += &format!("{number:>4}  {option}\n");
        }

        let answer = read_answer(&format!("{prompt}which one? [1-{}]", options.len())).await;
        match answer.trim().parse::<usize>() {
            Ok(number) if (1..=options.len()).contains(&number) => Ok(number - 1),
            _ => Err(Failure::new(ErrorCode::NotConfirmed, "nothing was selected")),
        }
    }

    /// Starts the command's time limit anew, after it has waited for a person or a pipe.
    pub fn restart_deadline(&mut self) {
        self.context.restart_deadline();
    }

    /// How many items to list. Without `--limit` that is one page if the reader can see that there
    /// are more, and otherwise all.
    pub fn list_limit(&self, limit: Option<u32>) -> u32 {
        const PAGE_ITEMS: u32 = 100;
        limit.unwrap_or(if self.style.is_document() || io::stdout().is_terminal() {
            PAGE_ITEMS
        } else {
            u32::MAX
        })
    }

    /// Tells how to get the next page of a list, where the format has no place for its token.
    pub fn print_next_page(&self, token: Option<&str>) {
        if let Some(token) = token
            && !self.style.is_document()
        {
            self.ui.message(&format!("more: add `--page-token {token}`, or raise `--limit`"));
        }
    }

    /// Tells how old a stale answer is (CON-1).
    pub fn print_staleness(&self, age_ms: Option<u64>) {
        if let Some(age_ms) = age_ms {
            let age = vs_core::unit::duration_in_words(Duration::from_millis(age_ms));
            self.ui
                .message(&format!("stale: this node was last in sync with the cluster {age} ago"));
        }
    }

    /// Prints the message that was set for an interruption, if there is one.
    pub fn print_interrupt_message(&self) {
        if let Some(text) = self.ui.set_interrupt_message(None) {
            let lines: Vec<_> = cli::complete_hint(&text).lines().map(sanitize).collect();
            let _ = writeln!(io::stderr().lock(), "\n{}", lines.join("\n"));
        }
    }
}

/// The format from `-o` and `--json`. A flag wins over the environment, and two flags must agree.
fn resolve_output_format(
    output: Option<(OutputFormat, Origin)>,
    json: Option<Origin>,
) -> Result<Option<(OutputFormat, Origin)>, Failure> {
    match (output, json) {
        (Some((format, Origin::Flag(_))), Some(Origin::Flag(_)))
            if format != OutputFormat::Json =>
        {
            Err(Failure::new(ErrorCode::Invalid, format!("`--json` conflicts with `-o {format}`")))
        }
        (Some(given @ (_, Origin::Flag(_))), _) | (Some(given), None) => Ok(Some(given)),
        (_, Some(origin)) => Ok(Some((OutputFormat::Json, origin))),
        (None, None) => Ok(None),
    }
}

/// Global options of `vsctl`, besides those of all clients.
#[derive(Args, Clone, Debug)]
pub struct GlobalArgs {
    /// Output format
    #[arg(short, long, global = true, value_name = "FORMAT", value_enum)]
    #[arg(help_heading = GLOBAL_HEADING)]
    pub output: Option<OutputFormat>,
    /// Same as -o json
    #[arg(long, global = true, help_heading = GLOBAL_HEADING)]
    pub json: bool,
    /// Show these columns or keys only
    #[arg(long, global = true, value_name = "A,B,…", value_delimiter = ',')]
    #[arg(help_heading = GLOBAL_HEADING)]
    pub columns: Vec<String>,
    /// Omit the header line
    #[arg(long, global = true, help_heading = GLOBAL_HEADING)]
    pub(crate) no_headers: bool,
    /// Exact sizes in tables
    #[arg(long, global = true, help_heading = GLOBAL_HEADING)]
    pub bytes: bool,
    /// Exact times in tables, in UTC
    #[arg(long, global = true, help_heading = GLOBAL_HEADING)]
    pub utc: bool,
    /// Skip confirmation prompts
    #[arg(short, long, global = true, help_heading = GLOBAL_HEADING)]
    pub yes: bool,
    /// Never prompt; fail where a confirmation is needed
    #[arg(long, global = true, help_heading = GLOBAL_HEADING)]
    pub(crate) no_input: bool,
    /// Show what would be done, change nothing
    #[arg(long, global = true, help_heading = GLOBAL_HEADING)]
    pub dry_run: bool,
    /// Print ids only, and no messages
    #[arg(short, long, global = true, help_heading = GLOBAL_HEADING)]
    pub quiet: bool,
    /// How to show progress
    #[arg(long, global = true, value_name = "HOW", value_enum, help_heading = GLOBAL_HEADING)]
    pub progress: Option<ProgressWhen>,
}

/// Environment variables of [`GlobalArgs`].
pub const GLOBAL_ENV_VARS: &[(&str, &str)] = &[
    ("output", "VSCTL_OUTPUT"),
    ("json", "VSCTL_JSON"),
    ("columns", "VSCTL_COLUMNS"),
    ("no_headers", "VSCTL_NO_HEADERS"),
    ("bytes", "VSCTL_BYTES"),
    ("utc", "VSCTL_UTC"),
    ("yes", "VSCTL_YES"),
    ("no_input", "VSCTL_NO_INPUT"),
    ("dry_run", "VSCTL_DRY_RUN"),
    ("quiet", "VSCTL_QUIET"),
    ("progress", "VSCTL_PROGRESS"),
];

/// Reports the failures of a command that handles several things, and returns its exit status. If
/// only some succeeded, that is the error `Partial`.
pub fn exit_for_batch(mut failures: Vec<Failure>, done: usize, app: &App) -> anyhow::Result<Exit> {
    let total = failures.len() + done;
    if failures.is_empty() {
        return Ok(Exit::Ok);
    }
    if total == 1 {
        return Err(failures.remove(0).into());
    }

    for failure in &failures {
        cli::print_failure(failure, app.connection.color.value);
    }
    if done == 0 {
        return Ok(failures[0].code.exit_status());
    }

    Err(Failure::new(
        ErrorCode::Partial,
        format!("{} of {total} failed, {done} done", failures.len()),
    )
    .into())
}
