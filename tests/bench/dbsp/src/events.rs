//! The rows of the three tables, and how they are parsed from JSON. A string column that the query does not use is skipped and stays empty.

use crate::text::Text;
use serde::de::{Error, IgnoredAny, Visitor};
use serde::{Deserialize, Deserializer};
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};

/// A set of string columns, one bit for each group.
pub type Columns = u32;
pub const NO_STRINGS: Columns = 0;
pub const NAME: Columns = 1;
pub const CITY_AND_STATE: Columns = 2;
pub const PERSON_DETAILS: Columns = 4;
pub const AUCTION_STRINGS: Columns = 8;
pub const CHANNEL: Columns = 16;
pub const URL: Columns = 32;
pub const EXTRA: Columns = 64;

/// Global, because a derived `Deserialize` takes no arguments.
static USED_COLUMNS: AtomicU32 = AtomicU32::new(NO_STRINGS);

pub fn use_columns(columns: Columns) {
    USED_COLUMNS.fetch_or(columns, Relaxed);
}

macro_rules! table_row {
    ($row:item) => {
        #[derive(
            Clone,
            Debug,
            Default,
            PartialEq,
            Eq,
            PartialOrd,
            Ord,
            Hash,
            Deserialize,
            rkyv::Archive,
            rkyv::Serialize,
            rkyv::Deserialize,
            size_of::SizeOf,
            feldera_macros::IsNone,
        )]
        #[archive_attr(derive(PartialEq, Eq, PartialOrd, Ord))]
        #[serde(rename_all = "camelCase")]
        $row
    };
}

table_row! {
    pub struct Person {
        pub id: i64,
        #[serde(deserialize_with = "text::<NAME, _>")]
        pub name: Text,
        #[serde(deserialize_with = "text::<PERSON_DETAILS, _>")]
        pub email_address: Text,
        #[serde(deserialize_with = "text::<PERSON_DETAILS, _>")]
        pub credit_card: Text,
        #[serde(deserialize_with = "text::<CITY_AND_STATE, _>")]
        pub city: Text,
        #[serde(deserialize_with = "text::<CITY_AND_STATE, _>")]
        pub state: Text,
        #[serde(deserialize_with = "timestamp")]
        pub date_time: i64,
        #[serde(deserialize_with = "text::<PERSON_DETAILS, _>")]
        pub extra: Text,
    }
}

table_row! {
    pub struct Auction {
        pub id: i64,
        #[serde(deserialize_with = "text::<AUCTION_STRINGS, _>")]
        pub item_name: Text,
        #[serde(deserialize_with = "text::<AUCTION_STRINGS, _>")]
        pub description: Text,
        pub initial_bid: i64,
        pub reserve: i64,
        #[serde(deserialize_with = "timestamp")]
        pub date_time: i64,
        #[serde(deserialize_with = "timestamp")]
        pub expires: i64,
        pub seller: i64,
        pub category: i64,
        #[serde(deserialize_with = "text::<AUCTION_STRINGS, _>")]
        pub extra: Text,
    }
}

table_row! {
    pub struct Bid {
        /// The line number in the input. A Z-set has no order, so rankings need it to break ties by arrival, as Weir and Flink do.
        /// As the first field, it also makes bids cheap to compare and sort.
        #[serde(skip)]
        pub position: i64,
        pub auction: i64,
        pub bidder: i64,
        pub price: i64,
        #[serde(deserialize_with = "text::<CHANNEL, _>")]
        pub channel: Text,
        #[serde(deserialize_with = "text::<URL, _>")]
        pub url: Text,
        #[serde(deserialize_with = "timestamp")]
        pub date_time: i64,
        #[serde(deserialize_with = "text::<EXTRA, _>")]
        pub extra: Text,
    }
}

/// A line of the input. One of the three is not null.
#[derive(Deserialize)]
pub struct Event {
    pub person: Option<Person>,
    pub auction: Option<Auction>,
    pub bid: Option<Bid>,
}

fn text<'de, const COLUMN: Columns, D: Deserializer<'de>>(json: D) -> Result<Text, D::Error> {
    if USED_COLUMNS.load(Relaxed) & COLUMN == 0 {
        return IgnoredAny::deserialize(json).map(|_| Text::default());
    }
    json.deserialize_str(TextVisitor)
}

fn timestamp<'de, D: Deserializer<'de>>(json: D) -> Result<i64, D::Error> {
    crate::time::parse(<&str>::deserialize(json)?).ok_or_else(|| Error::custom("invalid timestamp"))
}

struct TextVisitor;

impl Visitor<'_> for TextVisitor {
    type Value = Text;

    fn expecting(&self, out: &mut std::fmt::Formatter) -> std::fmt::Result {
        out.write_str("a string")
    }

    fn visit_str<E>(self, text: &str) -> Result<Text, E> {
        Ok(text.into())
    }
}
