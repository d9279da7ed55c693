#include <weir/connectors/keyed_records.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/hash.hpp>
#include <weir/base/text.hpp>
#include <weir/graph/keyed_sinks.hpp>
#include <weir/state/packed_columns.hpp>
#include <weir/state/schema_rows.hpp>

namespace weir {
namespace {

const void* newest_row_of(ChangeType::Rows rows) { return rows.after != nullptr ? rows.after : rows.before; }

/// Computes the keys of records in their target. A value.
struct RecordKeys {
  ChangeType type;
  RecordTarget target;
  std::vector<ValuePart> fields = {};

  std::string of(const void* row) const {
    std::string key;
    if (row == nullptr) return key;
    for (const ValuePart& field : fields) {
      std::string value;
      append_bare(value, *field.type, field.of(row));
      append_length(key, value.size());
      key += value;
    }
    if (target.append_location) target.append_location(key, row);
    return key;
  }
};

/// Leaves only changes that concern exactly one key.
class SplitKeyChanges final : public Operator {
 public:
  SplitKeyChanges(RecordKeys keys, std::uint32_t port) : keys_(std::move(keys)), port_(port) {}

  void open(OperatorContext& context) override { context_ = &context; }
  bool opens_ahead() const override { return true; }
  void on_split(const SplitEvent& /*event*/) override {}

  void process(BatchPtr batch, std::uint32_t /*input*/) override {
    const ChangeType& type = keys_.type;
    std::size_t unchanged = 0;
    while (unchanged < batch->size() && has_one_key(type.rows_at(*batch, unchanged))) ++unchanged;
    if (unchanged == batch->size()) return context_->emit(port_, std::move(batch));
    BatchPtr split = type.change->make();
    for (std::size_t i = 0; i < batch->size(); ++i) {
      const ChangeType::Rows rows = type.rows_at(*batch, i);
      if (has_one_key(rows)) {
        type.push(*split, rows, batch->times[i]);
      } else if (rows.before != nullptr) {
        type.push(*split, {.before = rows.before}, batch->times[i]);
        type.push(*split, {.after = rows.after}, batch->times[i]);
      }
    }
    context_->emit(port_, std::move(split));
  }

 private:
  bool has_one_key(ChangeType::Rows rows) const {
    if (rows.before == nullptr || rows.after == nullptr) return newest_row_of(rows) != nullptr;
    return keys_.of(rows.before) == keys_.of(rows.after);
  }

  const RecordKeys keys_;
  const std::uint32_t port_;  // that of its input, by which a checkpoint of an earlier release names the records in flight
  OperatorContext* context_ = nullptr;
};

class RecordKeyPartitioner final : public GroupPartitioner {
 public:
  RecordKeyPartitioner(RecordKeys keys, const EdgeShape& shape) : GroupPartitioner(shape.key_groups, shape.cuts), keys_(std::move(keys)) {}

  void route(const AnyBatch& batch, std::uint32_t channels, std::vector<std::uint32_t>& targets) override {
    const std::span<std::uint32_t> added = extend(targets, batch.size());
    for (std::size_t i = 0; i < added.size(); ++i)
      added[i] = key_group_of(hash_bytes(keys_.of(newest_row_of(keys_.type.rows_at(batch, i)))), groups());
    to_channels(added, channels);
  }

 private:
  const RecordKeys keys_;
};

class RecordChangeCodec final : public ChangeCodec {
 public:
  explicit RecordChangeCodec(RecordKeys keys)
      : keys_(std::move(keys)), schema_(keys_.type.row_schema()), bindings_(bind(schema_, schema_).or_throw()), row_(bindings_.size()) {}

  std::span<const KeyChange> read(const AnyBatch& batch) override {
    batch_ = &batch;
    key_bytes_.resize(batch.size());
    changes_.resize(batch.size());
    for (std::size_t i = 0; i < changes_.size(); ++i) {
      const ChangeType::Rows rows = keys_.type.rows_at(batch, i);
      key_bytes_[i] = keys_.of(newest_row_of(rows));
      changes_[i] = {kind_of(rows, key_bytes_[i]), key_bytes_[i]};
    }
    return changes_;
  }

  std::string_view pack(std::size_t index) override {
    keys_.type.write_row(row_, newest_row_of(keys_.type.rows_at(*batch_, index)));
    packed_.clear();
    for (Column& column : row_.columns) {
      pack_column(column, packed_);
      column.data.clear();
      column.ends.clear();
    }
    return packed_;
  }

  BatchPtr unpack(std::span<const HeldChange> changes) override {
    Columns block(bindings_.size());
    for (const HeldChange& change : changes) unpack_columns(change.row, block.columns);
    Cursors in(block, bindings_);
    BatchPtr batch = keys_.type.change->make();
    for (const HeldChange& change : changes) {
      keys_.type.read_row(in, [&](const void* row) {
        keys_.type.push(*batch, change.is_deletion ? ChangeType::Rows{.before = row} : ChangeType::Rows{.after = row}, change.time);
      });
    }
    return batch;
  }

  std::string format() const override { return to_text(schema_) + " key " + joined(keys_.target.key, ", "); }

 private:
  KeyChange::Kind kind_of(ChangeType::Rows rows, const std::string& key) const {
    using enum KeyChange::Kind;
    if (rows.after == nullptr) return rows.before != nullptr ? Delete : Other;
    if (rows.before == nullptr) return keys_.target.changes == SinkChanges::Net ? Upsert : Insert;
    return keys_.of(rows.before) == key ? Upsert : Other;
  }

  const RecordKeys keys_;
  const Schema schema_;
  const std::vector<Binding> bindings_;
  const AnyBatch* batch_ = nullptr;
  std::vector<std::string> key_bytes_;
  std::vector<KeyChange> changes_;
  Columns row_;
  std::string packed_;
};

NetChangeOptions::Hold hold_of(const RecordTarget& target) {
  using enum NetChangeOptions::Hold;
  if (target.changes == SinkChanges::Final) return UntilEnd;
  return target.publishes_at_once ? Deletions : UntilCommit;
}

}  // namespace

void make_keyed_sink(JobGraph& graph, NodeId sink, const ChangeType& type, const RecordTarget& target) {
  GraphEdge& input = *std::ranges::find(graph.edges, sink, &GraphEdge::to);
  if (target.key.empty() || target.changes == SinkChanges::All || input.routing.kind == Routing::Kind::Broadcast) return;
  RecordKeys keys{type, target};
  for (const std::string& name : target.key) {
    const auto field = std::ranges::find(type.row->parts, name, &ValuePart::name);
    if (field == type.row->parts.end()) return;
    keys.fields.push_back(*field);
  }
  const auto by_key = [keys](const EdgeShape& shape) { return std::make_unique<RecordKeyPartitioner>(keys, shape); };
  input.routing = input.routing.kind == Routing::Kind::Global ? through_key_groups(input.routing) : routing_by_key(by_key);
  const NetChangeOptions options{.hold = hold_of(target), .is_copy = target.changes == SinkChanges::Net, .make_codec = [keys] {
                                   return std::make_unique<RecordChangeCodec>(keys);
                                 }};
  graph.nodes[sink].keyed = std::make_shared<KeyedSink>(KeyedSink{options, input.routing});

  GraphNode split;
  split.name = graph.nodes[sink].name + " keys";
  while (std::ranges::count(graph.nodes, split.name, &GraphNode::name) > 0) split.name += "'";
  split.parallelism = graph.nodes[input.from].parallelism;
  split.most_parallelism = graph.nodes[input.from].most_parallelism;
  split.make = [keys, port = input.port] { return std::make_unique<SplitKeyChanges>(keys, port); };
  split.inserted = true;  // by release 0.22
  const auto id = static_cast<NodeId>(graph.nodes.size());
  graph.nodes.push_back(std::move(split));
  GraphEdge chained{.from = std::exchange(input.from, id), .port = input.port, .to = id, .routing = forward_routing(), .type = input.type};
  graph.edges.push_back(std::move(chained));
}

}  // namespace weir
