//! A circuit for each script in examples/nexmark/sql, except q10, which measures a file connector.

mod aggregates;
mod joins;
mod rankings;
mod stateless;
mod windows;

use crate::output::Output;
use crate::tables::Tables;

type Query = fn(&mut Tables, &Output);

pub const ALL: [(&str, Query); 23] = [
    ("q0", stateless::q0),
    ("q1", stateless::q1),
    ("q2", stateless::q2),
    ("q3", joins::q3),
    ("q4", joins::q4),
    ("q5", windows::q5),
    ("q6", rankings::q6),
    ("q7", windows::q7),
    ("q8", windows::q8),
    ("q9", rankings::q9),
    ("q11", windows::q11),
    ("q12", windows::q12),
    ("q13", joins::q13),
    ("q14", stateless::q14),
    ("q15", aggregates::q15),
    ("q16", aggregates::q16),
    ("q17", aggregates::q17),
    ("q18", rankings::q18),
    ("q19", rankings::q19),
    ("q20", joins::q20),
    ("q21", stateless::q21),
    ("q22", stateless::q22),
    ("q23", joins::q23),
];
