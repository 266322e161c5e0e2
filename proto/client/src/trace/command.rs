//! One trace for all that a run of `vsctl` or `vsplay` does.

use std::{
    env,
    io::{self, Write},
    time::Instant,
};

use hyper::HeaderMap;
use opentelemetry::trace::TraceContextExt;
use vs_core::error::{ErrorCode, Failure};

use super::export::{Traces, collector_url};
use crate::span::{OF_PROCESS, Span, TRACEPARENT};

const URL_VARIABLE: &str = "VS_TRACES_URL";

/// When it is dropped, the trace is sent and its id is printed.
#[derive(Debug)]
pub struct CommandTrace {
    span: Span,
    traces: Traces,
}

impl CommandTrace {
    /// `None` unless the environment names a collector.
    ///
    /// # Errors
    /// When that is no URL.
    pub fn start(program: &'static str, command: &str) -> Result<Option<Self>, Failure> {
        let base = env::var(URL_VARIABLE).unwrap_or_default();
        if base.is_empty() {
            return Ok(None);
        }
        let url = collector_url(&base).ok_or_else(|| {
            Failure::new(ErrorCode::Config, format!("{URL_VARIABLE} is not valid"))
                .hint("use a URL such as http://collector.lan:4318")
        })?;
        let traces = Traces::start(url, program, std::process::id().to_string(), 100);

        // A script that is traced itself hands its span on in this variable.
        let mut headers = HeaderMap::new();
        if let Some(parent) = env::var("TRACEPARENT").ok().and_then(|text| text.parse().ok()) {
            headers.insert(TRACEPARENT, parent);
        }

        let span = Span::serving(command, &headers, Instant::now());
        if let Some(context) = &span.0 {
            let _ = OF_PROCESS.set(context.clone());
        }
        Ok(Some(Self { span, traces }))
    }
}

impl Drop for CommandTrace {
    fn drop(&mut self) {
        let (Some(context), Some(id)) = (&self.span.0, self.span.trace_id()) else { return };
        context.span().end();

        let _ = match self.traces.flush() {
            Ok(()) => writeln!(io::stderr(), "trace {id}"),
            Err(_) => writeln!(
                io::stderr(),
                "warning: {URL_VARIABLE} did not accept the trace; -v shows why"
            ),
        };
    }
}
