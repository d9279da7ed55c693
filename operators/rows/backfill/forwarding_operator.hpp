// The bases of classes that wrap an operator or its context, and change only some of its behavior.
#pragma once

#include <weir/dataflow/operator.hpp>

namespace weir::rows {

class ForwardingOperator : public Operator {
 public:
  explicit ForwardingOperator(std::unique_ptr<Operator> inner) : inner_(std::move(inner)) {}

  void check_start(const StartCheck& check) override { inner_->check_start(check); }
  void open(OperatorContext& context) override { inner_->open(context); }
  bool opens_ahead() const override { return inner_->opens_ahead(); }
  bool opens_dry() const override { return inner_->opens_dry(); }
  void catch_up() override { inner_->catch_up(); }
  void process(BatchPtr batch, std::uint32_t input) override { inner_->process(std::move(batch), input); }
  Progress on_watermark(EventTime time) override { return inner_->on_watermark(time); }
  Progress on_processing_time(ProcessingTime time) override { return inner_->on_processing_time(time); }
  void on_wake() override { inner_->on_wake(); }
  void on_input_end(std::uint32_t input, EventTime reached) override { inner_->on_input_end(input, reached); }
  void on_idle() override { inner_->on_idle(); }
  void on_split(const SplitEvent& event) override { inner_->on_split(event); }
  bool wants_split(const std::string& split) override { return inner_->wants_split(split); }
  std::optional<EventTime> split_time(const std::string& split) override { return inner_->split_time(split); }
  Progress finish() override { return inner_->finish(); }
  bool accepts(std::uint32_t input) const override { return inner_->accepts(input); }
  double capacity_in_use() const override { return inner_->capacity_in_use(); }
  bool makes_watermarks() const override { return inner_->makes_watermarks(); }
  std::string watermark_holder() const override { return inner_->watermark_holder(); }
  std::optional<Duration> lateness_horizon() const override { return inner_->lateness_horizon(); }
  void show_figures() override { inner_->show_figures(); }
  bool drained() const override { return inner_->drained(); }
  void before_snapshot(CheckpointId checkpoint) override { inner_->before_snapshot(checkpoint); }
  void on_complete(CheckpointId checkpoint) override { inner_->on_complete(checkpoint); }

  /// Returns the operator within all wrappers.
  Operator& innermost() {
    auto* wrapper = dynamic_cast<ForwardingOperator*>(inner_.get());
    return wrapper != nullptr ? wrapper->innermost() : *inner_;
  }

 private:
  std::unique_ptr<Operator> inner_;
};

class ForwardingContext : public OperatorContext {
 public:
  explicit ForwardingContext(OperatorContext& outer) : outer_(outer) {}

  OperatorState& state() override { return outer_.state(); }
  const std::string& name() const override { return outer_.name(); }
  OperatorMetrics* metrics() override { return outer_.metrics(); }
  std::uint32_t task() const override { return outer_.task(); }
  std::uint32_t parallelism() const override { return outer_.parallelism(); }
  AttemptId attempt() const override { return outer_.attempt(); }
  bool checkpointed() const override { return outer_.checkpointed(); }
  void emit(std::uint32_t port, BatchPtr batch) override { outer_.emit(port, std::move(batch)); }
  bool output_full() const override { return outer_.output_full(); }
  std::size_t batch_records() const override { return outer_.batch_records(); }
  void forward(const SplitEvent& event) override { outer_.forward(event); }
  bool wants_split(const std::string& split) override { return outer_.wants_split(split); }
  std::optional<EventTime> split_time(const std::string& split) override { return outer_.split_time(split); }
  void emit_watermark(EventTime time) override { outer_.emit_watermark(time); }
  void emit_idle() override { outer_.emit_idle(); }
  void set_listing(const Listing& listing) override { outer_.set_listing(listing); }
  void emit_idle_as_of(const Listing& listing) override { outer_.emit_idle_as_of(listing); }
  bool aligning() const override { return outer_.aligning(); }
  bool last_snapshot() const override { return outer_.last_snapshot(); }
  EventTime watermark() const override { return outer_.watermark(); }
  ProcessingTime now() const override { return outer_.now(); }
  void wake_at(ProcessingTime time) override { outer_.wake_at(time); }
  Waker waker() override { return outer_.waker(); }
  void postpone(BatchPtr batch, std::size_t first, std::uint32_t input) override { outer_.postpone(std::move(batch), first, input); }
  void results_are_of(const Origin& origin) override { outer_.results_are_of(origin); }
  TaskServices& task_services() override { return outer_.task_services(); }

 private:
  OperatorContext& outer_;
};

}  // namespace weir::rows
