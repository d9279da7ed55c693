//! Runs a hand-written circuit for one of the Nexmark SQL scripts on DBSP, the engine of Feldera, with one worker and state in memory.
//! The main thread parses a batch of events, and then waits while the worker processes the batch as one transaction.

mod events;
mod output;
mod queries;
mod tables;
mod text;
mod time;

use cpu_time::ThreadTime;
use dbsp::Runtime;
use output::Output;
use std::collections::HashMap;
use std::fs::File;
use std::io::BufReader;
use tables::Tables;

const USAGE: &str = "usage: nexmark-dbsp --query Q --input FILE [--side FILE] [--batch-events 40000] [--output FILE]
The input is JSON lines, and the side table of q13 is CSV. Without --output, the changes of the result are discarded.
Prints the CPU time that reading and parsing took, in seconds.";

#[global_allocator]
static ALLOCATOR: dbsp::mimalloc::MiMalloc = dbsp::mimalloc::MiMalloc;

fn main() {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let options: HashMap<&str, &str> = arguments.chunks_exact(2).map(|pair| (pair[0].trim_start_matches("--"), &*pair[1])).collect();
    let query = queries::ALL.iter().find(|(name, _)| options.get("query") == Some(name));
    let batch_events = options.get("batch-events").map_or(Some(40_000), |text| text.parse().ok().filter(|&events| events > 0));
    let (Some(&(_, query)), Some(input), Some(batch_events)) = (query, options.get("input"), batch_events) else {
        eprintln!("{USAGE}\nqueries: {}", queries::ALL.map(|(name, _)| name).join(" "));
        std::process::exit(2);
    };

    let output = Output::new(options.get("output").copied());
    let (mut circuit, mut inputs) = Runtime::init_circuit(1, move |circuit| {
        let mut tables = Tables::new(circuit);
        query(&mut tables, &output);
        Ok(tables.into_inputs())
    })
    .expect("the circuit can be built");

    let begin = ThreadTime::now();
    inputs.read_side(options.get("side").copied());
    let mut lines = BufReader::with_capacity(1 << 18, File::open(input).expect("the input can be opened"));
    while inputs.read_events(&mut lines, batch_events) > 0 {
        circuit.transaction().expect("the transaction succeeds");
    }
    println!("{}", begin.elapsed().as_secs_f64());
    std::process::exit(0); // without the cost of freeing the state
}
