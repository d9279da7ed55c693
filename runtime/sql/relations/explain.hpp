// Formats a plan for EXPLAIN, with one line per relation below the relation that reads it. A line shows what the relation does, its
// changelog mode, how its input is partitioned, and for each state what it holds and when that expires.
//
//   insert into report
//     <- aggregate COUNT(*) by sales.shop   updating; hash-partitioned by shop; state: a row per sales.shop, kept forever
//       <- scan sales (shop)                append-only
#pragma once

#include <map>
#include <string>

#include <weir/sql/graph_builder.hpp>

namespace weir::sql {

using EstimatedRows = std::map<const Relation*, double>;

/// `builder` must have built the sinks. A relation with several readers is numbered, and shown only once.
std::string explain(const Relations& sinks, const GraphBuilder& builder, const EstimatedRows& estimates);

/// Returns one line that lists the states which never expire although their input is unbounded, or an empty string if there are none.
std::string endless_state(const Relations& sinks);

}  // namespace weir::sql
