// Runs a DirectPlan on the client's thread. It asks all tasks at once, and only copies values, so its memory is bounded without a process.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include <weir/node/query_types.hpp>
#include <weir/shell/view_reader.hpp>
#include <weir/sql/direct_plan.hpp>
#include <weir/sql/result_values.hpp>

namespace weir::shell {

/// A larger result takes the general path, which sends it in pages.
inline constexpr std::size_t kMostDirectBytes = 1 << 20;

struct DirectRead {
  FoundView found;
  const rows::Fields& fields;  // of the view
  sql::BoundScan bound;
  std::uint64_t checkpoint = 0;  // 0 for live rows
};

struct DirectRows {
  std::string page;  // see view_requests.hpp; in the order of the result
  api::QueryCut cut;
};

/// Calls `check`, which may throw, before each round trip but the first. Returns nullopt if the result is large. Throws ViewUnavailable.
std::optional<DirectRows> read_directly(ViewReader& reader, const DirectRead& read, const std::function<void()>& check);
/// Converts the page of a plan that computes nothing to the result's rows. Returns nullopt if they are large.
std::optional<std::string> direct_result(std::string_view page, const rows::Fields& fields, sql::ValueFormat format);

}  // namespace weir::shell
