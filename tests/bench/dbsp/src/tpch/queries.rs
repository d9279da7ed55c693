//! An aggregation, a top ten, a semi-join, a join of six tables, and a join with an aggregate. Decimals are scaled integers.

use crate::changelogs::{Cents, Changelogs, Date, table};
use crate::output::Output;
use crate::text::Text;
use dbsp::utils::{Tup2, Tup3, Tup4, Tup6};
use serde_json::json;

type Query = fn(&mut Changelogs, &Output);
pub const ALL: [(&str, Query); 5] = [("1", q1), ("3", q3), ("4", q4), ("5", q5), ("18", q18)];

fn decimal(number: i64, scale: i32) -> f64 {
    number as f64 / 10_f64.powi(scale)
}

fn date_text(date: i64) -> String {
    format!("{}-{:02}-{:02}", date / 10_000, date / 100 % 100, date % 100)
}

fn q1(tables: &mut Changelogs, output: &Output) {
    let items = table!(tables.lineitem(l_returnflag: char, l_linestatus: char, l_quantity: Cents, l_extendedprice: Cents,
                                       l_discount: Cents, l_tax: Cents, l_shipdate: Date) if l_shipdate.0 <= 19980902
        => (Tup2(l_returnflag as u8, l_linestatus as u8), Tup4(l_quantity.0, l_extendedprice.0, l_discount.0, l_tax.0)));
    let terms = |&Tup4(quantity, price, discount, tax): &Tup4<i64, i64, i64, i64>| {
        Tup6(quantity, price, price * (100 - discount), price * (100 - discount) * (100 + tax), discount, 1_i64)
    };
    output.write(&items.aggregate_linear_postprocess(terms, |sums| sums), |key, Tup6(quantity, price, net, charge, discount, count)| {
        let sums = [(quantity, 2), (price, 2), (net, 4), (charge, 6)].map(|(sum, scale)| decimal(sum, scale));
        let means = [quantity, price, discount].map(|sum| decimal(sum, 2) / count as f64);
        json!([key.0 as char, key.1 as char, sums[0], sums[1], sums[2], sums[3], means[0], means[1], means[2], count])
    });
}

fn q3(tables: &mut Changelogs, output: &Output) {
    let customers = table!(tables.customer(c_custkey: i64, c_mktsegment: Text) if &*c_mktsegment == "BUILDING" => (c_custkey, ()));
    let orders = table!(tables.orders(o_custkey: i64, o_orderkey: i64, o_orderdate: Date, o_shippriority: i64) if o_orderdate.0 < 19950315
        => (o_custkey, Tup3(o_orderdate.0, o_orderkey, o_shippriority)));
    let items = table!(tables.lineitem(l_orderkey: i64, l_extendedprice: Cents, l_discount: Cents, l_shipdate: Date)
        if l_shipdate.0 > 19950315 => (l_orderkey, l_extendedprice.0 * (100 - l_discount.0)));
    let result = (orders.join_index(&customers, |_, &order, _| Some((order.1, order))))
        .join_index(&items, |_, &order, &revenue| Some((order, revenue)))
        .aggregate_linear_postprocess(|&revenue| revenue, |sum| sum)
        .map_index(|(&order, &revenue)| ((), Tup2(-revenue, order)))
        .topk_asc(10);
    output.write(&result, |(), Tup2(negated, Tup3(date, key, priority))| json!([key, decimal(-negated, 4), date_text(date), priority]));
}

fn q4(tables: &mut Changelogs, output: &Output) {
    let orders = table!(tables.orders(o_orderkey: i64, o_orderdate: Date, o_orderpriority: Text)
        if (19930701..19931001).contains(&o_orderdate.0) => (o_orderkey, o_orderpriority));
    let late = table!(tables.lineitem(l_orderkey: i64, l_commitdate: Date, l_receiptdate: Date) if l_commitdate.0 < l_receiptdate.0
        => (l_orderkey, ()));
    let result = (orders.join_index(&late.distinct(), |_, priority, _| Some((priority.clone(), 1_i64))))
        .aggregate_linear_postprocess(|&one| one, |count| count);
    output.write(&result, |priority, count| json!([priority, count]));
}

fn q5(tables: &mut Changelogs, output: &Output) {
    let regions = table!(tables.region(r_regionkey: i64, r_name: Text) if &*r_name == "ASIA" => (r_regionkey, ()));
    let nations = table!(tables.nation(n_regionkey: i64, n_nationkey: i64, n_name: Text) if true
        => (n_regionkey, Tup2(n_nationkey, n_name)));
    let customers = table!(tables.customer(c_nationkey: i64, c_custkey: i64) if true => (c_nationkey, c_custkey));
    let suppliers = table!(tables.supplier(s_suppkey: i64, s_nationkey: i64) if true => (Tup2(s_suppkey, s_nationkey), ()));
    let orders = table!(tables.orders(o_custkey: i64, o_orderkey: i64, o_orderdate: Date)
        if (19940101..19950101).contains(&o_orderdate.0) => (o_custkey, o_orderkey));
    let items = table!(tables.lineitem(l_orderkey: i64, l_suppkey: i64, l_extendedprice: Cents, l_discount: Cents) if true
        => (l_orderkey, Tup2(l_suppkey, l_extendedprice.0 * (100 - l_discount.0))));
    let result = (nations.join_index(&regions, |_, nation, _| Some((nation.0, nation.clone()))))
        .join_index(&customers, |_, nation, &customer| Some((customer, nation.clone())))
        .join_index(&orders, |_, nation, &order| Some((order, nation.clone())))
        .join_index(&items, |_, nation, item| Some((Tup2(item.0, nation.0), Tup2(item.1, nation.1.clone()))))
        .join_index(&suppliers, |_, Tup2(revenue, name), _| Some((name.clone(), *revenue)))
        .aggregate_linear_postprocess(|&revenue| revenue, |sum| sum);
    output.write(&result, |name, revenue| json!([name, decimal(revenue, 4)]));
}

/// Joins the line items again, as the query does, although the subquery has their sum.
fn q18(tables: &mut Changelogs, output: &Output) {
    let customers = table!(tables.customer(c_custkey: i64, c_name: Text) if true => (c_custkey, c_name));
    let orders = table!(tables.orders(o_orderkey: i64, o_custkey: i64, o_orderdate: Date, o_totalprice: Cents) if true
        => (o_orderkey, Tup4(-o_totalprice.0, o_orderdate.0, o_orderkey, o_custkey)));
    let items = table!(tables.lineitem(l_orderkey: i64, l_quantity: Cents) if true => (l_orderkey, l_quantity.0));
    let result = (items.aggregate_linear_postprocess(|&quantity| quantity, |sum| sum))
        .filter(|(_, &sum)| sum > 30_000)
        .join_index(&orders, |_, _, &order| Some((order.3, order)))
        .join_index(&customers, |_, &order, name| Some((order.2, Tup2(order, name.clone()))))
        .join_index(&items, |_, order, &quantity| Some((order.clone(), quantity)))
        .aggregate_linear_postprocess(|&quantity| quantity, |sum| sum)
        .map_index(|(order, &sum)| ((), Tup2(order.clone(), sum)))
        .topk_asc(100);
    output.write(&result, |(), Tup2(Tup2(Tup4(negated, date, order, customer), name), sum)| {
        json!([name, customer, order, date_text(date), decimal(-negated, 2), decimal(sum, 2)])
    });
}
