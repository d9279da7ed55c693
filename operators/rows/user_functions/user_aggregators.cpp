// The aggregators of user-defined aggregate functions.
#include <weir/rows/aggregator.hpp>
#include <weir/rows/hosted_accumulators.hpp>
#include <weir/rows/packed_rows.hpp>

namespace weir::rows {
namespace {

class UserAggregator : public Aggregator {
 public:
  UserAggregator(const AggregateCall& of, const std::string& shape, BagKind kind)
      : Aggregator(of, {.shape = shape, .bag = kind}), host_(std::make_shared<HostedAccumulators>(of.user, shape)) {}

  void open(const OperatorContext& task) final { host_->open(task); }
  void collect_results(Vector& out) final { host_->collect_results(out); }
  void append_results(std::span<const Group> groups, Vector& out) final {
    request_results(groups, out);
    collect_results(out);
  }

 protected:
  HostedAccumulators& host() const { return *host_; }

 private:
  std::shared_ptr<HostedAccumulators> host_;  // shared with the bags
};

/// Keeps one accumulator per group.
class IncrementalUserAggregator final : public UserAggregator {
 public:
  explicit IncrementalUserAggregator(const AggregateCall& of)
      : UserAggregator(of, "accumulator " + of.user->signature.accumulator, BagKind::Hosted) {}

  void add(const WeightedRows& rows) override {
    added_.clear();
    for (std::size_t i = 0; i < rows.weights.size(); ++i) {
      if (rows.weights[i] == 0) continue;
      host().add(edit(rows.groups[i]), rows.weights[i]);
      added_.push_back(static_cast<std::uint32_t>(rows.first + i));
    }
    for (std::size_t i = 0; i < call.arguments.size(); ++i) host().arguments()[i].append(*rows.columns[call.arguments[i]], added_);
    host().send_if_full();
  }
  void merge(Group to, Group from) override { host().merge(edit(to), from.bags->at<HostedBag>(lane)); }
  void request_results(std::span<const Group> groups, Vector& /*out*/) override {
    for (const Group& group : groups) host().request_result(group.bags->at<HostedBag>(lane));
  }

 private:
  HostedBag& edit(Group group) const {
    group.bags->note_unjournaled();
    return group.bags->at<HostedBag>(lane);
  }

  RowNumbers added_;
};

/// For a function that lacks a retract() or merge() that its operator needs. Keeps the rows, and accumulates them anew for each result.
class RecomputingUserAggregator final : public UserAggregator {
 public:
  RecomputingUserAggregator(const AggregateCall& of, BagKind kind)
      : UserAggregator(of, "arguments " + packed_shape(DataType::row(of.user->signature.parameters)), kind) {}

  void add(const WeightedRows& rows) override {
    std::string value;
    for (std::size_t i = 0; i < rows.weights.size(); ++i) {
      if (rows.weights[i] == 0) continue;
      value = host().tag();
      for (const std::uint32_t column : call.arguments) pack_value(*rows.columns[column], rows.first + i, value);
      rows.groups[i].bags->change(lane, value, rows.weights[i]);
    }
  }
  void merge(Group to, Group from) override {
    from.bags->at(lane).for_each([&](std::string_view value, std::int64_t count, std::uint32_t) { to.bags->change(lane, value, count); });
  }
  void request_results(std::span<const Group> groups, Vector& /*out*/) override {
    for (const Group& group : groups) {
      HostedBag accumulator;
      group.bags->at(lane).for_each([&](std::string_view value, std::int64_t, std::uint32_t) {
        std::string_view row = host().untagged(value);
        host().add(accumulator, 1);
        unpack_row(row, host().arguments());
        host().send_if_full();
      });
      host().request_result(accumulator);
    }
  }
};

}  // namespace

bool recomputes_results(const AggregateCall& call, RowType::Signs signs) {
  const UserSignature& function = call.user->signature;
  return (signs != RowType::Signs::None && !function.retracts) || (call.is_merged && !function.merges);
}

std::unique_ptr<Aggregator> make_user_aggregator(const AggregateCall& call, RowType::Signs signs) {
  if (!recomputes_results(call, signs)) return std::make_unique<IncrementalUserAggregator>(call);
  return std::make_unique<RecomputingUserAggregator>(call, signs == RowType::Signs::None ? BagKind::Appended : BagKind::Queued);
}

}  // namespace weir::rows
