//! Maintains a query of TPC-H on DBSP, with one worker and state in memory, for tpc_views.py.

mod changelogs;
#[path = "../output.rs"]
mod output;
mod queries;
#[path = "../text.rs"]
mod text;

use changelogs::Changelogs;
use output::Output;

#[global_allocator]
static ALLOCATOR: dbsp::mimalloc::MiMalloc = dbsp::mimalloc::MiMalloc;

fn main() {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [number, folder, batch_events, output] = arguments.try_into().expect("usage: tpch-dbsp QUERY FOLDER BATCH-EVENTS OUTPUT");
    let (_, query) = queries::ALL.into_iter().find(|(name, _)| *name == number).expect("the query has a circuit");
    let batch_events = batch_events.parse().expect("the size of a batch is a number");

    let (mut circuit, mut readers) = dbsp::Runtime::init_circuit(1, move |circuit| {
        let mut tables = Changelogs { circuit, folder, readers: Vec::new() };
        query(&mut tables, &Output::new(Some(&output)));
        Ok(tables.readers)
    })
    .expect("the circuit can be built");

    while readers.iter_mut().map(|read| read(batch_events)).sum::<usize>() > 0 {
        circuit.transaction().expect("the transaction succeeds");
    }
    std::process::exit(0); // without the cost of freeing the state
}
