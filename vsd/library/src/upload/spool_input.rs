//! How ffmpeg reads a spooled upload. The plain bytes of an encrypted one must not touch a disk.

use std::{io, sync::Arc};

use futures::FutureExt;
use vs_core::id::UploadId;

use super::{
    arriving::ArrivingFile,
    spool::{Spool, blocking},
};
use crate::ffmpeg::loopback::LoopbackFile;

/// Can be read until it is dropped.
#[derive(Debug)]
pub(super) enum SpoolInput {
    Plain {
        url: String,
    },
    /// A file that is served over loopback, because it is encrypted at rest or still arriving.
    Served(LoopbackFile),
}

impl SpoolInput {
    pub(super) async fn open(spool: &Spool, upload: UploadId) -> io::Result<Self> {
        if !spool.is_encrypted(upload) {
            return Ok(Self::Plain { url: format!("file:{}", spool.path(upload).display()) });
        }

        let length = spool.length(upload)?;
        let spool = spool.clone();
        let read_at = move |at, bytes| {
            let spool = spool.clone();
            blocking(move || spool.read(upload, at, bytes)).boxed()
        };
        LoopbackFile::serve(length, Arc::new(read_at)).await.map(Self::Served)
    }

    pub(super) async fn of_arriving(file: &ArrivingFile) -> io::Result<Self> {
        if *file.written.borrow() == file.bytes && !file.spool.is_encrypted(file.upload) {
            return Self::open(&file.spool, file.upload).await;
        }

        let served = file.clone();
        let read_at = move |at, bytes| {
            let served = served.clone();
            async move { served.read(at, bytes).await }.boxed()
        };
        LoopbackFile::serve(file.bytes, Arc::new(read_at)).await.map(Self::Served)
    }

    pub(super) fn url(&self) -> &str {
        match self {
            Self::Plain { url } | Self::Served(LoopbackFile { url, .. }) => url,
        }
    }
}
