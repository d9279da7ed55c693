// Precompiled templates for the common case, which shortens the compilation of jobs. Most pipelines count, sum or average by a string or
// integer key. Their results and accumulators involve no user types, so the library instantiates them: result batches and rolling-aggregate
// tables here, and windows in usual_windows.hpp. For other keys and aggregates, the job instantiates the same templates itself.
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
