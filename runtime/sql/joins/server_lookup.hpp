// The asynchronous lookup join: joins each row with the rows that an external system holds for its key at that moment. Each batch is one
// request, and a few requests are in flight at a time. Results keep the order of the input, and watermarks do not overtake them. The
// operator must be the first of its task, because it applies backpressure by refusing batches.
//
// State: the rows whose responses have not arrived. They are requested again after a restore.
#pragma once

#include <weir/rows/calc_operator.hpp>
#include <weir/rows/join_spec.hpp>
#include <weir/sql/lookup_retry.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::sql {

struct LookupLimits {
  std::size_t requests = 4;                                                // in flight, so that the server and the task work concurrently
  std::size_t rows_per_request = std::numeric_limits<std::size_t>::max();  // larger batches are split
};

struct ServerLookupSpec {
  rows::JoinSpec join = {};           // Inner or Left, without keys
  rows::Expressions key_values = {};  // over the stream's columns: one value for each column of the lookup key
  rows::LookupFactory server = {};
  rows::CalcSpec table;                         // filters and projects the rows of a response into those of the right side
  rows::ColumnList stream_partitioned_by = {};  // empty unless the stream is hash-partitioned
  LookupRetry retry = {};                       // a whole batch is retried while any of its rows has no match
  LookupLimits limits = {};
};

OperatorFactory server_lookup(ServerLookupSpec spec);

}  // namespace weir::sql
