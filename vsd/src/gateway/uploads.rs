//! Uploads over HTTP, as a client of the `Upload` service on the node that has the spool. Here is the plain form.

use std::{
    collections::HashMap,
    pin::pin,
    sync::atomic::{AtomicUsize, Ordering::Relaxed},
    time::Duration,
};

use axum::{
    body::Body,
    extract::State,
    http::{HeaderMap, StatusCode, header},
    response::{IntoResponse, Redirect},
};
use bytes::{Bytes, BytesMut};
use futures::{SinkExt, Stream, StreamExt, channel::mpsc, future::try_join, stream};
use multer::{Constraints, Multipart, SizeLimit};
use vs_client::{
    connect::{Client, channel::call},
    json::video::SessionRow,
};
use vs_core::{error::Failure, id::UploadId, limit::APPEND_BYTES_MAX};
use vs_wire::{failure_from_status, v1};

use super::{
    http::{
        InPath, Problem, Reply, header_text, interrupted, invalid, json_reply, not_found,
        wants_page,
    },
    state::{CALL_TIMEOUT, Gateway, Shared},
};
use crate::{caller::audit, upload::service::forward_as_caller};

/// After a restart the spool is read again for its hash.
const FINISH_TIMEOUT: Duration = Duration::from_secs(600);
const FIELD_BYTES_MAX: u64 = 64 << 10;
const FIELDS: [&str; 7] =
    ["private", "title", "description", "tags", "renditions", "redundancy", "file"];

/// A session, and the node that takes its bytes.
pub(super) struct Upload {
    pub(super) session: v1::Session,
    node: Client,
}

impl Gateway {
    /// `fields` are those of the form, or the metadata of tus. A size of 0 is unknown.
    pub(super) async fn begin_upload(
        &self,
        mut fields: HashMap<String, String>,
        size: u64,
    ) -> Result<Upload, Failure> {
        let mut field = |name| fields.remove(name).unwrap_or_default();
        let mut request = v1::BeginRequest {
            private: !matches!(field("private").as_str(), "" | "false" | "0"),
            upload: UploadId::from_random(rand::random()).to_string(),
            file_name: field("filename"),
            title: field("title"),
            description: field("description"),
            tags: field("tags")
                .split(',')
                .map(str::trim)
                .filter(|tag| !tag.is_empty())
                .map(vs_wire::parse_tag)
                .collect(),
            renditions: field("renditions"),
            redundancy: field("redundancy"),
            size,
            ..Default::default()
        };
        forward_as_caller(&mut request);
        let begin = |client: Client, request| async move { client.upload().begin(request).await };
        self.find_upload(
            &self
                .client
                .query(CALL_TIMEOUT, request, begin)
                .await?
                .value
                .session
                .unwrap_or_default()
                .upload,
        )
        .await
    }

    pub(super) async fn find_upload(&self, id: &str) -> Result<Upload, Failure> {
        id.parse::<UploadId>().map_err(|_| not_found(&format!("upload `{id}`")))?;
        self.services.uploader.check_owner(id).await?;
        let upload = Upload::at(self.client.client(CALL_TIMEOUT).await?, id).await?;
        if upload.session.node == self.services.node.0
            || upload.session.state() >= v1::SessionState::Ready
        {
            return Ok(upload);
        }
        Upload::at(Client::connect(&[upload.session.node_addr], CALL_TIMEOUT).await?, id).await
    }
}

impl Upload {
    async fn at(node: Client, id: &str) -> Result<Self, Failure> {
        let first = async {
            let mut states =
                node.upload().watch(v1::WatchRequest { upload: id.to_owned() }).await?.into_inner();
            states
                .message()
                .await?
                .map(tonic::Response::new)
                .ok_or_else(|| tonic::Status::unavailable("the node stops"))
        };
        Ok(Self { session: call(CALL_TIMEOUT, first).await?, node })
    }

    pub(super) fn url(&self) -> String {
        format!("/uploads/{}", self.session.upload)
    }

    /// Appends at the session's offset, and returns where the body has ended. What came of a broken body is kept.
    pub(super) async fn append<E: ToString>(
        &mut self,
        body: impl Stream<Item = Result<Bytes, E>>,
    ) -> Result<u64, Problem> {
        let (id, mut offset) = (self.session.upload.clone(), self.session.durable_offset);
        let (mut pieces, requests) = mpsc::channel(1);
        let sending = async {
            // a body comes in slices of a few kB, and each piece costs a write
            let mut body = pin!(body.map(|read| read.map_err(interrupted)).ready_chunks(16));
            let mut ended = Ok(());
            while ended.is_ok()
                && let Some(slices) = body.next().await
            {
                let mut bytes = BytesMut::new();
                ended = slices
                    .into_iter()
                    .try_for_each(|slice| slice.map(|slice| bytes.extend_from_slice(&slice)));
                while !bytes.is_empty() {
                    let data = bytes.split_to(bytes.len().min(APPEND_BYTES_MAX)).freeze();
                    let piece = v1::AppendRequest { upload: id.clone(), offset, data };
                    offset += piece.data.len() as u64;
                    ended = ended.and(pieces.send(piece).await.map_err(interrupted));
                }
            }
            pieces.close_channel();
            Ok(ended)
        };
        let acknowledging = async {
            let mut acks = call(CALL_TIMEOUT, self.node.upload().append(requests)).await?;
            while acks.message().await.map_err(|status| failure_from_status(&status))?.is_some() {}
            Ok::<_, Failure>(())
        };
        try_join(sending, acknowledging).await?.0?;
        *self = Self::at(self.node.clone(), &id).await?;
        Ok(offset)
    }

    /// Refused unless exactly this many bytes are durable.
    pub(super) async fn finish(&mut self, size: u64) -> Result<(), Failure> {
        audit(&self.session.upload);
        let request =
            v1::FinishRequest { upload: self.session.upload.clone(), size, ..Default::default() };
        self.session = call(FINISH_TIMEOUT, self.node.upload().finish(request)).await?;
        Ok(())
    }

    pub(super) async fn abort(&self) -> Result<(), Failure> {
        audit(&self.session.upload);
        let request = v1::SessionRef { upload: self.session.upload.clone(), dry_run: false };
        call(CALL_TIMEOUT, self.node.upload().abort(request)).await.map(drop)
    }
}

pub(super) async fn get(State(gateway): Shared, InPath(id): InPath) -> Reply {
    json_reply(SessionRow::new(&gateway.find_upload(&id).await?.session))
}

pub(super) async fn form(State(gateway): Shared, headers: HeaderMap, body: Body) -> Reply {
    let wrong = |why: &dyn ToString| {
        invalid("the form is not valid")
            .because(why.to_string())
            .hint("curl -F title=Film -F file=@film.mp4 URL")
    };
    let boundary =
        multer::parse_boundary(header_text(&headers, header::CONTENT_TYPE).unwrap_or_default());
    let limits = SizeLimit::new().per_field(FIELD_BYTES_MAX).for_field("file", u64::MAX);
    let rules = Constraints::new().allowed_fields(FIELDS.to_vec()).size_limit(limits);
    // the parser holds all that it has not understood, and reads all that is ready
    let (held, held_max) = (&AtomicUsize::new(0), 16 * APPEND_BYTES_MAX);
    let body = body.into_data_stream().then(|read| async {
        tokio::task::yield_now().await;
        let bytes = read.map_err(invalid)?;
        if held.fetch_add(bytes.len(), Relaxed) > held_max {
            Err(invalid("a part has no end"))
        } else {
            Ok(bytes)
        }
    });
    // it also gives up if the end comes together with the first bytes
    let body = body.chain(stream::once(tokio::task::yield_now()).map(|()| Ok(Bytes::new())));
    let mut form = Multipart::with_constraints(body, boundary.map_err(|why| wrong(&why))?, rules);
    let mut fields = HashMap::new();
    let file = loop {
        let field = form
            .next_field()
            .await
            .map_err(|why| wrong(&why))?
            .ok_or_else(|| wrong(&"it has no field `file`"))?;
        match field.name().unwrap_or_default().to_owned() {
            name if name == "file" => break field,
            name => fields.insert(name, field.text().await.map_err(|why| wrong(&why))?),
        };
    };
    fields.insert("filename".to_owned(), file.file_name().unwrap_or_default().to_owned());
    let mut upload = gateway.begin_upload(fields, 0).await?;
    let received = async {
        let size = upload.append(file.inspect(|_| held.store(0, Relaxed))).await?;
        if form.next_field().await.map_err(|why| wrong(&why))?.is_some() {
            return Err(wrong(&"it takes one file, as its last field").into());
        }
        Ok::<_, Problem>(upload.finish(size).await?)
    };
    if let Err(problem) = received.await {
        // nobody can resume it
        drop(upload.abort().await);
        return Err(problem);
    }
    if wants_page(&headers) {
        return Ok(Redirect::to(&format!("/upload?id={}", upload.session.upload)).into_response());
    }
    Ok((
        StatusCode::ACCEPTED,
        [(header::LOCATION, upload.url())],
        json_reply(SessionRow::new(&upload.session)),
    )
        .into_response())
}
