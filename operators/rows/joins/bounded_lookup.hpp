// A broadcast hash join with a bounded lookup table. Each row of the stream (input 0) is joined with the table (input 1), which is read
// completely first. Every task receives the whole table on a channel of the kind Table, and the stream's rows stay in their tasks. The
// table must have a source of its own.
//
// No row of the stream is accepted before the table has ended, unless a checkpoint is waiting for it. State: the table, which each
// checkpoint contains once and in full. A resume or an upgrade reloads it where possible (coordination/lookup_tables.hpp).
//
//   rows := (layout_of() the key's and the row's columns, hash, key, row)*     progress := whether the table has ended
#pragma once

#include <weir/dataflow/operator.hpp>
#include <weir/rows/join_spec.hpp>

namespace weir::rows {

struct BoundedLookupSpec {
  JoinSpec join;                          // Inner or Left; its keys have no partitioning columns
  ColumnList stream_partitioned_by = {};  // empty unless the stream is hash-partitioned
};

OperatorFactory bounded_lookup(BoundedLookupSpec spec);

}  // namespace weir::rows
