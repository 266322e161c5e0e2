//! Lets all unary RPCs share one compiled copy of tonic's client and server.
//!
//! tonic's code is generic over the request and the response, so the compiler would produce about
//! 300 functions for each RPC. Here tonic sends a boxed message and receives plain bytes, and only
//! the conversion is generic. That costs three allocations for each call, and copies no message.
//!
//! `tests/codegen.rs` points the generated code at this module. Streaming RPCs keep tonic's codec.

use prost::{
    Message,
    bytes::{Buf, Bytes},
};
use tonic::{
    Request, Response, Status,
    body::Body,
    client::{Grpc, GrpcService},
    codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder},
    codegen::{self, BoxFuture, StdError, http::uri::PathAndQuery},
    server::UnaryService,
};

/// A message of any type that is about to be sent.
pub(crate) struct Outgoing(Box<dyn Encode>);

/// The part of [`Message`] that sending needs, in a form that allows a trait object.
trait Encode: Send + Sync {
    fn encode_into(&self, buffer: &mut EncodeBuf<'_>);
}

impl<M: Message> Encode for M {
    fn encode_into(&self, buffer: &mut EncodeBuf<'_>) {
        buffer.reserve(self.encoded_len());
        self.encode_raw(buffer);
    }
}

impl Outgoing {
    fn new(message: impl Message + 'static) -> Self {
        Self(Box::new(message))
    }
}

/// Fails with the status that tonic's own codec gives a malformed message.
fn decode<M: Message + Default>(bytes: Bytes) -> Result<M, Status> {
    M::decode(bytes).map_err(|error| Status::internal(error.to_string()))
}

/// Encodes an [`Outgoing`], and leaves a received message undecoded.
pub(crate) struct SharedCodec;

impl Codec for SharedCodec {
    type Encode = Outgoing;
    type Decode = Bytes;
    type Encoder = Self;
    type Decoder = Self;

    fn encoder(&mut self) -> Self {
        Self
    }

    fn decoder(&mut self) -> Self {
        Self
    }
}

impl Encoder for SharedCodec {
    type Item = Outgoing;
    type Error = Status;

    fn encode(&mut self, message: Outgoing, buffer: &mut EncodeBuf<'_>) -> Result<(), Status> {
        message.0.encode_into(buffer);
        Ok(())
    }
}

impl Decoder for SharedCodec {
    type Item = Bytes;
    type Error = Status;

    fn decode(&mut self, buffer: &mut DecodeBuf<'_>) -> Result<Option<Bytes>, Status> {
        Ok(Some(buffer.copy_to_bytes(buffer.remaining())))
    }
}

/// Makes a unary call, as [`Grpc::unary`] does.
pub(crate) async fn call<T, In, Out>(
    client: &mut Grpc<T>,
    request: Request<In>,
    path: PathAndQuery,
    codec: SharedCodec,
) -> Result<Response<Out>, Status>
where
    T: GrpcService<Body>,
    T::ResponseBody: codegen::Body + Send + 'static,
    <T::ResponseBody as codegen::Body>::Error: Into<StdError>,
    In: Message + 'static,
    Out: Message + Default,
{
    let response = client.unary(request.map(Outgoing::new), path, codec).await?;
    let (metadata, bytes, extensions) = response.into_parts();
    Ok(Response::from_parts(metadata, decode(bytes)?, extensions))
}

type Reply = BoxFuture<Response<Outgoing>, Status>;

/// The server's handler of any unary RPC.
pub(crate) struct Handler(Box<dyn FnMut(Request<Bytes>) -> Reply + Send>);

impl Handler {
    pub(crate) fn new<S, In>(mut method: S) -> Self
    where
        S: UnaryService<In, Response: Message + 'static, Future: Send + 'static>,
        S: Send + 'static,
        In: Message + Default,
    {
        Self(Box::new(move |request| {
            let (metadata, extensions, bytes) = request.into_parts();
            let message = match decode(bytes) {
                Ok(message) => message,
                Err(status) => return Box::pin(std::future::ready(Err(status))),
            };
            let response = method.call(Request::from_parts(metadata, extensions, message));
            Box::pin(async move { Ok(response.await?.map(Outgoing::new)) })
        }))
    }
}

impl UnaryService<Bytes> for Handler {
    type Response = Outgoing;
    type Future = Reply;

    fn call(&mut self, request: Request<Bytes>) -> Reply {
        (self.0)(request)
    }
}
