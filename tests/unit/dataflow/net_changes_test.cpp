// The flow of held changes into a sink whose buffer is full.
#include <doctest/doctest.h>

#include <weir/dataflow/change_holder.hpp>
#include <weir/dataflow/net_changes.hpp>
#include <weir/dataflow/task_services.hpp>

#include "support/operator_driver.hpp"

using namespace weir;

namespace {

constexpr std::size_t kBatchRows = 100;
constexpr std::size_t kBufferBytes = 1 << 20;  // half of it takes thousands of rows, which is several steps of a release

/// A record is an upsert, and its own key.
class TextCodec final : public ChangeCodec {
 public:
  std::span<const KeyChange> read(const AnyBatch& batch) override {
    changes_.clear();
    for (const std::string& row : dynamic_cast<const Batch<std::string>&>(batch).records) changes_.push_back({.key = row});
    return changes_;
  }
  std::string_view pack(std::size_t index) override { return changes_[index].key; }
  BatchPtr unpack(std::span<const HeldChange> changes) override {
    auto batch = std::make_unique<Batch<std::string>>();
    for (const HeldChange& change : changes) batch->push(change.row, change.time);
    return batch;
  }
  std::string format() const override { return "text"; }

 private:
  std::vector<KeyChange> changes_;
};

struct OneKeyGroup final : Partitioner {
  std::optional<std::uint32_t> whole(std::uint32_t) override { return std::nullopt; }
  void route(const AnyBatch& batch, std::uint32_t, std::vector<std::uint32_t>& targets) override { targets.assign(batch.size(), 0); }
};

struct CountingSink final : Operator {
  void open(OperatorContext& context) override { feedback = context.task_services().sink_feedback(); }
  void process(BatchPtr batch, std::uint32_t) override {
    rows += batch->size();
    feedback->was_full = is_full;
  }
  void on_split(const SplitEvent&) override {}

  SinkFeedbackPtr feedback;
  std::size_t rows = 0;
  bool is_full = true;
};

struct SinkServices final : TaskServices {
  std::size_t buffer_limit(std::size_t) override { return kBufferBytes; }
  SinkFeedbackPtr sink_feedback() override { return feedback; }

  SinkFeedbackPtr feedback = std::make_shared<SinkFeedback>();
};

/// A wrapped sink that has received its first rows, and has reported that it is full.
struct FullSink {
  explicit FullSink(const NetChangeOptions& options) : driver([&] { return make_wrapper(options); }, {.services = &services}) {
    while (sink->rows == 0) send_batch();
  }
  std::unique_ptr<Operator> make_wrapper(NetChangeOptions options) {
    options.make_codec = [] { return std::make_unique<TextCodec>(); };
    auto counting = std::make_unique<CountingSink>();
    sink = counting.get();
    return with_net_changes(std::move(counting), options, std::make_unique<OneKeyGroup>());
  }
  void send_batch() {
    auto batch = std::make_unique<Batch<std::string>>();
    while (batch->size() < kBatchRows) batch->push(std::to_string(sent++), {});
    driver.process(std::move(batch));
  }

  SinkServices services;
  CountingSink* sink = nullptr;
  std::size_t sent = 0;
  testing::OperatorDriver driver;
  Operator& wrapper = driver.driven();
};

}  // namespace

TEST_CASE("a result without deletions reaches a full sink batch by batch, so that the sink can slow it") {
  FullSink job({.has_deletions = false});
  job.send_batch();
  CHECK(job.sink->rows == job.sent);

  job.sink->is_full = false;
  job.wrapper.before_snapshot(1);
  job.wrapper.on_complete(1);
  job.send_batch();
  CHECK(job.sink->rows == job.sent - kBatchRows);
  job.wrapper.before_snapshot(2);
  CHECK(job.sink->rows == job.sent);
}

TEST_CASE("the initial snapshot of a copy is held while the sink is full") {
  FullSink job({.is_copy = true});
  const std::size_t received = job.sink->rows;
  CHECK(received < job.sent);
  for (const std::size_t end = 3 * job.sent; job.sent < end;) job.send_batch();
  job.wrapper.before_snapshot(1);
  CHECK(job.sink->rows == received);

  job.sink->is_full = false;
  job.wrapper.on_complete(1);
  auto& holder = dynamic_cast<ChangeHolder&>(job.wrapper);
  holder.on_consistent_barrier();
  while (holder.release_some() == ChangeHolder::Release::More) {}
  CHECK(job.sink->rows == job.sent);
}
