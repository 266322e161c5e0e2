//! The requests of one viewer, on connections of its own.

use bytes::Bytes;
use http_body_util::{BodyExt, Full};
use hyper::{Request, header};
use hyper_util::{
    client::legacy::{Client, connect::HttpConnector},
    rt::TokioExecutor,
};

use crate::common::BenchResult;

pub(crate) struct Http(Client<HttpConnector, Full<Bytes>>);

impl Http {
    pub(crate) fn new() -> Self {
        Self(Client::builder(TokioExecutor::new()).build_http())
    }

    pub(crate) async fn get(&self, url: &str) -> BenchResult<Bytes> {
        self.send(Request::get(url).body(Full::default())?).await
    }

    pub(crate) async fn get_text(&self, url: &str) -> BenchResult<String> {
        Ok(String::from_utf8(self.get(url).await?.into())?)
    }

    pub(crate) async fn offer(&self, url: &str, sdp: String) -> BenchResult<String> {
        let request = Request::post(url).header(header::CONTENT_TYPE, "application/sdp");
        Ok(String::from_utf8(self.send(request.body(sdp.into())?).await?.into())?)
    }

    async fn send(&self, request: Request<Full<Bytes>>) -> BenchResult<Bytes> {
        let url = request.uri().clone();
        let answer = self.0.request(request).await?;
        if !answer.status().is_success() {
            return Err(format!("{url}: {}", answer.status()).into());
        }
        Ok(answer.collect().await?.to_bytes())
    }
}
