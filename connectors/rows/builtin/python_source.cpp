// Python reads ahead into a bounded buffer per partition (runtime/python/weir/_servers/source_server.py), so no request waits for rows. The
// requests on the link are events:
//
//   "partitions"                                     answer := partition*
//   "start", partition, offset, position             answer := "no commit"?; the position is empty at the first start
//   "read", partition                                answer := "more" | "wait" | "end", size, columns
//   "checkpoint", checkpoint, (partition, offset)*   answer := position*
//   "complete", checkpoint
//
// After "wait", a signal with the partition's name announces more rows.
#include <weir/tables/python_source.hpp>

#include <algorithm>
#include <limits>
#include <set>
#include <tuple>
#include <utility>

#include <weir/dataflow/checkpoint_listener.hpp>
#include <weir/dataflow/log_splits.hpp>
#include <weir/dataflow/optional_acknowledgements.hpp>
#include <weir/operators/split_names.hpp>
#include <weir/rows/python_link.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::rows {
namespace {

struct PythonSourceSpec {
  PythonCode code;
  std::string table;  // also the name of the only split of a source without partitions
  Fields fields;
  ReadPlan plan;
  bool has_partitions = false;
  bool has_positions = false;  // otherwise the offset suffices
  std::optional<Duration> discovery_interval;
};

class PythonPartition final : public AnySplitReader {
 public:
  PythonPartition(const PythonSourceSpec& spec, PythonLink& link, std::string name, std::int64_t offset)
      : spec_(spec), link_(link), name_(std::move(name)), offset_(offset) {}

  ReadResult read_any(AnyBatch& batch, std::size_t max_records) override {
    if (!fetched_ || taken_ == fetched_->size()) {
      if (afterwards_ == "end") return ReadResult::end();
      if (afterwards_ == "wait" && !link_.take_signal(name_)) return ReadResult::nothing_new();
      fetch();
    }
    const std::size_t size = std::min(max_records, fetched_->size() - taken_);
    fill_batch(batch, size == fetched_->size() ? fetched_->columns : fetched_->slice(taken_, size)->columns, size);
    taken_ += size;
    offset_ += static_cast<std::int64_t>(size);
    return ReadResult::more();
  }
  SplitPosition position() const override { return {offset_, offset_ + 1}; }

 private:
  void fetch() {
    MessageReader answer = link_.ask(python_event("read").add(name_));
    afterwards_ = answer.take();
    const std::size_t size = answer.take_count();
    const Vectors all = read_columns(answer, spec_.fields, size);
    Vectors columns;
    for (const FieldPath& path : spec_.plan.columns) columns.push_back(field_at(all[path.front()], path));
    fetched_ = make_batch(spec_.plan.type, std::move(columns), size);
    taken_ = 0;
  }

  const PythonSourceSpec& spec_;
  PythonLink& link_;
  std::string name_;
  std::int64_t offset_;
  RowBatchPtr fetched_;
  std::size_t taken_ = 0;  // of the fetched rows
  std::string afterwards_;
};

class PythonSource final : public AnySource, public LogSplits, public CheckpointListener, public OptionalAcknowledgements {
 public:
  explicit PythonSource(PythonSourceSpec spec) : spec_(std::move(spec)) {}

  void begin(OperatorContext& context, std::vector<std::string> known) override {
    context_ = &context;
    known_ = {known.begin(), known.end()};
    known_.erase(spec_.table);  // the source had no partitions then
    if (!spec_.has_positions) return;
    stored_ = &context.state().list<StoredPosition>("positions", ChunkKind::Union);
    for (const auto& [partition, position] : *stored_) unopened_[partition] = position;
  }
  std::uint64_t number_of(const std::string& split) const override { return spec_.has_partitions ? number_of_name(split) : 0; }
  SplitPosition start_of(const std::string& /*split*/) const override { return {0, 1}; }

  /// A partition that is no longer listed is still read to its end.
  std::vector<std::string> discover() override {
    if (!spec_.has_partitions) return {spec_.table};
    for (MessageReader answer = link().ask(python_event("partitions")); !answer.at_end();) known_.emplace(answer.take());
    return {known_.begin(), known_.end()};
  }
  std::optional<Duration> rediscover() const override {
    constexpr Duration kLongestDelay{1000};  // until the task learns of a partition that Python has found in the background
    return spec_.discovery_interval ? std::optional(std::min(*spec_.discovery_interval, kLongestDelay)) : std::nullopt;
  }
  std::size_t concurrent_splits() const override { return std::numeric_limits<std::size_t>::max(); }
  const RecordType& any_type() const override { return *spec_.plan.type; }

  std::unique_ptr<AnySplitReader> open_any(const std::string& split, const SplitPosition& from, OperatorContext& /*context*/) override {
    const MessageReader answer = link().ask(python_event("start").add(split).add_number(from.offset).add(unopened_[split]));
    commits_ = answer.at_end() && !spec_.plan.is_trial;
    unopened_.erase(split);
    opened_.insert(split);
    return std::make_unique<PythonPartition>(spec_, link(), split, from.offset);
  }

  void on_snapshot(CheckpointId checkpoint, const SplitPositions& positions) override {
    if (stored_ == nullptr) return;
    std::erase_if(unopened_, [&](const auto& entry) { return !positions.contains(entry.first); });
    stored_->assign(unopened_.begin(), unopened_.end());
    if (opened_.empty()) return;
    MessageWriter event = python_event("checkpoint");
    event.add_number(static_cast<std::int64_t>(checkpoint));
    for (const std::string& partition : opened_) event.add(partition).add_number(positions.at(partition).offset);
    MessageReader answer = link().ask(event);
    for (const std::string& partition : opened_) stored_->emplace_back(partition, answer.take());
  }
  void on_complete(CheckpointId checkpoint) override {
    link().ask(python_event("complete").add_number(static_cast<std::int64_t>(checkpoint)));
  }
  bool acknowledges_checkpoints() const override { return commits_; }

 private:
  using StoredPosition = std::tuple<std::string, std::string>;  // partition, position

  /// Connects lazily, so that a task with nothing to read starts no process.
  PythonLink& link() {
    if (!link_) link_ = std::make_unique<PythonLink>(spec_.code, "custom source", std::vector<Fields>(1, spec_.fields), *context_);
    return *link_;
  }

  PythonSourceSpec spec_;
  OperatorContext* context_ = nullptr;
  std::unique_ptr<PythonLink> link_;
  std::set<std::string> known_;
  std::set<std::string> opened_;
  std::map<std::string, std::string> unopened_;  // restored positions
  std::vector<StoredPosition>* stored_ = nullptr;
  bool commits_ = false;  // the source has commit(), this task has opened a partition, and the run is no trial
};

}  // namespace

GraphNode python_source_node(PythonCode code, const TableSpec& table, const ReadPlan& plan) {
  const PythonSourceSpec spec{.code = std::move(code),
                              .table = table.name,
                              .fields = fields_of(table, physical_columns(table)),
                              .plan = plan,
                              .has_partitions = table.options.enabled("partitioned"),
                              .has_positions = !table.options.is("kind", "iterator"),
                              .discovery_interval = table.options.duration("discovery-interval")};
  GraphNode node = source_node([spec] { return std::make_unique<PythonSource>(spec); });
  if (table.options.enabled("commits") && !plan.is_trial) node.acknowledges = Acknowledges::IfCheckpointed;
  return node;
}

}  // namespace weir::rows
