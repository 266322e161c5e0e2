//! AMF0, in which the commands of RTMP are written.

use bytes::{Buf, BufMut};

const DEPTH_MAX: usize = 8;

const NUMBER: u8 = 0;
const BOOLEAN: u8 = 1;
const TEXT: u8 = 2;
const OBJECT: u8 = 3;
const NULL: u8 = 5;
const UNDEFINED: u8 = 6;
const MAP: u8 = 8;
const LIST: u8 = 10;
/// An empty name, and the marker 9.
const OBJECT_END: [u8; 3] = [0, 0, 9];

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Value<'a> {
    Number(f64),
    Text(&'a str),
    Object(Vec<(&'a str, Value<'a>)>),
    /// AMF null, or a value of any type that the server does not use.
    Null,
}

/// The values up to the first that is damaged, unknown or nested too deeply.
pub(super) fn decode(mut bytes: &[u8]) -> Vec<Value<'_>> {
    std::iter::from_fn(|| take_value(&mut bytes, DEPTH_MAX)).collect()
}

fn take_value<'a>(rest: &mut &'a [u8], depth_left: usize) -> Option<Value<'a>> {
    let depth_left = depth_left.checked_sub(1)?;

    Some(match rest.try_get_u8().ok()? {
        NUMBER => Value::Number(rest.try_get_f64().ok()?),
        TEXT => Value::Text(take_text(rest)?),
        OBJECT => take_object(rest, depth_left)?,
        MAP => {
            let _count = rest.try_get_u32().ok()?;
            take_object(rest, depth_left)?
        }
        LIST => {
            for _ in 0..rest.try_get_u32().ok()? {
                take_value(rest, depth_left)?;
            }
            Value::Null
        }
        BOOLEAN => rest.try_get_u8().map(|_| Value::Null).ok()?,
        NULL | UNDEFINED => Value::Null,
        _ => return None,
    })
}

fn take_object<'a>(rest: &mut &'a [u8], depth_left: usize) -> Option<Value<'a>> {
    let mut fields = Vec::new();
    while !rest.starts_with(&OBJECT_END) {
        fields.push((take_text(rest)?, take_value(rest, depth_left)?));
    }
    rest.advance(OBJECT_END.len());
    Some(Value::Object(fields))
}

fn take_text<'a>(rest: &mut &'a [u8]) -> Option<&'a str> {
    let length = rest.try_get_u16().ok()?;
    str::from_utf8(rest.split_off(..length.into())?).ok()
}

pub(super) fn encode(values: &[Value<'_>]) -> Vec<u8> {
    let mut bytes = Vec::new();
    values.iter().for_each(|value| put_value(&mut bytes, value));
    bytes
}

fn put_value(to: &mut Vec<u8>, value: &Value<'_>) {
    match value {
        Value::Number(number) => {
            to.put_u8(NUMBER);
            to.put_f64(*number);
        }
        Value::Text(text) => {
            to.put_u8(TEXT);
            put_text(to, text);
        }
        Value::Object(fields) => {
            to.put_u8(OBJECT);
            for (name, value) in fields {
                put_text(to, name);
                put_value(to, value);
            }
            to.put_slice(&OBJECT_END);
        }
        Value::Null => to.put_u8(NULL),
    }
}

fn put_text(to: &mut Vec<u8>, text: &str) {
    let length = u16::try_from(text.len()).unwrap_or(u16::MAX);
    to.put_u16(length);
    to.put_slice(&text.as_bytes()[..length.into()]);
}
