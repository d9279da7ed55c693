// A SQL function that is written in C++, without its types. <weir/bridge/sql_functions.hpp> makes it from a lambda or a struct. The engine
// fills the arguments of a batch through their ValueType, and reads the results through theirs.
#pragma once

#include <functional>

#include <weir/record/value_type.hpp>

namespace weir::rows {

/// The operations on the accumulators of an aggregate function, in any language; see hosted_accumulators.hpp.
enum class AccumulatorOperation : std::uint8_t { Create, Load, Add, Retract, Merge, Result, Save, Drop };

struct AccumulatorStep {
  std::uint32_t operation;
  std::uint32_t handle;
  std::uint32_t other;
};

/// Serves one call in one task.
class NativeInstance {
 public:
  struct Arguments {
    std::byte* first;
    std::size_t stride;
  };

  virtual ~NativeInstance() = default;
  /// Returns this many tuples of arguments to fill, and forgets the earlier results.
  virtual Arguments prepare(std::size_t count) = 0;
  /// For a scalar or table function: computes a result for each tuple.
  virtual void evaluate() {}
  /// For an aggregate function. Add and Retract each consume a tuple, and Load an element of `loaded`. Returns a value for each Save.
  virtual std::vector<std::string> apply(std::span<const AccumulatorStep> /*steps*/, std::span<const std::string> /*loaded*/) { return {}; }
  virtual void list_results(std::vector<const void*>& results) const = 0;
};

struct NativeFunction {
  enum class Kind : std::uint8_t { Scalar, Table, Aggregate };

  Kind kind = Kind::Scalar;
  const ValueType* arguments = nullptr;  // a tuple
  const ValueType* result = nullptr;     // of a table function: a list of records or tuples
  std::function<std::unique_ptr<NativeInstance>()> make;
  bool deterministic = true;
  bool retracts = false;
  bool merges = false;
  std::string accumulator = {};  // its schema
};

using NativeFunctions = std::map<std::string, std::shared_ptr<const NativeFunction>>;  // by name; shared with the plans

}  // namespace weir::rows
