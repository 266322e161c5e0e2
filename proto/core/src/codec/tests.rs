use std::collections::BTreeMap;

use proptest::{collection, prelude::*, sample::Index};
use serde::{Deserialize, de::IgnoredAny};
use serde_bytes::ByteBuf;

use super::{decoder::DEPTH_MAX, *};

#[derive(Serialize, Deserialize, PartialEq, Debug)]
struct Old {
    a: u32,
}

#[derive(Serialize, Deserialize, PartialEq, Debug)]
struct New {
    a: u32,
    #[serde(default)]
    b: Option<String>,
}

#[test]
fn new_fields_have_defaults_and_old_readers_ignore_them() {
    assert_eq!(decode::<New>(&encode(&Old { a: 7 })), Ok(New { a: 7, b: None }));
    assert_eq!(decode::<Old>(&encode(&New { a: 7, b: Some("x".to_owned()) })), Ok(Old { a: 7 }));
}

#[test]
fn invalid_bytes_are_rejected() {
    let good = encode(&Old { a: 7 });
    assert!(matches!(decode::<Old>(&[]), Err(DecodeError::Damaged(_))));
    assert_eq!(decode::<Old>(&[9]), Err(DecodeError::NewerFormat(9)));
    assert!(matches!(decode::<Old>(&good[..good.len() - 1]), Err(DecodeError::Damaged(_))));
    // Values, truncated values, and a byte that starts none.
    for more in [0, 0xc2, 0x91, 0x81, 0xd9, 0xc1] {
        assert!(
            matches!(decode::<Old>(&[&good[..], &[more]].concat()), Err(DecodeError::Damaged(_))),
            "{more:x}"
        );
    }
}

#[derive(Clone, Serialize, Deserialize, PartialEq, Debug)]
struct Unit;

#[derive(Clone, Serialize, Deserialize, PartialEq, Debug)]
struct Newtype(u16);

#[derive(Clone, Serialize, Deserialize, PartialEq, Debug)]
struct Pair(i8, bool);

#[derive(Clone, Serialize, Deserialize, PartialEq, Debug)]
#[serde(untagged)]
enum Untagged {
    Number(u64),
    Fields { text: String },
}

/// Every shape that serde has.
#[derive(Clone, Serialize, Deserialize, PartialEq, Debug)]
enum Shape {
    Bare,
    Unsigned(u64),
    Signed(i64),
    Floats(f32, f64),
    Text(String),
    Bytes(ByteBuf),
    Structs(Unit, Newtype, Pair, ()),
    Untagged(Untagged),
    List(Vec<Shape>),
    Map(BTreeMap<u32, Shape>),
    Fields { optional: Option<Box<Shape>>, array: [u8; 3] },
}

fn shape() -> impl Strategy<Value = Shape> {
    // The shifts give numbers of every encoded width.
    let leaf = prop_oneof![
        Just(Shape::Bare),
        (any::<u64>(), 0..64).prop_map(|(number, shift)| Shape::Unsigned(number >> shift)),
        (any::<i64>(), 0..64).prop_map(|(number, shift)| Shape::Signed(number >> shift)),
        (-1e9..1e9_f32, -1e99..1e99).prop_map(|(short, long)| Shape::Floats(short, long)),
        ".{0,120}".prop_map(Shape::Text),
        collection::vec(any::<u8>(), 0..300).prop_map(|bytes| Shape::Bytes(bytes.into())),
        any::<(u16, i8, bool)>().prop_map(|(a, b, c)| Shape::Structs(
            Unit,
            Newtype(a),
            Pair(b, c),
            ()
        )),
        any::<u64>().prop_map(|number| Shape::Untagged(Untagged::Number(number))),
        ".{0,9}".prop_map(|text| Shape::Untagged(Untagged::Fields { text })),
    ];

    leaf.prop_recursive(3, 40, 20, |inner| {
        prop_oneof![
            collection::vec(inner.clone(), 0..20).prop_map(Shape::List),
            collection::btree_map(any::<u32>(), inner.clone(), 0..20).prop_map(Shape::Map),
            (proptest::option::of(inner.prop_map(Box::new)), any::<[u8; 3]>())
                .prop_map(|(optional, array)| Shape::Fields { optional, array }),
        ]
    })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2_000))]

    #[test]
    fn every_shape_is_read_as_it_was_written(shape in shape(), cut: Index) {
        let bytes = encode(&shape);

        prop_assert_eq!(decode(&bytes), Ok(shape));
        prop_assert!(decode::<IgnoredAny>(&bytes).is_ok(), "a field of a later release can be skipped");
        prop_assert!(decode::<Shape>(&bytes[..cut.index(bytes.len())]).is_err(), "a part of it is accepted");
    }

    #[test]
    fn changed_bytes_are_refused_or_read_as_rmp_serde_reads_them(
        shape in shape(),
        changes in collection::vec(any::<(Index, u8)>(), 1..4),
    ) {
        let mut bytes = encode(&shape);
        for (place, byte) in changes {
            *place.get_mut(&mut bytes[1..]) = byte;
        }

        if let Ok(ours) = decode::<Shape>(&bytes) {
            let theirs: Shape = rmp_serde::from_slice(&bytes[1..])?;
            // As text, because a float may have become one that is not equal to itself.
            prop_assert_eq!(format!("{ours:?}"), format!("{theirs:?}"));
        }
    }
}

#[test]
fn lengths_of_32_bits_are_read() {
    let length = 70_000;
    let shapes = [
        Shape::Text("x".repeat(length)),
        Shape::Bytes(vec![7; length].into()),
        Shape::List(vec![Shape::Bare; length]),
        Shape::Map((0..).take(length).map(|key| (key, Shape::Bare)).collect()),
    ];
    for shape in shapes {
        assert!(decode(&encode(&shape)) == Ok(shape));
    }
}

#[test]
fn bytes_and_lists_of_numbers_are_read_as_each_other() {
    let list = vec![1_u8, 200];
    let bytes = ByteBuf::from(list.clone());

    assert_eq!(decode(&encode(&list)), Ok(bytes.clone()));
    assert_eq!(decode(&encode(&bytes)), Ok(list));
}

#[test]
fn a_tuple_with_more_values_than_expected_is_refused() {
    // Without the check, the third number would be taken for the value after the pair.
    let array_of_three_in_array_of_two = [FORMAT, 0x92, 0x93, 1, 2, 3];
    assert!(decode::<((u8, u8), u8)>(&array_of_three_in_array_of_two).is_err());
}

#[test]
fn nesting_is_limited() {
    let nested_arrays = |depth: u32| [vec![FORMAT], vec![0x91; depth as usize], vec![0]].concat();

    assert!(decode::<IgnoredAny>(&nested_arrays(DEPTH_MAX)).is_ok());
    assert!(decode::<IgnoredAny>(&nested_arrays(DEPTH_MAX + 1)).is_err());
}
