// The state of an operator that holds input records back. At a rescale, each record goes to the task that receives the newer records of its
// key (graph/key_order.hpp) or of its split (graph/split_order.hpp). Other records are distributed round-robin.
//
// Keyed records are stored as a Union list, from which each task picks its own, because keys can also move while the parallelism stays.
// Belongs to one operator of one task.
#pragma once

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <weir/graph/key_order.hpp>
#include <weir/operators/keyed_stream.hpp>
#include <weir/state/list_state.hpp>

namespace weir {
namespace detail {

/// The part of WaitingRecords that does not depend on the record type.
class RecordOwners {
 public:
  explicit RecordOwners(const OperatorContext& context);

  bool is_keyed() const { return partitioner_ != nullptr; }
  /// For a keyed input: whether this task owns each record's key.
  std::vector<bool> owns_keys(const AnyBatch& records);
  /// For another input. All tasks must call this for the same records in the same order.
  bool owns_next(std::optional<std::uint64_t> split_number);

 private:
  const OperatorContext& context_;
  std::unique_ptr<Partitioner> partitioner_;
  bool loses_order_ = false;
  std::uint64_t seen_ = 0;
};

/// Declares the annotation of kUnknownKeysSubject, if it applies to the operator.
void annotate_unknown_keys(OperatorContext& context, const std::string& table);

template <class T>
inline constexpr bool kIsAggregateResult = false;
template <class K, class V>
inline constexpr bool kIsAggregateResult<Keyed<K, V>> = true;

/// Call this when the graph's newest edge brings records of type T to an operator with WaitingRecords.
template <class T>
void keep_key_order(JobGraph& graph) {
  GraphEdge& edge = graph.edges.back();
  if (edge.routing.kind == Routing::Kind::Key) return;
  const std::vector<KeyField> keys = partition_keys(graph, edge);
  edge.inherits_key_order = !keys.empty();
  if constexpr (NamedRecord<T>) {
    for_each_field<T>([&]<class Owner, class Member>(const Field<Owner, Member>& field) {
      if constexpr (std::is_integral_v<Member> || std::is_enum_v<Member> || TextType<Member>) {
        const auto matches = [&](const KeyField& key) {
          const std::string_view name = kIsAggregateResult<T> ? "key" : key.name;
          return key.type != nullptr && *key.type == typeid(Member) && field.name == name;
        };
        if (!keys.empty() && std::ranges::all_of(keys, matches))
          edge.key_routing = Stream<T>(graph, edge.from, edge.port).key_by(field.member).stream().routing();
      }
    });
  }
}

}  // namespace detail

/// An Item has the members `record` and `split_number`.
template <class Item>
class WaitingRecords final : public Table {
 public:
  /// Declares the state, and returns its items.
  static std::vector<Item>& declare(OperatorContext& context, const std::string& name) {
    detail::annotate_unknown_keys(context, name);
    return context.state().declare(name, std::make_unique<WaitingRecords>(context, name)).items_;
  }

  WaitingRecords(const OperatorContext& context, std::string name) : name_(std::move(name)), owners_(context) {}

  void freeze(SnapshotMode) override {
    // A record with another task's key must not be left to that task, which may keep running during a change and then restores nothing.
    const bool follows_keys = owners_.is_keyed() && std::ranges::count(owned(items_), false) == 0;
    kind_ = follows_keys ? ChunkKind::Union : ChunkKind::Split;
    rows_.clear();
    for (const Item& item : items_) rows_.add(item);
    rows_.close();
  }
  bool write_some(std::size_t, const ChunkSink& sink) override {
    rows_.send(name_, kind_, sink);
    return true;
  }
  void discard() override { rows_.clear(); }

  void restore(const StateChunk& chunk) override {
    ListState<Item> stored(name_, ChunkKind::Union, 0, 1);
    stored.restore(chunk);
    const std::vector<bool> is_owned = chunk.kind == ChunkKind::Own ? std::vector<bool>(stored.items.size(), true) : owned(stored.items);
    for (std::size_t i = 0; i < is_owned.size(); ++i) {
      if (is_owned[i]) items_.push_back(std::move(stored.items[i]));
    }
  }

  std::string row_schema() const override { return to_text(Codec<Item>::schema()); }
  std::size_t memory_bytes() const override { return items_.capacity() * sizeof(Item); }

 private:
  using Input = decltype(Item::record);

  std::vector<bool> owned(const std::vector<Item>& items) {
    if (owners_.is_keyed()) {
      Batch<Input> records;
      for (const Item& item : items) records.push(Input(item.record), EventTime::min());
      return owners_.owns_keys(records);
    }
    std::vector<bool> is_owned(items.size());
    for (std::size_t i = 0; i < items.size(); ++i) is_owned[i] = owners_.owns_next(items[i].split_number);
    return is_owned;
  }

  std::string name_;
  detail::RecordOwners owners_;
  std::vector<Item> items_;
  ChunkKind kind_ = ChunkKind::Split;
  ChunkWriter<Item> rows_;
};

}  // namespace weir
