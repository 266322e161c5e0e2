//! Sends spans to a collector, by OTLP over HTTP.

use std::time::Duration;

use hyper::{Request, Uri, header};
use opentelemetry::{KeyValue, trace::TracerProvider};
use opentelemetry_proto::{
    tonic::collector::trace::v1::ExportTraceServiceRequest,
    transform::trace::tonic::group_spans_by_resource_and_scope,
};
use opentelemetry_sdk::{
    Resource,
    error::{OTelSdkError, OTelSdkResult},
    trace::{Sampler, SdkTracerProvider, SpanData, SpanExporter},
};
use prost::Message;
use vs_core::error::{ErrorCode, Failure};

use crate::{outbound::http::HttpClient, span::TRACER};

const SEND_TIMEOUT: Duration = Duration::from_secs(3);
const PATH: &str = "/v1/traces";

/// Where the collector at `base` takes traces. `None` if that is no plain URL.
#[must_use]
pub fn collector_url(base: &str) -> Option<Uri> {
    let url: Uri =
        format!("{}{PATH}", base.trim_end_matches('/').trim_end_matches(PATH)).parse().ok()?;
    let is_http = matches!(url.scheme_str(), Some("http" | "https"));
    (is_http && !base.contains(['?', '#', '@'])).then_some(url)
}

/// Traces are sent for as long as this lives. A process has at most one.
#[derive(Debug)]
pub struct Traces(SdkTracerProvider);

impl Traces {
    #[must_use]
    pub fn start(url: Uri, program: &'static str, instance: String, sample_percent: u8) -> Self {
        let resource = Resource::builder_empty()
            .with_service_name(program)
            .with_attribute(KeyValue::new("service.instance.id", instance))
            .with_attribute(KeyValue::new("service.version", env!("CARGO_PKG_VERSION")))
            .build();
        let of_new_traces = Sampler::TraceIdRatioBased(f64::from(sample_percent) / 100.0);

        let provider = SdkTracerProvider::builder()
            .with_sampler(Sampler::ParentBased(Box::new(of_new_traces)))
            .with_batch_exporter(Collector { url, resource })
            .build();
        let _ = TRACER.set(provider.tracer("v-stack"));
        Self(provider)
    }

    /// Sends the spans that have ended, and says why that has failed.
    pub(super) fn flush(&self) -> OTelSdkResult {
        self.0.force_flush()
    }
}

impl Drop for Traces {
    fn drop(&mut self) {
        let _ = self.0.shutdown_with_timeout(SEND_TIMEOUT);
    }
}

#[derive(Debug)]
struct Collector {
    url: Uri,
    resource: Resource,
}

impl Collector {
    /// This blocks. The SDK calls it on a thread of its own, which has no runtime.
    fn send(&self, spans: Vec<SpanData>) -> Result<(), Failure> {
        let resource_spans = group_spans_by_resource_and_scope(spans, &(&self.resource).into());
        let body = ExportTraceServiceRequest { resource_spans }.encode_to_vec();
        let request = Request::post(self.url.path())
            .header(header::CONTENT_TYPE, "application/x-protobuf")
            .body(body.into())
            .map_err(failed)?;

        let http = HttpClient::new(&self.url, "")?;
        let runtime =
            tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(failed)?;
        let answer = runtime
            .block_on(async { tokio::time::timeout(SEND_TIMEOUT, http.send(request)).await });

        let status = answer.map_err(failed)??.status();
        if status.is_success() { Ok(()) } else { Err(failed(status)) }
    }
}

impl SpanExporter for Collector {
    async fn export(&self, spans: Vec<SpanData>) -> OTelSdkResult {
        self.send(spans).map_err(|failure| {
            tracing::warn!(%failure, "cannot send traces; they are dropped");
            OTelSdkError::InternalFailure(failure.to_string())
        })
    }
}

fn failed(why: impl std::fmt::Display) -> Failure {
    Failure::new(ErrorCode::OtherServer, "the collector did not accept the traces").because(why)
}
