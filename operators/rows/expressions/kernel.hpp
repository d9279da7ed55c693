// A kernel computes one call for all rows of a batch. It belongs to one Evaluator, and therefore to one thread, and may cache data such as
// a compiled pattern, a ZoneClock or a buffer. each_row.hpp has the loops for functions of single values.
//
//   Vector run(const Operands& in) override {
//     Vector out = in.result();
//     const auto texts = in.entries<Text>(0);
//     const auto sizes = out.edit<std::int32_t>();
//     for (std::size_t row = 0; row < in.size(); ++row)
//       if (!in.skips(row)) sizes[row] = count(texts[row]);
//     return out;
//   }
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string_view>

#include <weir/base/time.hpp>
#include <weir/rows/expression.hpp>

namespace weir {
class OperatorContext;
}

namespace weir::rows {

/// The values of an argument. A constant has one entry, which stands for all rows.
struct Operand {
  const VectorPtr* shared = nullptr;
  std::size_t mask = 0;  // all bits set, or 0 for a constant

  const Vector& vector() const { return **shared; }
  bool is_constant() const { return mask == 0; }
  /// Returns the index of a row's entry in vector().
  std::size_t at(std::size_t row) const { return row & mask; }
  bool is_null(std::size_t row) const { return vector().is_null(at(row)); }
};

/// The values of an operand with a known storage type, indexed by row.
template <class T>
struct Entries {
  const T* data = nullptr;
  std::size_t mask = 0;

  const T& operator[](std::size_t row) const { return data[row & mask]; }
};

/// The input of a kernel. Valid during run().
class Operands {
 public:
  struct Parts {
    const Expression* call = nullptr;
    std::span<const Operand> operands = {};
    std::size_t size = 0;
    const std::uint8_t* skipped = nullptr;
    const OperatorContext* task = nullptr;
  };
  explicit Operands(const Parts& parts) : parts_(parts) {}

  const Expression& call() const { return *parts_.call; }
  /// The number of rows, at least one.
  std::size_t size() const { return parts_.size; }
  /// The number of arguments.
  std::size_t count() const { return parts_.operands.size(); }
  const Operand& operator[](std::size_t index) const { return parts_.operands[index]; }
  template <class T>
  Entries<T> entries(std::size_t index) const {
    return {(*this)[index].vector().template values<T>().data(), (*this)[index].mask};
  }
  /// Returns an argument with one entry per row, even if it is a constant.
  VectorPtr expanded(std::size_t index) const;

  /// Returns true if a row's result is not needed, because a CASE or a similar form excludes the row, or because NULL propagates. The
  /// entries of its operands are then arbitrary, and the evaluator replaces the kernel's result by NULL.
  bool skips(std::size_t row) const { return parts_.skipped != nullptr && parts_.skipped[row] != 0; }
  /// 1 for each skipped row and otherwise 0; null if no row is skipped.
  const std::uint8_t* skipped() const { return parts_.skipped; }

  /// Returns a vector of the call's type, with a zero or empty entry for each row.
  Vector result() const { return Vector(call().type(), size()); }

  /// Fails the job: "division by zero in total / n, for the values 17 and 0".
  [[noreturn]] void fail(std::size_t row, SqlState state, std::string_view message) const;

  /// The task's clock, and the last watermark that reached the operator. Only for non-deterministic functions.
  ProcessingTime now() const;
  EventTime watermark() const;
  /// Null if the evaluator was not opened.
  const OperatorContext* task() const { return parts_.task; }

 private:
  Parts parts_;
};

class Kernel {
 public:
  virtual ~Kernel() = default;
  /// Returns an entry for each row.
  virtual Vector run(const Operands& in) = 0;
};
using KernelPtr = std::unique_ptr<Kernel>;

/// Returns the kernel of a stateless function.
KernelPtr kernel_of(Vector (*run)(const Operands& in));

/// An error from code that does not know its row. The loops of each_row.hpp pass the message to Operands::fail().
class ValueError : public SqlFailure {
 public:
  using SqlFailure::SqlFailure;
  explicit ValueError(const std::string& message) : SqlFailure(sqlstate::kInvalidParameterValue, message) {}
};

}  // namespace weir::rows
