// The memory limit of a sink that keeps its rows in checkpoints until they are published.
#include <doctest/doctest.h>

#include <future>

#include <weir/connectors/staged_sink.hpp>

#include "support/operator_driver.hpp"

using namespace weir;

namespace {

struct IdleOperator final : Operator {
  void open(OperatorContext&) override {}
  void process(BatchPtr, std::uint32_t) override {}
  void on_split(const SplitEvent&) override {}
};

struct SignalingPublisher final : Publisher {
  explicit SignalingPublisher(std::promise<void>& signal) : second_parcel(signal) {}
  std::uint64_t publish(const Parcel& parcel) override {
    if (parcel.after > 0) second_parcel.set_value();
    return parcel.number;
  }

  std::promise<void>& second_parcel;
};

}  // namespace

TEST_CASE("published rows count against the buffer until the snapshot in progress has written them") {
  testing::OperatorDriver context([] { return std::make_unique<IdleOperator>(); }, {});
  std::promise<void> second_parcel;
  StagedSink sink({.encode = [](std::string& rows, const void* row) { rows += *static_cast<const std::string*>(row); },
                   .connect = [&](const PublisherContext&) { return std::make_unique<SignalingPublisher>(second_parcel); },
                   .buffer_bytes = 1000,
                   .parcel_bytes = 100});
  sink.open(context);
  for (const std::string& row : {std::string(1000, '.'), std::string(".")}) sink.add(&row);
  sink.before_snapshot(1);
  sink.before_snapshot(2);
  context.state().freeze(SnapshotMode::Full, {.checkpoint = 2});

  sink.on_complete(1);
  second_parcel.get_future().wait();
  CHECK_FALSE(sink.accepts());
  while (!context.state().write_some(1, [](const StateChunk&) {})) {}
  CHECK(sink.accepts());
}
