// How a scalar function is declared: a rule that types a call during planning, and a factory for the Kernel that computes it.
//
//   {.name = "REPEAT",
//    .bind = [](Call& call) { return call.takes({TypeId::VarChar, TypeId::Int}).returns(TypeId::VarChar); },
//    .kernel = [](const Expression&) { return each_row<Text, Text, std::int32_t>(&repeat); }}
//
// Built-in functions are stored in constant tables, so expressions can point to them.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include <weir/rows/expression.hpp>
#include <weir/rows/kernel.hpp>

namespace weir::rows {

class UserCall;

/// A call that is being bound. Any check that fails throws CallError.
class Call {
 public:
  Call(const Function& function, Expressions arguments, const Session& session, std::optional<DataType> returning = {});

  const Function& function() const { return *function_; }
  const Session& session() const { return *session_; }
  /// The type that follows AS or RETURNING.
  const std::optional<DataType>& returning() const { return returning_; }
  /// May be modified, for example to add a default.
  Expressions& arguments() { return arguments_; }
  std::size_t size() const { return arguments_.size(); }
  const Expression& operator[](std::size_t index) const { return arguments_[index]; }
  const DataType& type(std::size_t index) const { return arguments_[index].type(); }

  Call& count(std::size_t least, std::size_t most);
  /// Requires one argument per type, of which the last `optional` may be missing, and applies take() to each.
  Call& takes(std::initializer_list<TypeId> types, std::size_t optional = 0);
  /// Requires an argument to be of a type family, and casts it where Flink does. NULL belongs to every family.
  ///   VarChar: any text, as it is     Int, BigInt: any integer     Double: any number     Decimal: any exact number, with its digits
  ///   Timestamp, TimestampLtz: either, or a DATE, with its precision     others: only that kind, as it is
  Call& take(std::size_t index, TypeId type);
  /// Casts an argument as CAST does.
  Call& cast(std::size_t index, const DataType& type);
  /// Casts the arguments from `first` on to their merged_type(), and returns it.
  DataType unify(std::size_t first = 0);
  /// Returns the value of an argument that must be a string constant or a keyword.
  std::string_view word(std::size_t index) const;

  [[noreturn]] void refuse(const std::string& message) const;
  /// Throws an error such as "REPEAT takes `wanted` as its second argument, not DATE".
  [[noreturn]] void refuse(std::size_t index, std::string_view wanted) const;

  /// Returns the call, with a type that is nullable if any argument is.
  Expression returns(const DataType& type);
  Expression returns(TypeId type) { return returns(DataType::of(type)); }
  /// Returns the call, with exactly this type.
  Expression returns_exactly(DataType type);

 private:
  const Function* function_;
  Expressions arguments_;
  const Session* session_;
  std::optional<DataType> returning_;
};

struct Function {
  enum class Nulls : std::uint8_t {
    Propagate,  // the result is NULL if any argument is; the kernel skips such rows
    Seen,       // the kernel sees NULL arguments
  };
  enum class Cost : std::uint8_t {
    Guarded,  // may fail or is expensive: the kernel must not compute the rows for which Operands::skips() is true
    Cheap,    // a few instructions that cannot fail on any entry: the kernel may compute all rows
  };
  enum class Varies : std::uint8_t {
    Never,
    ByTime,  // depends on the task's clock or watermark; equal calls over a batch are computed once
    ByCall,  // differs on every call, like RAND
  };

  std::string_view name;  // in upper case
  /// Returns the result of Call::returns(), or any other expression that the call is rewritten to.
  Expression (*bind)(Call& call) = nullptr;
  /// Called for each task, and once during binding, so it may precompute from constant arguments and throw CallError for an invalid one.
  /// Null if `bind` always rewrites the call.
  KernelPtr (*kernel)(const Expression& call) = nullptr;
  Nulls nulls = Nulls::Propagate;
  Cost cost = Cost::Guarded;
  Varies varies = Varies::Never;
  const UserCall* user = nullptr;  // for a function in Java or Python: the owner of this object, which expressions keep alive
};

/// The functions on numbers, strings, times, JSON, arrays and maps. It is defined in functions/.
std::span<const Function> named_functions();

}  // namespace weir::rows
