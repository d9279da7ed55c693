// A kernel computes one call for all rows of a batch. It belongs to one Evaluator, so to one thread, and may keep what it has prepared
// or learnt: a compiled pattern, a ZoneClock, a buffer. each_row.hpp has the loops for functions of single values.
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
  std::size_t mask = 0;  // all bits, or of a constant none

  const Vector& vector() const { return **shared; }
  bool is_constant() const { return mask == 0; }
  /// The entry of vector() that a row has.
  std::size_t at(std::size_t row) const { return row & mask; }
  bool is_null(std::size_t row) const { return vector().is_null(at(row)); }
};

/// The same of a known storage, by row.
template <class T>
struct Entries {
  const T* data = nullptr;
  std::size_t mask = 0;

  const T& operator[](std::size_t row) const { return data[row & mask]; }
};

/// What a kernel is given; valid during run().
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
  /// Rows; at least one.
  std::size_t size() const { return parts_.size; }
  /// Arguments.
  std::size_t count() const { return parts_.operands.size(); }
  const Operand& operator[](std::size_t index) const { return parts_.operands[index]; }
  template <class T>
  Entries<T> entries(std::size_t index) const {
    return {(*this)[index].vector().template values<T>().data(), (*this)[index].mask};
  }
  /// An argument with an entry for each row, even if it is a constant.
  VectorPtr expanded(std::size_t index) const;

  /// Whether a row's result is not wanted: a CASE or the like keeps the row from this call, or NULL propagates. The entries of its
  /// operands may then be anything. Whatever the kernel gives for it, the evaluator makes NULL of it.
  bool skips(std::size_t row) const { return parts_.skipped != nullptr && parts_.skipped[row] != 0; }
  /// 1 for each such row, else 0; null if there is none.
  const std::uint8_t* skipped() const { return parts_.skipped; }

  /// Of the call's type, with a zero or empty entry for each row.
  Vector result() const { return Vector(call().type(), size()); }

  /// Fails the job: "division by zero in total / n, for the values 17 and 0".
  [[noreturn]] void fail(std::size_t row, std::string_view message) const;

  /// The task's clock, and the last watermark that reached the operator: only for functions that vary.
  ProcessingTime now() const;
  EventTime watermark() const;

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

/// The kernel of a function that keeps nothing.
KernelPtr kernel_of(Vector (*run)(const Operands& in));

/// For code that does not know its row: the loops of each_row.hpp pass the message to Operands::fail().
class ValueError : public PermanentFailure {
 public:
  using PermanentFailure::PermanentFailure;
};

}  // namespace weir::rows
