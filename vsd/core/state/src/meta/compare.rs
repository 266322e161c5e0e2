//! What replicas of the state have to agree on.
//!
//! Builds of command version 3 stored sentences where later ones store codes. Records from a time
//! when both ran differ in that, and in nothing else.

use vs_core::codec;

use super::{
    table::{
        clients::Clients,
        events::{EventKind, Events},
        jobs::Jobs,
        rejection::{Reason, Rejection},
        response::Response,
        uploads::{UploadEnd, UploadPhase, Uploads},
    },
    table_def::TableDef,
};

/// A stored value with its sentences blanked. `None` if its table stores no sentences, or the value
/// cannot be decoded.
#[must_use]
pub fn without_wording(key: &[u8], value: &[u8]) -> Option<Vec<u8>> {
    let blank = || Reason::Text(String::new());
    match *key.first()? {
        Clients::TAG => edited::<Clients>(value, |session| {
            if let Some(Response::Rejected(rejection) | Response::UploadFailed(rejection)) =
                &mut session.response
            {
                *rejection = Rejection::new(rejection.code, blank());
            }
        }),
        Uploads::TAG => edited::<Uploads>(value, |upload| {
            if let UploadPhase::Ended(UploadEnd::Failed { reason, .. }) = &mut upload.phase {
                *reason = blank();
            }
        }),
        Events::TAG => edited::<Events>(value, |event| {
            if let EventKind::UploadEnded { end: UploadEnd::Failed { reason, .. }, .. } =
                &mut event.kind
            {
                *reason = blank();
            }
        }),
        Jobs::TAG => edited::<Jobs>(value, |job| {
            job.description.clear();
            // Lines are merged by their wording, so even their number depends on it.
            job.log.clear();
        }),
        _ => None,
    }
}

fn edited<T: TableDef>(value: &[u8], edit: impl FnOnce(&mut T::Value)) -> Option<Vec<u8>> {
    let mut record = codec::decode(value).ok()?;
    edit(&mut record);
    Some(codec::encode(&record))
}
