// A context in which an operator is opened only to declare or to check its state. It has no input, no output and no clock.
#pragma once

#include <weir/dataflow/task_parts.hpp>

namespace weir {

class DryContext final : public OperatorContext {
 public:
  DryContext(const TaskNode& node, std::uint32_t key_groups)
      : node_(node), state_({.operator_name = node.name, .ownership = {{0, key_groups}, key_groups}}) {}
  DryContext(const TaskNode& node, OperatorState state) : node_(node), state_(std::move(state)) {}

  OperatorState& state() override { return state_; }
  const std::string& name() const override { return node_.name; }
  OperatorMetrics* metrics() override { return node_.metrics.get(); }
  std::uint32_t task() const override { return state_.scope().task; }
  std::uint32_t parallelism() const override { return state_.scope().parallelism; }
  void emit(std::uint32_t, BatchPtr) override {}
  bool output_full() const override { return false; }
  std::size_t batch_records() const override { return 1; }
  void forward(const SplitEvent&) override {}
  void emit_watermark(EventTime) override {}
  void emit_idle() override {}
  EventTime watermark() const override { return EventTime::min(); }
  ProcessingTime now() const override { return {}; }
  void wake_at(ProcessingTime) override {}
  Waker waker() override {
    return [] {};
  }
  void postpone(BatchPtr, std::size_t, std::uint32_t) override {}

 private:
  const TaskNode& node_;
  OperatorState state_;
};

}  // namespace weir
