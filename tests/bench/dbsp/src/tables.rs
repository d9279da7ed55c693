//! The input tables of a circuit. A query declares those that it reads, and the events of the others are dropped after parsing.

use crate::events::{Auction, Bid, Columns, Event, Person, use_columns};
use crate::text::Text;
use crate::time::SECOND;
use dbsp::dynamic::DynData;
use dbsp::typed_batch::TypedBox;
use dbsp::utils::Tup2;
use dbsp::{DBData, OrdZSet, RootCircuit, Stream, ZSetHandle, ZWeight};
use std::io::BufRead;

pub type Table<Row> = Stream<RootCircuit, OrdZSet<Row>>;
pub type Waterline = Stream<RootCircuit, TypedBox<i64, DynData>>;

/// The watermark delay of the scripts.
const LATENESS: i64 = 4 * SECOND;

/// A lower bound on the times of the table's rows in the current and all later transactions. It is delayed by one transaction, because
/// DBSP may discard state before it has processed the current one.
pub fn waterline<Row: DBData>(table: &Table<Row>, time_of: impl Fn(&Row) -> i64 + 'static) -> Waterline {
    let latest = table.waterline(|| 0, move |row, ()| time_of(row) - LATENESS, |a, b| *a.max(b));
    latest.transaction_delay_with_initial_value(TypedBox::new(0))
}

/// The tables while the worker builds the circuit.
pub struct Tables<'a> {
    circuit: &'a RootCircuit,
    inputs: Inputs,
}

impl<'a> Tables<'a> {
    pub fn new(circuit: &'a RootCircuit) -> Self {
        Tables { circuit, inputs: Inputs::default() }
    }

    pub fn persons(&mut self, columns: Columns) -> Table<Person> {
        use_columns(columns);
        self.inputs.persons.connect(self.circuit)
    }

    pub fn auctions(&mut self, columns: Columns) -> Table<Auction> {
        use_columns(columns);
        self.inputs.auctions.connect(self.circuit)
    }

    pub fn bids(&mut self, columns: Columns) -> Table<Bid> {
        use_columns(columns);
        self.inputs.bids.connect(self.circuit)
    }

    /// The IDs and labels of q13.
    pub fn side(&mut self) -> Table<Tup2<i64, Text>> {
        self.inputs.side.connect(self.circuit)
    }

    pub fn into_inputs(self) -> Inputs {
        self.inputs
    }
}

/// The tables while the main thread feeds the circuit.
#[derive(Default)]
pub struct Inputs {
    persons: Input<Person>,
    auctions: Input<Auction>,
    bids: Input<Bid>,
    side: Input<Tup2<i64, Text>>,
    position: i64,
}

impl Inputs {
    pub fn read_side(&mut self, file: Option<&str>) {
        if self.side.handle.is_none() {
            return;
        }
        for line in std::fs::read_to_string(file.expect("--side is given")).expect("the side table can be read").lines() {
            let (id, label) = line.split_once(',').expect("a line has two fields");
            self.side.push(Some(Tup2(id.parse().expect("an ID is a number"), label.into())));
        }
        self.side.flush();
    }

    /// Adds up to `limit` events to the next transaction, and returns their number.
    pub fn read_events(&mut self, lines: &mut impl BufRead, limit: usize) -> usize {
        let (mut line, mut count) = (String::new(), 0);
        while count < limit && lines.read_line(&mut line).expect("the input can be read") > 0 {
            let event: Event = serde_json::from_str(&line).expect("a line is an event");
            self.persons.push(event.person);
            self.auctions.push(event.auction);
            self.bids.push(event.bid.map(|bid| Bid { position: self.position, ..bid }));
            self.position += 1;
            count += 1;
            line.clear();
        }
        self.persons.flush();
        self.auctions.flush();
        self.bids.flush();
        count
    }
}

#[derive(Default)]
struct Input<Row> {
    handle: Option<ZSetHandle<Row>>,
    rows: Vec<Tup2<Row, ZWeight>>,
}

impl<Row: DBData> Input<Row> {
    fn connect(&mut self, circuit: &RootCircuit) -> Table<Row> {
        let (table, handle) = circuit.add_input_zset();
        self.handle = Some(handle);
        table
    }

    fn push(&mut self, row: Option<Row>) {
        if let (Some(row), Some(_)) = (row, &self.handle) {
            self.rows.push(Tup2(row, 1));
        }
    }

    fn flush(&mut self) {
        if let Some(handle) = &self.handle {
            let capacity = self.rows.capacity();
            handle.append(&mut self.rows); // takes the allocation
            self.rows.reserve(capacity);
        }
    }
}
