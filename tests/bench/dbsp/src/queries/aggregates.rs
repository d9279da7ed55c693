//! Statistics per day. Days and minutes stay integers in the circuit. No run reaches a second day, so a waterline would discard nothing.

use crate::events::{Bid, CHANNEL, NO_STRINGS};
use crate::output::Output;
use crate::tables::{Table, Tables};
use crate::time::{DAY, MINUTE, day_text, floor, minute_text};
use dbsp::utils::{Tup2, Tup3, Tup4};
use dbsp::{DBData, OrdIndexedZSet, RootCircuit, Stream};
use serde_json::{Value, json};

/// In all price ranges, and in the low, the middle and the high one.
type Counts = Tup4<i64, i64, i64, i64>;
/// Of bids, distinct bidders and distinct auctions.
type Statistics = Tup3<Counts, Counts, Counts>;

const BIDS: i64 = 0;
const BIDDERS: i64 = 1;
const AUCTIONS: i64 = 2;

/// A set with one of the three ranges, as a bit.
fn price_range(price: i64) -> i64 {
    match price {
        ..10_000 => 1,
        10_000..1_000_000 => 2,
        _ => 4,
    }
}

fn counts_of(ranges: i64) -> Counts {
    Tup4(1, ranges & 1, (ranges >> 1) & 1, ranges >> 2)
}

fn add_columns(row: &mut Value, name: &str, Tup4(all, low, middle, high): Counts) {
    for (prefix, count) in [("", all), ("low_", low), ("middle_", middle), ("high_", high)] {
        row[format!("{prefix}{name}")] = json!(count);
    }
}

fn with_statistics(mut row: Value, Tup3(bids, bidders, auctions): Statistics) -> Value {
    add_columns(&mut row, "bids", bids);
    add_columns(&mut row, "bidders", bidders);
    add_columns(&mut row, "auctions", auctions);
    row
}

/// The eight distinct counts share one index, which holds the set of price ranges for each bidder and each auction of a group.
fn statistics<Group: DBData>(
    bids: &Table<Bid>,
    group_of: impl Fn(&Bid) -> Group + Copy + 'static,
) -> Stream<RootCircuit, OrdIndexedZSet<Group, Statistics>> {
    let distinct = bids
        .flat_map_index(move |bid| {
            [(BIDDERS, bid.bidder), (AUCTIONS, bid.auction)].map(|(kind, id)| (Tup3(id, kind, group_of(bid)), price_range(bid.price)))
        })
        .chain_aggregate(|&range, _| range, |ranges, range, _| ranges | range)
        .map_index(|(Tup3(_, kind, group), &ranges)| (group.clone(), Tup2(*kind, ranges)));
    let all = bids.map_index(move |bid| (group_of(bid), Tup2(BIDS, price_range(bid.price))));
    let counts = |&Tup2(kind, ranges): &Tup2<i64, i64>| {
        let of = |wanted| if kind == wanted { counts_of(ranges) } else { Counts::default() };
        Tup3(of(BIDS), of(BIDDERS), of(AUCTIONS))
    };
    all.plus(&distinct).aggregate_linear_postprocess(counts, |sums| sums)
}

pub fn q15(tables: &mut Tables, output: &Output) {
    let result = statistics(&tables.bids(NO_STRINGS), |bid| floor(bid.date_time, DAY));
    output.write(&result, |day, statistics| with_statistics(json!({"day": day_text(day)}), statistics));
}

pub fn q16(tables: &mut Tables, output: &Output) {
    let bids = tables.bids(CHANNEL);
    let group_of = |bid: &Bid| Tup2(floor(bid.date_time, DAY), bid.channel.clone());
    let last_minutes = (bids.map_index(move |bid| (group_of(bid), floor(bid.date_time, MINUTE))))
        .chain_aggregate(|&minute, _| minute, |last, &minute, _| last.max(minute));
    let result = statistics(&bids, group_of)
        .join_index(&last_minutes, |group, &statistics, &minute| Some((group.clone(), Tup2(minute, statistics))));
    output.write(&result, |Tup2(day, channel), Tup2(minute, statistics)| {
        with_statistics(json!({"channel": channel, "day": day_text(day), "last_minute": minute_text(minute)}), statistics)
    });
}

/// The counts, and the lowest, highest and total price.
type Prices = Tup4<Counts, i64, i64, i64>;

fn add_price(Tup4(counts, lowest, highest, total): Prices, &price: &i64, bids: i64) -> Prices {
    let Tup4(_, low, middle, high) = counts_of(price_range(price));
    let counts = Tup4(counts.0 + bids, counts.1 + low * bids, counts.2 + middle * bids, counts.3 + high * bids);
    Tup4(counts, lowest.min(price), highest.max(price), total + price * bids)
}

pub fn q17(tables: &mut Tables, output: &Output) {
    let result = (tables.bids(NO_STRINGS).map_index(|bid| (Tup2(bid.auction, floor(bid.date_time, DAY)), bid.price)))
        .chain_aggregate(|price, bids| add_price(Tup4(Counts::default(), i64::MAX, i64::MIN, 0), price, bids), add_price);
    output.write(&result, |Tup2(auction, day), Tup4(counts, lowest, highest, total)| {
        let average = total / counts.0;
        let mut row =
            json!({"auction": auction, "day": day_text(day), "lowest": lowest, "highest": highest, "average": average, "total": total});
        add_columns(&mut row, "bids", counts);
        row
    });
}
