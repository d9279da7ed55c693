//! Discards the changes of a query's result, or writes them to a file so that they can be compared with Weir's.
//!
//!     file := ("[" row as a JSON object "," weight "]" NEWLINE)*

use dbsp::typed_batch::IndexedZSetReader;
use dbsp::{RootCircuit, Stream};
use serde_json::{Value, json};
use std::fs::File;
use std::io::{BufWriter, Write};

#[derive(Clone)]
pub struct Output {
    file: Option<String>,
}

impl Output {
    pub fn new(file: Option<&str>) -> Self {
        Output { file: file.map(str::to_string) }
    }

    /// DBSP evaluates a stream whether or not it has a consumer. `columns` names and formats the values, and runs only for a file.
    pub fn write<B>(&self, result: &Stream<RootCircuit, B>, columns: impl Fn(B::Key, B::Val) -> Value + 'static)
    where
        B: IndexedZSetReader + Clone + 'static,
    {
        let Some(file) = &self.file else { return };
        let mut file = BufWriter::new(File::create(file).expect("the output can be created"));
        result.inspect(move |changes| {
            for (key, value, weight) in changes.iter() {
                writeln!(file, "{}", json!([columns(key, value), weight])).expect("the output can be written");
            }
            file.flush().expect("the output can be written");
        });
    }
}
