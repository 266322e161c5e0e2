//! Reads on for a moment when a request is refused before its body has arrived.
//!
//! Without that the stream is reset, and clients such as curl report the reset instead of the
//! answer.

use std::{
    pin::Pin,
    task::{Context, Poll, ready},
    time::Duration,
};

use axum::{
    body::{Body, HttpBody},
    extract::Request,
    http::header,
};
use bytes::Bytes;
use futures::StreamExt;
use hyper::body::{Frame, SizeHint};

/// The most that is read of a body that its handler has dropped. A client stops sending when it
/// sees the response, so only what is on its way has to be read.
const LINGER_BYTES_MAX: usize = 16 << 20;
const LINGER_TIME_MAX: Duration = Duration::from_secs(5);

struct LingeringBody {
    body: Body,
    /// Whether the client is sending the body. It is false while the client waits for `100
    /// Continue`, which reading would send, and after the end.
    is_arriving: bool,
}

/// Makes the request's body outlast a handler that drops it unread.
pub(super) fn lingering(request: Request) -> Request {
    let is_arriving = !request.headers().contains_key(header::EXPECT);
    request.map(|body| Body::new(LingeringBody { body, is_arriving }))
}

impl HttpBody for LingeringBody {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        let frame = ready!(Pin::new(&mut self.body).poll_frame(context));
        self.is_arriving = matches!(frame, Some(Ok(_)));
        Poll::Ready(frame)
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}

impl Drop for LingeringBody {
    fn drop(&mut self) {
        if self.is_arriving
            && !self.body.is_end_stream()
            && let Ok(runtime) = tokio::runtime::Handle::try_current()
        {
            let rest = std::mem::take(&mut self.body);
            runtime.spawn(tokio::time::timeout(LINGER_TIME_MAX, discard(rest)));
        }
    }
}

async fn discard(body: Body) {
    let mut data = body.into_data_stream();
    let mut read_bytes = 0;
    while read_bytes < LINGER_BYTES_MAX
        && let Some(Ok(bytes)) = data.next().await
    {
        read_bytes += bytes.len();
    }
}
