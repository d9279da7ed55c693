// Joins each row with the rows that a server has for it at that moment. A batch is one question, and a few are under way at a time.
// Results keep the order of their rows, and no watermark overtakes them. The operator must begin a task, since it refuses batches.
//
// State: the rows whose answers have not come, which are asked for again after a restore.
#pragma once

#include <weir/rows/calc_operator.hpp>
#include <weir/rows/join_spec.hpp>
#include <weir/sql/lookup_retry.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::sql {

struct ServerLookupSpec {
  rows::JoinSpec join = {};          // Inner or Left, without keys
  rows::Expressions questions = {};  // over the stream: a value for each column of the server's key
  rows::LookupFactory server = {};
  rows::CalcSpec table;                   // makes the right side's rows of those of an answer
  rows::ColumnList stream_dealt_by = {};  // if the stream is dealt by columns
  LookupRetry retry = {};                 // a batch is asked for again while one of its rows finds nothing
};

OperatorFactory server_lookup(ServerLookupSpec spec);

}  // namespace weir::sql
