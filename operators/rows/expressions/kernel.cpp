#include <weir/rows/kernel.hpp>

#include <string>

#include <weir/dataflow/operator.hpp>
#include <weir/dataflow/operator_clock.hpp>
#include <weir/rows/shown_row.hpp>

namespace weir::rows {
namespace {

class PlainKernel final : public Kernel {
 public:
  explicit PlainKernel(Vector (*function)(const Operands&)) : function_(function) {}
  Vector run(const Operands& in) override { return function_(in); }

 private:
  Vector (*function_)(const Operands&);
};

}  // namespace

VectorPtr Operands::expanded(std::size_t index) const {
  const Operand& operand = (*this)[index];
  return operand.is_constant() ? gather(operand.vector(), RowNumbers(size(), 0)) : *operand.shared;
}

void Operands::fail(std::size_t row, SqlState state, std::string_view message) const {
  std::vector<std::string> values;
  for (std::size_t i = 0; i < count(); ++i) {
    const Operand& operand = (*this)[i];
    if (!operand.is_constant()) values.push_back(shown_value(operand.vector(), row, call().argument(i).type()));
  }
  std::string text = std::string(message) + " in " + shown_text(to_text(call()));
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (i == 0) text += values.size() == 1 ? ", for the value " : ", for the values ";
    else text += i + 1 == values.size() ? " and " : ", ";
    text += values[i];
  }
  throw SqlFailure(state, text);
}

ProcessingTime Operands::now() const {
  WEIR_CHECK(parts_.task != nullptr, "an evaluator that was not opened has no clock:", call().name());
  return wall_time(*parts_.task);
}

EventTime Operands::watermark() const {
  WEIR_CHECK(parts_.task != nullptr, "an evaluator that was not opened has no watermark:", call().name());
  return parts_.task->watermark();
}

KernelPtr kernel_of(Vector (*run)(const Operands& in)) { return std::make_unique<PlainKernel>(run); }

}  // namespace weir::rows
