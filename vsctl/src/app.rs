//! What every command gets: global options, the connection, output style, prompts and the deadline.

use std::{
    io::{self, BufRead, IsTerminal, Write},
    sync::Mutex,
    time::{Duration, Instant},
};

use clap::{ArgMatches, Args};
use futures::future::BoxFuture;
use tonic::{Response, Status};
use tracing::{debug, info};
use vs_client::{
    cli::{
        self, ClientConfig, Origin, OutputFormat, ProgressWhen, Setting,
        flags::GLOBAL_HEADING,
        wrap::{terminal_columns, wrap},
    },
    connect::{
        Client, ClientSession, Connector, FailoverClient,
        channel::call,
        failover::{CallOptions, CallResponse},
        rpc::{AnyResponse, Message, PreparedCall, Rpc},
    },
    read::video::VideoManifest,
    rpc,
};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    limit::{CHANNELS_VERSION, KINDS_VERSION, LIBRARY_VERSION, PLAYLISTS_VERSION},
    text::{sanitize, shell_quote},
};
use vs_wire::v1;

use crate::output::{progress::ProgressReporter, style::Style};

/// Time limit of one call in a command without a deadline.
const CALL_TIMEOUT: Duration = Duration::from_secs(30);

/// The options and connections of one run of `vsctl`.
#[derive(Debug)]
pub(crate) struct App {
    pub(crate) connection: ClientConfig,
    pub(crate) style: Style,
    pub(crate) output: Setting<OutputFormat>,
    pub(crate) progress: Setting<ProgressWhen>,
    pub(crate) exact_bytes: Setting<bool>,
    pub(crate) exact_times: Setting<bool>,
    pub(crate) dry_run: bool,
    yes: bool,
    pub(crate) can_prompt: bool,
    deadline: Option<Instant>,
    cluster: FailoverClient,
    client_session: ClientSession,
    interrupt_message: Mutex<Option<String>>,
}

impl App {
    /// `is_unbounded` says that the command has no deadline unless one is given, because it lasts
    /// as long as its data does.
    pub(crate) fn new(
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
        Ok(Self {
            style,
            output,
            progress,
            exact_bytes,
            exact_times,
            dry_run: global.dry_run,
            yes: global.yes,
            can_prompt: !global.no_input && io::stdin().is_terminal() && io::stderr().is_terminal(),
            deadline: has_deadline.then(|| Instant::now() + connection.timeout.value),
            connection,
            client_session: ClientSession::new(cluster.clone()),
            cluster,
            interrupt_message: Mutex::new(None),
        })
    }

    /// Returns a copy of the app for background work: quiet, without a deadline, and with its own connections to `endpoints`.
    pub(crate) fn for_background(&self, endpoints: &[String]) -> Self {
        let cluster = FailoverClient::new(self.connector(), endpoints.to_vec());
        let mut connection = self.connection.clone();
        connection.endpoints.value = endpoints.to_vec();
        Self {
            connection,
            style: Style { quiet: true, ..self.style.clone() },
            output: self.output.clone(),
            progress: self.progress.clone(),
            exact_bytes: self.exact_bytes.clone(),
            exact_times: self.exact_times.clone(),
            dry_run: self.dry_run,
            yes: false,
            can_prompt: false,
            deadline: None,
            client_session: ClientSession::new(cluster.clone()),
            cluster,
            interrupt_message: Mutex::new(None),
        }
    }

    /// When the command must have ended.
    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.deadline
    }

    /// Time limit of the next call.
    pub(crate) fn call_timeout(&self) -> Duration {
        self.deadline
            .map_or(CALL_TIMEOUT, |deadline| deadline.saturating_duration_since(Instant::now()))
    }

    /// What every connection of this command is made with.
    pub(crate) fn connector(&self) -> &Connector {
        &self.connection.connector
    }

    /// The client that moves on to another node when one does not answer.
    pub(crate) fn cluster(&self) -> &FailoverClient {
        &self.cluster
    }

    /// A connection to the node that answers, for requests about that node.
    pub(crate) async fn node_client(&self) -> Result<Client, Failure> {
        self.cluster.client(self.call_timeout()).await
    }

    /// This address, and then all other known ones of the cluster.
    pub(crate) fn endpoints_from(&self, first: &str) -> Vec<String> {
        let others = self.cluster.endpoints().into_iter().filter(|addr| addr != first);
        std::iter::once(first.to_owned()).chain(others).collect()
    }

    /// A new connection to the first of these nodes that answers.
    pub(crate) async fn connect_to(&self, endpoints: &[String]) -> Result<Client, Failure> {
        let started = Instant::now();
        let client = Client::connect(self.connector(), endpoints, self.call_timeout()).await?;
        info!(addr = client.addr(), took_ms = millis(started.elapsed()), "connected");
        Ok(client)
    }

    /// Waits for the response to one call to one node.
    pub(crate) async fn call_node<T>(
        &self,
        name: &'static str,
        answer: impl Future<Output = Result<Response<T>, Status>>,
    ) -> Result<T, Failure> {
        timed(name, call(self.call_timeout(), answer)).await
    }

    /// Makes a call that changes nothing, on another node if one cannot answer.
    pub(crate) async fn query<Q: Message, T: Message>(
        &self,
        request: Q,
        rpc: Rpc<Q, T>,
    ) -> Result<T, Failure> {
        let options = CallOptions::with_timeout(self.call_timeout());
        self.send_query(options, rpc.prepare(request)).await.map(AnyResponse::downcast)
    }

    /// Like [`Self::query`], for a call that may keep a node busy for a long time.
    pub(crate) async fn query_long_running<Q: Message, T: Message>(
        &self,
        request: Q,
        rpc: Rpc<Q, T>,
    ) -> Result<T, Failure> {
        let options = CallOptions::without_node_timeout(self.call_timeout());
        self.send_query(options, rpc.prepare(request)).await.map(AnyResponse::downcast)
    }

    /// Makes a change, which is applied once (CON-3). A dry run changes nothing and needs no
    /// session.
    pub(crate) async fn mutate<Q: Message, T: Message>(
        &self,
        request: Q,
        rpc: Rpc<Q, T>,
    ) -> Result<T, Failure> {
        let options = CallOptions::with_timeout(self.call_timeout());
        self.send_change(options, rpc.prepare(request)).await.map(AnyResponse::downcast)
    }

    /// Like [`Self::mutate`], for a call that may keep a node busy for a long time.
    pub(crate) async fn mutate_long_running<Q: Message, T: Message>(
        &self,
        request: Q,
        rpc: Rpc<Q, T>,
    ) -> Result<T, Failure> {
        let options = CallOptions::without_node_timeout(self.call_timeout());
        self.send_change(options, rpc.prepare(request)).await.map(AnyResponse::downcast)
    }

    /// Like [`Self::mutate`], for a call that lasts as long as its data does. Only `--timeout` ends it.
    pub(crate) async fn mutate_until_done<Q: Message, T: Message>(
        &self,
        request: Q,
        rpc: Rpc<Q, T>,
    ) -> Result<T, Failure> {
        let limit = if self.deadline.is_some() { self.call_timeout() } else { Duration::MAX };
        let options = CallOptions::without_node_timeout(limit);
        self.send_change(options, rpc.prepare(request)).await.map(AnyResponse::downcast)
    }

    /// Makes a change, asking `first` before other nodes. Also returns the connection to the node
    /// that answered.
    pub(crate) async fn mutate_via<Q: Message, T: Message>(
        &self,
        first: &Client,
        request: Q,
        rpc: Rpc<Q, T>,
    ) -> Result<CallResponse<T>, Failure> {
        let options = CallOptions::with_timeout(self.call_timeout()).via(first);
        let call = rpc.prepare(request);
        let answer = timed(&call.name(), self.client_session.call_with_retry(options, call)).await;
        answer.map(CallResponse::downcast)
    }

    /// The part of a query that is compiled once for all RPCs.
    #[inline(never)]
    fn send_query(
        &self,
        options: CallOptions,
        call: PreparedCall,
    ) -> BoxFuture<'_, Result<AnyResponse, Failure>> {
        Box::pin(async move {
            let answer = timed(&call.name(), self.cluster.call_with_retry(options, call)).await;
            answer.map(|answer| answer.value).map_err(with_stale_hint)
        })
    }

    /// The part of a change that is compiled once for all RPCs.
    #[inline(never)]
    fn send_change(
        &self,
        options: CallOptions,
        call: PreparedCall,
    ) -> BoxFuture<'_, Result<AnyResponse, Failure>> {
        if self.dry_run {
            return self.send_query(options, call);
        }
        Box::pin(async move {
            let answer =
                timed(&call.name(), self.client_session.call_with_retry(options, call)).await;
            answer.map(|answer| answer.value).map_err(with_stale_hint)
        })
    }

    /// Closes the session in the cluster.
    pub(crate) async fn close(&self) {
        self.client_session.close().await;
    }

    /// The consistency that reads ask for, as its wire value.
    pub(crate) fn consistency(&self) -> i32 {
        let stale = self.connection.stale.value;
        if stale { v1::Consistency::Stale.into() } else { v1::Consistency::Linearizable.into() }
    }

    /// The name to send to the server for a video that the user named: `@last` becomes an id.
    pub(crate) async fn resolve_video(&self, typed: &str) -> Result<String, Failure> {
        cli::resolve_video(&self.cluster, typed, self.connection.stale.value, self.call_timeout())
            .await
            .map_err(with_stale_hint)
    }

    /// The manifest of a video, by its id or by what [`Self::resolve_video`] returns.
    pub(crate) async fn load_manifest(&self, video: &str) -> Result<VideoManifest, Failure> {
        VideoManifest::load_from(
            &self.cluster,
            video,
            self.connection.stale.value,
            self.call_timeout(),
        )
        .await
    }

    /// What the answering node knows of the cluster.
    pub(crate) async fn status(&self) -> Result<v1::StatusResponse, Failure> {
        self.status_with(self.consistency()).await
    }

    /// Whether the cluster has reached [`LIBRARY_VERSION`]. Any account may ask this.
    pub(crate) async fn has_library_version(&self) -> Result<bool, Failure> {
        Ok(self.stale_status().await?.cluster_version >= LIBRARY_VERSION)
    }

    /// Whether the cluster stores kinds, the details of media centres, and artwork.
    pub(crate) async fn has_kinds_version(&self) -> Result<bool, Failure> {
        Ok(self.stale_status().await?.cluster_version >= KINDS_VERSION)
    }

    /// Fails before [`CHANNELS_VERSION`]. An earlier release would ignore `what`, and report success.
    pub(crate) async fn require_channels_version(&self, what: &str) -> Result<(), Failure> {
        self.require_version(CHANNELS_VERSION, what).await
    }

    /// Fails if the cluster version is below [`PLAYLISTS_VERSION`], which `what` needs.
    pub(crate) async fn require_playlists_version(&self, what: &str) -> Result<(), Failure> {
        self.require_version(PLAYLISTS_VERSION, what).await
    }

    async fn require_version(&self, version: u32, what: &str) -> Result<(), Failure> {
        if self.stale_status().await?.cluster_version >= version {
            return Ok(());
        }
        Err(Failure::new(ErrorCode::NotSupported, format!("this library has no {what} yet"))
            .because("that begins when the upgrade of all its nodes is finished")
            .hint("vsctl cluster upgrade status"))
    }

    /// The status without asking a quorum, for what does not change, such as the id of the cluster.
    pub(crate) async fn stale_status(&self) -> Result<v1::StatusResponse, Failure> {
        self.status_with(v1::Consistency::Stale.into()).await
    }

    pub(crate) async fn status_with(
        &self,
        consistency: i32,
    ) -> Result<v1::StatusResponse, Failure> {
        let request = v1::StatusRequest { consistency };
        self.query(request, rpc!(admin.status)).await
    }

    /// Shows progress as the user wants it.
    pub(crate) fn progress_reporter(&self) -> ProgressReporter {
        let when = if self.style.quiet { ProgressWhen::None } else { self.progress.value };
        ProgressReporter::new(when, self.connection.color.value.applies_to(&io::stderr()))
    }

    /// Prints a message to stderr, unless `--quiet` is set.
    pub(crate) fn print_message(&self, text: &str) {
        if !self.style.quiet {
            let text = wrap(&cli::complete_hint(text), terminal_columns(io::stderr()));
            let _ = writeln!(io::stderr().lock(), "{text}");
        }
    }

    /// Prints the plan of a dry run. Formats for programs get rows instead.
    pub(crate) fn print_plan(&self, text: &str) {
        if self.style.is_for_people() {
            let _ = writeln!(io::stdout().lock(), "{}", wrap(text, self.style.width));
        }
    }

    /// Prints what a change has done, or with `--dry-run` what it would do.
    pub(crate) fn print_change(&self, plan: &str, done: &str) {
        if self.dry_run {
            self.print_plan(&format!("plan: {plan}"));
        } else {
            self.print_message(&format!("✓ {done}"));
        }
    }

    /// How many items to list. Without `--limit` that is one page if the reader can see that there
    /// are more, and otherwise all.
    pub(crate) fn list_limit(&self, limit: Option<u32>) -> u32 {
        const PAGE_ITEMS: u32 = 100;
        limit.unwrap_or(if self.style.is_document() || io::stdout().is_terminal() {
            PAGE_ITEMS
        } else {
            u32::MAX
        })
    }

    /// Tells how to get the next page of a list, where the format has no place for its token.
    pub(crate) fn print_next_page(&self, token: Option<&str>) {
        if let Some(token) = token.filter(|_| !self.style.is_document()) {
            self.print_message(&format!("more: add `--page-token {token}`, or raise `--limit`"));
        }
    }

    /// Tells how old a stale answer is (CON-1).
    pub(crate) fn print_staleness(&self, age_ms: Option<u64>) {
        if let Some(age_ms) = age_ms {
            let age = vs_core::unit::human_duration(Duration::from_millis(age_ms));
            self.print_message(&format!(
                "stale: this node was last in sync with the cluster {age} ago"
            ));
        }
    }

    /// Whether [`Self::confirm`] would ask a person.
    pub(crate) fn asks(&self) -> bool {
        self.can_prompt && !self.yes && !self.dry_run
    }

    /// Asks the user to confirm, unless `--yes` is set.
    ///
    /// # Errors
    /// `NotConfirmed` for any other answer than yes, and when there is no terminal to ask on.
    pub(crate) async fn confirm(&self, question: &str) -> Result<(), Failure> {
        if self.yes {
            return Ok(());
        }

        let refused =
            |what: &str| Failure::new(ErrorCode::NotConfirmed, what).because("nothing was changed");
        if !self.can_prompt {
            let failure =
                refused("not confirmed, and there is no terminal to ask on").because(question);
            return Err(failure.hint("add `--yes` to do it without being asked"));
        }

        let prompt = wrap(&format!("{question} [y/N]"), terminal_columns(io::stderr()));
        let _ = write!(io::stderr(), "{prompt} ");
        let _ = io::stderr().flush();
        // The answer is read on its own thread, so that Ctrl-C still works. A failed read means no.
        let read = tokio::task::spawn_blocking(|| {
            let mut answer = String::new();
            let _ = io::stdin().lock().read_line(&mut answer);
            answer
        });
        let answer = read.await.unwrap_or_default();
        if matches!(answer.trim().to_ascii_lowercase().as_str(), "y" | "yes") {
            Ok(())
        } else {
            Err(refused("not confirmed"))
        }
    }

    /// Sets the message to print if the command is interrupted from now on, and returns the one
    /// before.
    pub(crate) fn set_interrupt_message(&self, text: Option<String>) -> Option<String> {
        std::mem::replace(&mut *self.interrupt_message.lock().ok()?, text)
    }

    /// Prints the message of [`Self::set_interrupt_message`], if there is one.
    pub(crate) fn print_interrupt_message(&self) {
        let message = self.interrupt_message.lock().ok().and_then(|mut message| message.take());
        if let Some(text) = message {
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
            Err(Failure::new(
                ErrorCode::Invalid,
                format!("`--json` and `-o {format}` contradict each other"),
            ))
        }
        (Some(given @ (_, Origin::Flag(_))), _) | (Some(given), None) => Ok(Some(given)),
        (_, Some(origin)) => Ok(Some((OutputFormat::Json, origin))),
        (None, None) => Ok(None),
    }
}

/// Logs the outcome and the duration of a call, for `-vv`.
async fn timed<T>(
    name: &str,
    call: impl Future<Output = Result<T, Failure>>,
) -> Result<T, Failure> {
    let started = Instant::now();
    let result = call.await;
    let outcome = result.as_ref().map_or_else(|failure| failure.code.name(), |_| "ok");
    debug!(call = name, took_ms = millis(started.elapsed()), outcome, "answered");
    result
}

/// Points to stale reads when there is no quorum.
fn with_stale_hint(failure: Failure) -> Failure {
    if failure.code == ErrorCode::NoQuorum && failure.hint.is_none() {
        return failure.hint("reads still work with --stale; see `vsctl help consistency`");
    }
    failure
}

/// The wall clock, in milliseconds since the Unix epoch.
pub(crate) fn now_ms() -> u64 {
    u64::try_from(jiff::Timestamp::now().as_millisecond()).unwrap_or(0)
}

/// A duration in whole milliseconds.
pub(crate) fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}

/// Global options of `vsctl`, besides those of all clients.
#[derive(Args, Clone, Debug)]
pub(crate) struct GlobalArgs {
    /// How to write results
    #[arg(short, long, global = true, value_name = "FORMAT", value_enum)]
    #[arg(help_heading = GLOBAL_HEADING)]
    pub(crate) output: Option<OutputFormat>,
    /// Same as -o json
    #[arg(long, global = true, help_heading = GLOBAL_HEADING)]
    pub(crate) json: bool,
    /// Show these columns or keys only
    #[arg(long, global = true, value_name = "A,B,…", value_delimiter = ',')]
    #[arg(help_heading = GLOBAL_HEADING)]
    pub(crate) columns: Vec<String>,
    /// Leave out the header line
    #[arg(long, global = true, help_heading = GLOBAL_HEADING)]
    pub(crate) no_headers: bool,
    /// Exact sizes in tables
    #[arg(long, global = true, help_heading = GLOBAL_HEADING)]
    pub(crate) bytes: bool,
    /// Exact times in tables, in UTC
    #[arg(long, global = true, help_heading = GLOBAL_HEADING)]
    pub(crate) utc: bool,
    /// Skip confirmation prompts
    #[arg(short, long, global = true, help_heading = GLOBAL_HEADING)]
    pub(crate) yes: bool,
    /// Never prompt; fail where a confirmation is needed
    #[arg(long, global = true, help_heading = GLOBAL_HEADING)]
    pub(crate) no_input: bool,
    /// Show what would be done, change nothing
    #[arg(long, global = true, help_heading = GLOBAL_HEADING)]
    pub(crate) dry_run: bool,
    /// Print ids only, and no messages
    #[arg(short, long, global = true, help_heading = GLOBAL_HEADING)]
    pub(crate) quiet: bool,
    /// How to show progress
    #[arg(long, global = true, value_name = "HOW", value_enum, help_heading = GLOBAL_HEADING)]
    pub(crate) progress: Option<ProgressWhen>,
}

/// Environment variables of [`GlobalArgs`].
pub(crate) const GLOBAL_ENV_VARS: &[(&str, &str)] = &[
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
pub(crate) fn exit_for_batch(
    mut failures: Vec<Failure>,
    done: usize,
    app: &App,
) -> anyhow::Result<Exit> {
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

/// The command line of this process without one flag, to be typed again.
pub(crate) fn command_line_without(flag: &str) -> String {
    let arguments = std::env::args_os().skip(1).filter(|argument| argument != flag);
    let quoted: Vec<_> =
        arguments.map(|argument| shell_quote(&argument.to_string_lossy())).collect();
    format!("vsctl {}", quoted.join(" "))
}
