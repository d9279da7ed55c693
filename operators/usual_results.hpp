// Most pipelines count, sum or average by a text or an integer. Their results and accumulators have types that no user has defined, so
// the library holds compiled what depends on these alone: here batches of results and tables of rolling values, and in
// usual_windows.hpp the windows. Other keys and aggregates compile the same templates with the job.
#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <string>

#include <weir/dataflow/batch.hpp>
#include <weir/operators/aggregate.hpp>
#include <weir/operators/window.hpp>
#include <weir/record/value_type.hpp>
#include <weir/state/operator_state.hpp>

namespace weir {

template <class K>
concept UsualKey = std::same_as<K, std::string> || std::same_as<K, std::int64_t> || std::same_as<K, std::int32_t>;

// NOLINTBEGIN(bugprone-macro-parentheses): the arguments are types and keywords
#define WEIR_RESULTS(linkage, K, V)                                     \
  linkage template const RecordType& record_type<WindowResult<K, V>>(); \
  linkage template const RecordType& record_type<Keyed<K, V>>();        \
  linkage template const ValueType& value_type<WindowResult<K, V>>();   \
  linkage template const ValueType& value_type<Keyed<K, V>>();
#define WEIR_ROLLING_TABLE(linkage, K, Accumulator)                                                                         \
  linkage template std::unique_ptr<Table> make_state_table<K, std::optional<Accumulator>>(const std::string&, KeyOwnership, \
                                                                                          SlotMarks::Tracking);
#define WEIR_USUAL_RESULTS(linkage, K)         \
  WEIR_RESULTS(linkage, K, std::int64_t)       \
  WEIR_RESULTS(linkage, K, double)             \
  WEIR_ROLLING_TABLE(linkage, K, std::int64_t) \
  WEIR_ROLLING_TABLE(linkage, K, double)       \
  WEIR_ROLLING_TABLE(linkage, K, MeanAccumulator)
// NOLINTEND(bugprone-macro-parentheses)

WEIR_USUAL_RESULTS(extern, std::string)
WEIR_USUAL_RESULTS(extern, std::int64_t)
WEIR_USUAL_RESULTS(extern, std::int32_t)

}  // namespace weir
