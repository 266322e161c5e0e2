//! Names an RPC for the functions that send it, and send it again after a failure.
//!
//! Those functions see neither the type of the request nor that of the response, so that the retry
//! loop is compiled once and not for each RPC.

use std::{any::Any, fmt};

use futures::future::BoxFuture;
use tonic::{Response, Status, metadata::MetadataMap};

use super::channel::Client;

/// The [`Rpc`](crate::connect::rpc::Rpc) with this name: `rpc!(meta.get_video)` is the RPC
/// `GetVideo` of the service `Meta`.
#[macro_export]
macro_rules! rpc {
    ($service:ident . $method:ident) => {
        $crate::connect::rpc::Rpc::new(stringify!($method), |client, request| {
            Box::pin(async move { client.$service().$method(request).await })
        })
    };
}

type SendRequest<Q, T> = fn(Client, Q) -> BoxFuture<'static, Result<Response<T>, Status>>;
type Attempt = BoxFuture<'static, Result<AnyResponse, Status>>;

/// An RPC with the request `Q` and the response `T`. [`rpc!`](crate::rpc!) makes one.
#[derive(Debug)]
pub struct Rpc<Q, T> {
    method: &'static str,
    send: SendRequest<Q, T>,
}

// A derive would demand that `Q` and `T` are `Copy`.
impl<Q, T> Copy for Rpc<Q, T> {}

impl<Q, T> Clone for Rpc<Q, T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<Q, T> Rpc<Q, T> {
    /// `method` is the name of the method of tonic's client that `send` calls.
    #[must_use]
    pub fn new(method: &'static str, send: SendRequest<Q, T>) -> Self {
        Self { method, send }
    }
}

impl<Q: Message, T: Message> Rpc<Q, T> {
    /// The call of this RPC with `request`. Its response is a `T`.
    #[must_use]
    pub fn prepare(self, request: Q) -> PreparedCall {
        let attempt = move |client| -> Attempt {
            let response = (self.send)(client, request.clone());
            Box::pin(async move {
                let (metadata, message, _) = response.await?.into_parts();
                Ok(AnyResponse { message: Box::new(message), metadata })
            })
        };
        PreparedCall { method: self.method, attempt: Box::new(attempt) }
    }
}

/// A request or a response.
pub trait Message: Clone + Send + Sync + 'static {}

impl<M: Clone + Send + Sync + 'static> Message for M {}

/// An RPC with its request, which can be sent any number of times.
pub struct PreparedCall {
    method: &'static str,
    attempt: Box<dyn Fn(Client) -> Attempt + Send + Sync>,
}

impl PreparedCall {
    /// The name of the RPC as in its `.proto` file, such as `GetVideo`.
    #[must_use]
    pub fn name(&self) -> String {
        let mut name = String::new();
        for word in self.method.split('_') {
            let mut letters = word.chars();
            name.extend(letters.next().map(|first| first.to_ascii_uppercase()));
            name.extend(letters);
        }
        name
    }

    /// Sends the request once.
    pub(super) fn attempt(&self, client: Client) -> Attempt {
        (self.attempt)(client)
    }
}

impl fmt::Debug for PreparedCall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("PreparedCall").field("method", &self.method).finish_non_exhaustive()
    }
}

/// The response to a [`PreparedCall`].
#[derive(Debug)]
pub struct AnyResponse {
    message: Box<dyn Any + Send>,
    pub(super) metadata: MetadataMap,
}

impl AnyResponse {
    /// # Panics
    /// When `T` is not the response of the RPC that was called.
    #[must_use]
    pub fn downcast<T: Message>(self) -> T {
        *self.message.downcast().expect("the response has the type of its RPC")
    }
}

#[cfg(test)]
mod tests {
    use vs_wire::v1;

    #[test]
    fn a_call_has_the_name_of_its_rpc() {
        let call = crate::rpc!(meta.list_videos).prepare(v1::ListVideosRequest::default());
        assert_eq!(call.name(), "ListVideos");

        let call = crate::rpc!(admin.status).prepare(v1::StatusRequest::default());
        assert_eq!(call.name(), "Status");
    }
}
