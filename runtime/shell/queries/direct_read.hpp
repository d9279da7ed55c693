// Runs a DirectPlan on the client's thread. It asks all tasks at once, and only copies values, so its memory is bounded without a process.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include <weir/node/query_types.hpp>
#include <weir/shell/view_reader.hpp>
#include <weir/sql/result_values.hpp>

namespace weir::shell {

struct DirectRead {
  FoundView found;
  const rows::Fields& fields;  // of the view
  rows::ViewScan scan;
  std::uint64_t checkpoint = 0;  // 0 for live rows
  sql::ValueFormat format = sql::ValueFormat::Text;
};

struct DirectRows {
  std::string rows;
  api::QueryCut cut;
};

/// Calls `check`, which may throw, before each round trip but the first. Returns nullopt if the result is large. Throws ViewUnavailable.
std::optional<DirectRows> read_directly(ViewReader& reader, const DirectRead& read, const std::function<void()>& check);

}  // namespace weir::shell
