//   question := size, the arguments' columns
//   answer   := size, [of a flat map: the input's row for each, 4 bytes], the added columns
#include <weir/rows/python_function.hpp>

#include <algorithm>
#include <utility>

#include <weir/rows/gathering_operator.hpp>

namespace weir::rows {
namespace {

class PythonFunction final : public GatheringOperator {
 public:
  PythonFunction(Applying applying, const PythonCode& code, std::string kind)
      : applying_(std::move(applying)),
        kind_(std::move(kind)),
        arguments_(applying_.argument_fields()),
        added_(applying_.added_fields()),
        channel_(code, kind_, {arguments_, added_}) {}

  bool opens_ahead() const override { return true; }

  void before_snapshot(CheckpointId checkpoint) override {
    GatheringOperator::before_snapshot(checkpoint);
    channel_.notify("checkpoint", context());
  }
  Progress finish() override {
    const Progress progress = GatheringOperator::finish();
    channel_.notify("finish", context());
    return progress;
  }

 private:
  RowBatchPtr results_of(const RowBatch& in) override {
    MessageWriter question;
    write_columns(question.add_number(static_cast<std::int64_t>(in.size())), in.columns_at(applying_.arguments), arguments_);
    MessageReader answer = channel_.ask(question, context());
    const std::size_t size = answer.take_count();
    if (kind_ == "transform") return make_batch(applying_.partitioning.output, read_columns(answer, added_, size), size);
    if (kind_ == "map") return applying_.extend(in, read_columns(answer, added_, in.size()));
    const auto rows = answer.take_entries<std::uint32_t>(size);
    if (std::ranges::any_of(rows, [&](std::uint32_t row) { return row >= in.size(); })) fail_python_message();
    return applying_.extend(in, rows, read_columns(answer, added_, size));
  }

  Applying applying_;
  std::string kind_;
  Fields arguments_;
  Fields added_;
  PythonChannel channel_;
};

}  // namespace

OperatorFactory python_function(Applying applying, PythonCode code, std::string kind) {
  return [applying = std::move(applying), code = std::move(code), kind = std::move(kind)] {
    return std::make_unique<PythonFunction>(applying, code, kind);
  };
}

}  // namespace weir::rows
