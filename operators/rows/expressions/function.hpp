// How a scalar function is declared: a rule that types a call while a query is planned, and a maker of the Kernel that computes it.
//
//   {.name = "REPEAT",
//    .bind = [](Call& call) { return call.takes({TypeId::VarChar, TypeId::Int}).returns(TypeId::VarChar); },
//    .kernel = [](const Expression&) { return each_row<Text, Text, std::int32_t>(&repeat); }}
//
// Functions lie in constant tables, so expressions point to them.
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

/// A call that is being bound. Whatever does not fit throws CallError.
class Call {
 public:
  Call(const Function& function, Expressions arguments, const Session& session, std::optional<DataType> returning = {});

  const Function& function() const { return *function_; }
  const Session& session() const { return *session_; }
  /// The type that follows AS or RETURNING.
  const std::optional<DataType>& returning() const { return returning_; }
  /// May be changed: to fill in a default, say.
  Expressions& arguments() { return arguments_; }
  std::size_t size() const { return arguments_.size(); }
  const Expression& operator[](std::size_t index) const { return arguments_[index]; }
  const DataType& type(std::size_t index) const { return arguments_[index].type(); }

  Call& count(std::size_t least, std::size_t most);
  /// As many arguments as there are types, of which the last `optional` may be missing, each as take() has it.
  Call& takes(std::initializer_list<TypeId> types, std::size_t optional = 0);
  /// Has an argument be of a kind of type, by a cast where Flink makes one. NULL is of any kind.
  ///   VarChar: any text, as it is     Int, BigInt: any integer     Double: any number     Decimal: any exact number, with its digits
  ///   Timestamp, TimestampLtz: either, or a DATE, with its precision     others: only that kind, as it is
  Call& take(std::size_t index, TypeId type);
  /// Casts an argument as CAST does.
  Call& cast(std::size_t index, const DataType& type);
  /// Casts the arguments from `first` on to their merged_type(), and returns it.
  DataType unify(std::size_t first = 0);
  /// The characters of an argument that must be a constant text, or a keyword.
  std::string_view word(std::size_t index) const;

  [[noreturn]] void refuse(const std::string& message) const;
  /// "REPEAT takes `wanted` as its second argument, not DATE".
  [[noreturn]] void refuse(std::size_t index, std::string_view wanted) const;

  /// The call, of a type that is nullable if an argument is.
  Expression returns(const DataType& type);
  Expression returns(TypeId type) { return returns(DataType::of(type)); }
  /// The call, of just this type.
  Expression returns_exactly(DataType type);

 private:
  const Function* function_;
  Expressions arguments_;
  const Session* session_;
  std::optional<DataType> returning_;
};

struct Function {
  enum class Nulls : std::uint8_t {
    Propagate,  // NULL if an argument is: the kernel skips such rows
    Seen,       // the kernel sees NULL arguments
  };
  enum class Cost : std::uint8_t {
    Guarded,  // may fail or is dear: the kernel must not compute the rows that Operands::skips()
    Cheap,    // a few instructions that cannot fail, whatever the entries are: the kernel may compute all rows
  };
  enum class Varies : std::uint8_t {
    Never,
    ByTime,  // by the task's clock or watermark; equal calls over a batch are computed once
    ByCall,  // as RAND
  };

  std::string_view name;  // in capitals
  /// Returns one of Call::returns(), or any other expression that the call stands for.
  Expression (*bind)(Call& call) = nullptr;
  /// Called for each task, and once while binding: so it may prepare on constant arguments, and throw CallError for a bad one. Null
  /// where `bind` always returns something else.
  KernelPtr (*kernel)(const Expression& call) = nullptr;
  Nulls nulls = Nulls::Propagate;
  Cost cost = Cost::Guarded;
  Varies varies = Varies::Never;
};

/// The functions of numbers, texts, times, JSON, arrays and maps; functions/ defines it.
std::span<const Function> named_functions();

}  // namespace weir::rows
