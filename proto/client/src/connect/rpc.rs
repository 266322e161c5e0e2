//! Names an RPC for the functions that send it, and send it again after a failure.

/// The function that sends one RPC with a given client, as
/// [`FailoverClient::query`](crate::connect::FailoverClient::query) takes it. `rpc!(meta.get_video)`
/// is the RPC `GetVideo` of the service `Meta`.
#[macro_export]
macro_rules! rpc {
    ($service:ident . $method:ident) => {
        |client: $crate::connect::channel::Client, request| async move {
            client.$service().$method(request).await
        }
    };
}
