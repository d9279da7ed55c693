// A plan in words: a line for each relation, below the one that reads it. It says what the relation does, how its rows change, how they
// reach it, and each state with what it grows by and when it goes.
//
//   insert into report
//     <- count by sales.shop      changes   dealt by shop; state: a row per sales.shop, for ever
//       <- scan sales (shop)      appends
#pragma once

#include <string>

#include <weir/sql/graph_builder.hpp>

namespace weir::sql {

/// The builder has built the sinks. A relation with several readers is numbered, and shown once.
std::string explain(const Relations& sinks, const GraphBuilder& builder);

/// One line with the states that have no end though their input has none either; empty if there are none.
std::string endless_state(const Relations& sinks);

}  // namespace weir::sql
