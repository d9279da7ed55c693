// Creates a kernel from a function of single values. The template arguments are the entry types of the result and of the operands:
//
//   each_row<Text, Text, std::int32_t>(&repeat)        Text repeat(const Text& text, const std::int32_t& times);
//
// The function returns an entry, or an optional one where the result may be NULL, and may throw ValueError. It is not called for rows that
// are skipped. All function pointers of one signature share one loop, which suits rarely used functions; a lambda gets a loop of its own,
// into which it is inlined, and may be mutable.
#pragma once

#include <memory>
#include <optional>
#include <type_traits>
#include <utility>

#include <weir/rows/kernel.hpp>

namespace weir::rows {

template <class F, class Out, class... In>
class EachRow final : public Kernel {
 public:
  explicit EachRow(F function) : function_(std::move(function)) {}
  Vector run(const Operands& in) override { return run_over(in, std::index_sequence_for<In...>()); }

 private:
  template <std::size_t... Index>
  Vector run_over(const Operands& in, std::index_sequence<Index...>) {
    return loop(in, in.entries<In>(Index)...);
  }

  Vector loop(const Operands& in, Entries<In>... entries) {
    Vector result = in.result();
    Out* const out = result.edit<Out>().data();
    const std::uint8_t* const skipped = in.skipped();
    const std::size_t size = in.size();
    std::size_t row = 0;
    try {
      for (; row < size; ++row) {
        if (skipped != nullptr && skipped[row] != 0) continue;
        if constexpr (std::is_same_v<std::invoke_result_t<F&, const In&...>, std::optional<Out>>) {
          if (auto value = function_(entries[row]...)) out[row] = std::move(*value);
          else result.set_null(row);
        } else {
          out[row] = function_(entries[row]...);
        }
      }
    } catch (const ValueError& error) {
      in.fail(row, error.state(), error.what());
    }
    return result;
  }

  F function_;
};

template <class Out, class... In, class F>
KernelPtr each_row(F function) {
  return std::make_unique<EachRow<F, Out, In...>>(std::move(function));
}

}  // namespace weir::rows
