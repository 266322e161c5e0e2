//! A body that keeps to a bandwidth, and ends when its caller may no longer have it.

use std::{
    pin::Pin,
    sync::Arc,
    task::{Context, Poll, ready},
    time::{Duration, Instant},
};

use axum::body::{Body, HttpBody};
use bytes::Bytes;
use hyper::body::{Frame, SizeHint};
use tokio::time::Sleep;
use vs_core::error::Failure;

const RECHECK_INTERVAL: Duration = Duration::from_secs(1);

/// Decides how fast a body may flow, and whether it may go on.
pub(super) trait Meter: Send + Sync + 'static {
    /// The longest frame that passes whole. Longer frames are cut, so that a slow body does not
    /// look stalled.
    fn frame_bytes_max(&self) -> usize;
    /// How long these bytes have to wait.
    fn count(&self, bytes: usize) -> Duration;
    /// Fails if the caller may no longer have the body.
    fn recheck(&self) -> Result<(), Failure>;
}

struct Metered<M> {
    body: Body,
    meter: Arc<M>,
    /// What is left of the last frame.
    rest: Bytes,
    wait: Option<Pin<Box<Sleep>>>,
    checked_at: Instant,
}

/// Wraps a body so that it obeys `meter`.
pub(super) fn metered(body: Body, meter: &Arc<impl Meter>) -> Body {
    Body::new(Metered {
        body,
        meter: meter.clone(),
        rest: Bytes::new(),
        wait: None,
        checked_at: Instant::now(),
    })
}

impl<M: Meter> HttpBody for Metered<M> {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        let this = self.get_mut();
        if this.rest.is_empty() {
            match ready!(Pin::new(&mut this.body).poll_frame(cx)?).map(Frame::into_data) {
                Some(Ok(data)) => this.rest = data,
                // Trailers are passed on as they are.
                Some(Err(trailers)) => return Poll::Ready(Some(Ok(trailers))),
                None => return Poll::Ready(None),
            }
        }

        let bytes = this.rest.len().min(this.meter.frame_bytes_max());
        if this.wait.is_none() {
            let wait = this.meter.count(bytes);
            if !wait.is_zero() {
                this.wait = Some(Box::pin(tokio::time::sleep(wait)));
            }
        }
        if let Some(wait) = &mut this.wait {
            ready!(wait.as_mut().poll(cx));
            this.wait = None;
        }

        if this.checked_at.elapsed() >= RECHECK_INTERVAL {
            this.meter.recheck().map_err(axum::Error::new)?;
            this.checked_at = Instant::now();
        }
        Poll::Ready(Some(Ok(Frame::data(this.rest.split_to(bytes)))))
    }

    fn is_end_stream(&self) -> bool {
        self.rest.is_empty() && self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint().exact().map_or_else(SizeHint::new, |bytes| {
            SizeHint::with_exact(bytes + self.rest.len() as u64)
        })
    }
}
