// Joins each row of a stream, input 0, with the rows of a bounded table, input 1, which is read to its end first. Every task gets the
// whole table, on a channel of the kind Table, and the stream's rows stay in their tasks. The table must have a source of its own.
//
// Until the table's end no row of the stream is taken, unless a checkpoint waits for it. State: the table, which every checkpoint has
// once and as a whole. A resume or an upgrade reads it anew where that can be done (coordination/lookup_tables.hpp).
//
//   rows := (layout_of() the key's and the row's columns, hash, key, row)*     progress := whether the table has ended
#pragma once

#include <weir/dataflow/operator.hpp>
#include <weir/rows/join_spec.hpp>

namespace weir::rows {

struct BoundedLookupSpec {
  JoinSpec join;                    // Inner or Left; the keys are dealt by no columns
  ColumnList stream_dealt_by = {};  // if the stream is dealt by columns
};

OperatorFactory bounded_lookup(BoundedLookupSpec spec);

}  // namespace weir::rows
