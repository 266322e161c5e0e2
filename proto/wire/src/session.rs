//! How a call says to which client session it belongs (CON-3), so that its repeat is applied once.

use tonic::metadata::{MetadataMap, MetadataValue};
use uuid::Uuid;

use crate::convert::InvalidMessage;

/// Metadata of a changing call: the client session, a UUID.
pub const CLIENT_KEY: &str = "vs-client";
/// Metadata of a changing call: its number in the session, from 1.
pub const SEQ_KEY: &str = "vs-seq";

/// Which call of which client session a request is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct CallId {
    pub client: Uuid,
    pub seq: u64,
}

impl CallId {
    /// Adds the id to the metadata of a request.
    pub fn write_to(self, metadata: &mut MetadataMap) {
        if let Ok(client) = MetadataValue::try_from(self.client.to_string()) {
            metadata.insert(CLIENT_KEY, client);
            metadata.insert(SEQ_KEY, self.seq.into());
        }
    }

    /// The call id of a request; none if it has neither [`CLIENT_KEY`] nor [`SEQ_KEY`].
    ///
    /// # Errors
    /// When it has only one of them, or they are not a UUID and a number from 1.
    pub fn from_metadata(metadata: &MetadataMap) -> Result<Option<Self>, InvalidMessage> {
        // A value that is not ASCII counts as empty, and is refused below.
        let text = |key| metadata.get(key).map(|value| value.to_str().unwrap_or_default());
        let client = text(CLIENT_KEY);
        let seq = text(SEQ_KEY);
        if client.is_none() && seq.is_none() {
            return Ok(None);
        }

        let client = client.and_then(|text| text.parse::<Uuid>().ok());
        let seq = seq.and_then(|text| text.parse::<u64>().ok());
        match (client, seq) {
            (Some(client), Some(seq)) if seq > 0 && seq < u64::MAX => {
                Ok(Some(Self { client, seq }))
            }
            _ => Err(InvalidMessage(format!(
                "{CLIENT_KEY} must be a UUID and {SEQ_KEY} a positive integer"
            ))),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn incomplete_call_id_is_rejected() {
        let stamp = CallId { client: Uuid::from_u128(7), seq: 3 };
        let mut metadata = MetadataMap::new();
        assert_eq!(CallId::from_metadata(&metadata), Ok(None));
        stamp.write_to(&mut metadata);
        assert_eq!(CallId::from_metadata(&metadata), Ok(Some(stamp)));
        metadata.insert(SEQ_KEY, 0.into());
        assert!(CallId::from_metadata(&metadata).is_err(), "numbers begin at 1");
        metadata.insert(SEQ_KEY, u64::MAX.into());
        assert!(
            CallId::from_metadata(&metadata).is_err(),
            "no command has the greatest number there is"
        );
        metadata.remove(SEQ_KEY);
        assert!(
            CallId::from_metadata(&metadata).is_err(),
            "a repeat without its number would be applied twice"
        );
    }
}
