//! Reads tables in Debezium's JSON. Unused columns are skipped, and rows are filtered before they enter the circuit.

use crate::text::Text;
use dbsp::utils::Tup2;
use dbsp::{DBData, OrdIndexedZSet, RootCircuit, Stream};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer};
use std::fs::File;
use std::io::{BufRead, BufReader};

/// The digits of a date as one number.
pub struct Date(pub i64);
/// A decimal in hundredths.
pub struct Cents(pub i64);

impl<'de> Deserialize<'de> for Date {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let digits = <&str>::deserialize(from)?.bytes().filter(u8::is_ascii_digit);
        Ok(Date(digits.fold(0, |number, digit| number * 10 + i64::from(digit - b'0'))))
    }
}

impl<'de> Deserialize<'de> for Cents {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        Ok(Cents((f64::deserialize(from)? * 100.0).round() as i64))
    }
}

impl<'de> Deserialize<'de> for Text {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        Ok(<&str>::deserialize(from)?.into())
    }
}

#[derive(Deserialize)]
struct Event<Row> {
    before: Option<Row>,
    after: Option<Row>,
}

pub struct Changelogs<'a> {
    pub circuit: &'a RootCircuit,
    pub folder: String,
    /// Each adds up to a number of events to the next transaction, and returns how many it has read.
    pub readers: Vec<Box<dyn FnMut(usize) -> usize + Send>>,
}

impl Changelogs<'_> {
    pub fn read<Row: DeserializeOwned, K: DBData, V: DBData>(
        &mut self,
        table: &str,
        select: impl Fn(Row) -> Option<(K, V)> + Send + 'static,
    ) -> Stream<RootCircuit, OrdIndexedZSet<K, V>> {
        let (stream, handle) = self.circuit.add_input_indexed_zset::<K, V>();
        let file = File::open(format!("{}/{table}.json", self.folder)).expect("the table can be opened");
        let mut lines = BufReader::with_capacity(1 << 18, file);
        self.readers.push(Box::new(move |limit| {
            let (mut line, mut count, mut changes) = (String::new(), 0, Vec::new());
            while count < limit && lines.read_line(&mut line).expect("the table can be read") > 0 {
                let event: Event<Row> = serde_json::from_str(&line).expect("a line is an event");
                for (row, weight) in [(event.before, -1), (event.after, 1)] {
                    changes.extend(row.and_then(&select).map(|(key, value)| Tup2(key, Tup2(value, weight))));
                }
                count += 1;
                line.clear();
            }
            handle.append(&mut changes);
            count
        }));
        stream
    }
}

/// Declares the columns that a query reads of a table, then its filter, and then the key and value of each row.
macro_rules! table {
    ($tables:ident.$name:ident($($column:ident: $type:ty),*) if $filter:expr => $pair:expr) => {{
        #[derive(serde::Deserialize)]
        struct Row { $($column: $type),* }
        $tables.read(stringify!($name), |Row { $($column),* }| $filter.then(|| $pair))
    }};
}
pub(crate) use table;
