//! Spans, and how they pass from task to task and from process to process.

use std::{
    sync::OnceLock,
    time::{Instant, SystemTime},
};

use futures::future::Either;
use hyper::HeaderMap;
use opentelemetry::{
    Context, KeyValue,
    context::FutureExt,
    propagation::{Extractor, Injector, TextMapPropagator},
    trace::{SpanKind, Status, TraceContextExt, Tracer},
};
use opentelemetry_sdk::{propagation::TraceContextPropagator, trace::SdkTracer};

pub(crate) const TRACEPARENT: &str = "traceparent";
const VALUE_CHARS_MAX: usize = 256;

pub(crate) static TRACER: OnceLock<SdkTracer> = OnceLock::new();
/// In a client, all tasks work for one command.
pub(crate) static OF_PROCESS: OnceLock<Context> = OnceLock::new();

/// A piece of work, which ends with its last clone. The default does nothing.
#[derive(Clone, Debug, Default)]
pub struct Span(pub(crate) Option<Context>);

impl Span {
    /// For a request that has arrived. Without `traceparent` it begins a new trace.
    #[must_use]
    pub fn serving(name: &str, headers: &HeaderMap, began: Instant) -> Self {
        let Some(tracer) = TRACER.get() else { return Self::default() };

        let parent = TraceContextPropagator::new()
            .extract_with_context(&Context::new(), &Traceparent(headers));
        let builder = tracer
            .span_builder(name.to_owned())
            .with_kind(SpanKind::Server)
            .with_start_time(SystemTime::now() - began.elapsed());
        Self(Some(parent.with_span(builder.start_with_context(tracer, &parent))))
    }

    /// For a request of another node, which is traced only as a part of something else.
    #[must_use]
    pub fn continuing(name: &str, headers: &HeaderMap, began: Instant) -> Self {
        if TRACER.get().is_some() && headers.contains_key(TRACEPARENT) {
            Self::serving(name, headers, began)
        } else {
            Self::default()
        }
    }

    /// The span that this task works for.
    #[must_use]
    pub fn current() -> Self {
        let of_task = TRACER.get().map(|_| Context::current()).filter(Context::has_active_span);
        Self(of_task.or_else(|| OF_PROCESS.get().cloned()))
    }

    /// A part of the current span, if there is one.
    #[must_use]
    pub fn child(name: &'static str) -> Self {
        let started = TRACER.get().zip(Self::current().0);
        Self(
            started
                .map(|(tracer, parent)| parent.with_span(tracer.start_with_context(name, &parent))),
        )
    }

    #[must_use]
    pub fn is_some(&self) -> bool {
        self.0.is_some()
    }

    /// The id by which the collector finds it. `None` if it was not sampled.
    #[must_use]
    pub fn trace_id(&self) -> Option<String> {
        let span = self.0.as_ref()?.span();
        span.span_context().is_sampled().then(|| span.span_context().trace_id().to_string())
    }

    pub fn set(&self, key: &'static str, value: impl ToString) {
        if let Some(context) = &self.0 {
            let value: String = value.to_string().chars().take(VALUE_CHARS_MAX).collect();
            context.span().set_attribute(KeyValue::new(key, value));
        }
    }

    pub fn set_number(&self, key: &'static str, value: impl TryInto<i64>) {
        if let (Some(context), Ok(value)) = (&self.0, value.try_into()) {
            context.span().set_attribute(KeyValue::new(key, value));
        }
    }

    pub fn fail(&self) {
        if let Some(context) = &self.0 {
            context.span().set_status(Status::error(""));
        }
    }

    /// Makes this the current span of `work`.
    pub fn around<F: Future>(self, work: F) -> impl Future<Output = F::Output> {
        match self.0 {
            Some(context) => Either::Left(work.with_context(context)),
            None => Either::Right(work),
        }
    }

    /// Makes this the current span while the synchronous `work` runs.
    pub fn during<T>(&self, work: impl FnOnce() -> T) -> T {
        let _attached = self.0.clone().map(Context::attach);
        work()
    }
}

/// Names the current span in a request to a node.
pub fn add_traceparent(headers: &mut HeaderMap) {
    if let Some(context) = Span::current().0 {
        TraceContextPropagator::new().inject_context(&context, &mut Traceparent(headers));
    }
}

/// Leaves out `tracestate`, which is a stranger's text and which no node needs.
struct Traceparent<H>(H);

impl Extractor for Traceparent<&HeaderMap> {
    fn get(&self, key: &str) -> Option<&str> {
        if key != TRACEPARENT {
            return None;
        }
        self.0.get(key)?.to_str().ok()
    }

    fn keys(&self) -> Vec<&str> {
        vec![TRACEPARENT]
    }
}

impl Injector for Traceparent<&mut HeaderMap> {
    fn set(&mut self, key: &str, value: String) {
        if key == TRACEPARENT
            && let Ok(value) = value.try_into()
        {
            self.0.insert(TRACEPARENT, value);
        }
    }
}
