// Calls a C++ function on the task's thread, a batch at a time. If an argument is NULL and its parameter is not a std::optional, the function
// is not called for that row. Not thread-safe. The function's exceptions become Failures that name it.
#pragma once

#include <weir/rows/native_function.hpp>
#include <weir/rows/user_call.hpp>
#include <weir/rows/value_filler.hpp>

namespace weir::rows {

/// Throws PermanentFailure if the arguments do not fit the parameters.
UserSignature native_signature(const UserFunction& function, const Expressions& arguments);

class NativeCall {
 public:
  explicit NativeCall(std::shared_ptr<const UserCall> call);

  Vector evaluate(const Vectors& arguments, std::size_t size);

  struct Applied {
    Vector results;
    std::vector<std::string> saved;
  };
  /// `arguments` has a row for each Add and Retract.
  Applied apply(std::vector<AccumulatorStep> steps, const Vectors& arguments, std::span<const std::string> loaded);

 private:
  /// Fills in the rows that have all required arguments. Returns each row's index among them or kNoRow, or nothing if that is all rows.
  RowNumbers pass(const Vectors& arguments, std::size_t size);
  Vector results();
  [[noreturn]] void fail() const;

  std::shared_ptr<const UserCall> call_;
  const NativeFunction& function_;
  std::vector<ValueFiller> parameters_;
  std::unique_ptr<NativeInstance> instance_;
  std::vector<const void*> results_;
};

}  // namespace weir::rows
