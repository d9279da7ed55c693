//! The scripts with windows. DBSP updates a window's result in each transaction, and the waterline discards the state of closed windows.

use crate::events::{EXTRA, NAME, NO_STRINGS};
use crate::output::Output;
use crate::tables::{Tables, waterline};
use crate::time::{SECOND, floor, timestamp_text};
use dbsp::operator::Max;
use dbsp::utils::{Tup2, Tup3};
use serde_json::json;
use std::cell::Cell;
use std::rc::Rc;
use std::time::UNIX_EPOCH;

const LENGTH: i64 = 10 * SECOND;
const SLIDE: i64 = 2 * SECOND;
const SESSION_GAP: i64 = 10 * SECOND;

fn is_open(start: &i64, waterline: &i64) -> bool {
    start + LENGTH > *waterline
}

/// For keys that begin with the start of their window.
fn has_open_window(key: &Tup2<i64, i64>, waterline: &i64) -> bool {
    is_open(&key.0, waterline)
}

pub fn q5(tables: &mut Tables, output: &Output) {
    let bids = tables.bids(NO_STRINGS);
    let line = waterline(&bids, |bid| bid.date_time);
    // Equal rows are consolidated, so the first map counts a batch's bids per slide before they are assigned to five windows.
    let counts = bids
        .map(|bid| Tup2(floor(bid.date_time, SLIDE), bid.auction))
        .flat_map_index(|&Tup2(slide, auction)| (0..LENGTH / SLIDE).map(move |back| (Tup2(slide - back * SLIDE, auction), ())))
        .aggregate_linear_postprocess_retain_keys(&line, has_open_window, |()| 1_i64, |count| count);
    let by_window = counts.map_index(|(&Tup2(start, _), &count)| (start, count));
    let most = by_window.aggregate(Max);
    let by_count = counts.map_index(|(&Tup2(start, auction), &count)| (Tup2(start, count), auction));
    let most_by_count = most.map_index(|(&start, &count)| (Tup2(start, count), ()));
    counts.accumulate_integrate_trace_retain_keys(&line, has_open_window);
    by_window.accumulate_integrate_trace_retain_keys(&line, is_open);
    most.accumulate_integrate_trace_retain_keys(&line, is_open);
    by_count.accumulate_integrate_trace_retain_keys(&line, has_open_window);
    most_by_count.accumulate_integrate_trace_retain_keys(&line, has_open_window);
    let result = by_count.join(&most_by_count, |&Tup2(_, count), &auction, ()| Tup2(auction, count));
    output.write(&result, |Tup2(auction, count), ()| json!({"auction": auction, "num": count}));
}

pub fn q7(tables: &mut Tables, output: &Output) {
    let bids = tables.bids(EXTRA);
    let line = waterline(&bids, |bid| bid.date_time);
    let highest = (bids.map_index(|bid| (floor(bid.date_time, LENGTH), bid.price)))
        .chain_aggregate(|&price, _| price, |highest, &price, _| highest.max(price));
    let windows_by_price = highest.map_index(|(&start, &price)| (price, start));
    let bids_by_price = bids.map_index(|bid| (bid.price, bid.clone()));
    highest.accumulate_integrate_trace_retain_keys(&line, is_open);
    windows_by_price.accumulate_integrate_trace_retain_values(&line, |start, line| start + LENGTH >= *line);
    bids_by_price.accumulate_integrate_trace_retain_values(&line, |bid, line| bid.date_time >= floor(*line, LENGTH));
    let result = bids_by_price
        .join_flatmap(&windows_by_price, |_, bid, &start| (start..=start + LENGTH).contains(&bid.date_time).then(|| bid.clone()));
    output.write(
        &result,
        |b, ()| json!({"auction": b.auction, "bidder": b.bidder, "price": b.price, "ts": timestamp_text(b.date_time), "extra": b.extra}),
    );
}

pub fn q8(tables: &mut Tables, output: &Output) {
    let (persons, auctions) = (tables.persons(NAME), tables.auctions(NO_STRINGS));
    let (person_line, auction_line) = (waterline(&persons, |p| p.date_time), waterline(&auctions, |a| a.date_time));
    let joined = persons.map_index(|person| (Tup2(floor(person.date_time, LENGTH), person.id), person.name.clone()));
    let sold = auctions.map_index(|auction| (Tup2(floor(auction.date_time, LENGTH), auction.seller), ()));
    joined.accumulate_integrate_trace_retain_keys(&person_line, has_open_window);
    sold.accumulate_integrate_trace_retain_keys(&auction_line, has_open_window);
    let (joined, sold) = (joined.distinct(), sold.distinct());
    joined.accumulate_integrate_trace_retain_keys(&auction_line, has_open_window);
    sold.accumulate_integrate_trace_retain_keys(&person_line, has_open_window);
    let result = joined.join_index(&sold, |&key, name, ()| Some((key, name.clone())));
    output.write(&result, |Tup2(start, id), name| json!({"id": id, "name": name, "since": timestamp_text(start)}));
}

/// Start, end and number of bids.
type Session = Tup3<i64, i64, i64>;

fn add_to_sessions(mut sessions: Vec<Session>, &time: &i64, bids: i64) -> Vec<Session> {
    let mut merged = Tup3(time, time + SESSION_GAP, bids);
    sessions.retain(|&Tup3(start, end, count)| {
        let is_apart = end < merged.0 || start > merged.1;
        if !is_apart {
            merged = Tup3(start.min(merged.0), end.max(merged.1), count + merged.2);
        }
        is_apart
    });
    sessions.push(merged);
    sessions
}

/// DBSP has no session operator. The sessions of a bidder are one value of a chain aggregate, and are never discarded.
pub fn q11(tables: &mut Tables, output: &Output) {
    let result = (tables.bids(NO_STRINGS).map_index(|bid| (bid.bidder, bid.date_time)))
        .chain_aggregate(|time, bids| add_to_sessions(Vec::new(), time, bids), add_to_sessions)
        .flat_map_index(|(&bidder, sessions)| sessions.clone().into_iter().map(move |session| (bidder, session)));
    output.write(&result, |bidder, Tup3(start, end, count)| {
        let (began, ended) = (timestamp_text(start), timestamp_text(end));
        json!({"bidder": bidder, "bid_count": count, "began": began, "ended": ended})
    });
}

/// The clock is read once for each batch.
pub fn q12(tables: &mut Tables, output: &Output) {
    let bids = tables.bids(NO_STRINGS);
    let clock = Rc::new(Cell::new(0));
    let now = clock.clone();
    let bids = bids.inspect(move |_| clock.set(UNIX_EPOCH.elapsed().expect("it is after 1970").as_millis() as i64));
    let result =
        bids.map_index(move |bid| (Tup2(floor(now.get(), LENGTH), bid.bidder), ())).aggregate_linear_postprocess(|()| 1_i64, |n| n);
    output.write(&result, |Tup2(start, bidder), count| {
        json!({"bidder": bidder, "bid_count": count, "began": timestamp_text(start), "ended": timestamp_text(start + LENGTH)})
    });
}
