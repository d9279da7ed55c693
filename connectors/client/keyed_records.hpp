// A C++ sink that applies Change<T> by key receives only the net change of each key (dataflow/net_changes.hpp). Its description declares:
//
//   template <class T>
//   void complete_graph(JobGraph& graph, NodeId sink, std::type_identity<Change<T>>) const {
//     make_keyed_sink(graph, sink, change_type<T>(), {.key = key});
//   }
//
// The input of the sink is then partitioned by that key. An update that changes the key is first split into a deletion and an insertion.
#pragma once

#include <functional>
#include <string>
#include <type_traits>
#include <vector>

#include <weir/connectors/change_sides.hpp>
#include <weir/graph/job_graph.hpp>

namespace weir {

/// Which of the changes of a key a sink writes in one commit.
enum class SinkChanges : std::uint8_t {
  Net,    // the last one. A change without `before` may replace a row, as with PostgresIdentity::Key
  Exact,  // the last one, or none if the key was inserted and deleted. A change without `before` must be an insertion
  Final,  // like Exact, for bounded input: nothing is written before its end
  All,
};

/// The operations on batches of Change<T> that depend on T. The rest is compiled once.
struct ChangeType {
  struct Rows {
    const void* before = nullptr;  // null if the change has none
    const void* after = nullptr;
  };

  const RecordType* change;
  const ValueType* row;
  Schema (*row_schema)();
  Rows (*rows_at)(const AnyBatch& batch, std::size_t index);
  void (*push)(AnyBatch& batch, Rows rows, EventTime time);
  void (*write_row)(Columns& block, const void* row);
  /// Calls `use` with the next row of the block.
  void (*read_row)(Cursors& in, const std::function<void(const void*)>& use);
};

template <class T>
ChangeType change_type() {
  return {.change = &record_type<Change<T>>(),
          .row = &value_type<T>(),
          .row_schema = [] { return Codec<T>::schema(); },
          .rows_at =
              [](const AnyBatch& batch, std::size_t index) {
                const Change<T>& change = static_cast<const Batch<Change<T>>&>(batch).records[index];
                return ChangeType::Rows{change.before ? &*change.before : nullptr, change.after ? &*change.after : nullptr};
              },
          .push =
              [](AnyBatch& batch, ChangeType::Rows rows, EventTime time) {
                Change<T> change;
                if (rows.before != nullptr) change.before = *static_cast<const T*>(rows.before);
                if (rows.after != nullptr) change.after = *static_cast<const T*>(rows.after);
                static_cast<Batch<Change<T>>&>(batch).push(std::move(change), time);
              },
          .write_row = [](Columns& block, const void* row) { Codec<T>::write(block, 0, *static_cast<const T*>(row)); },
          .read_row =
              [](Cursors& in, const std::function<void(const void*)>& use) {
                T row{};
                Codec<T>::read(in, 0, row);
                use(&row);
              }};
}

struct RecordTarget {
  std::vector<std::string> key;  // the names of fields
  SinkChanges changes = SinkChanges::Net;
  bool publishes_at_once = false;  // between checkpoints
  /// Appends the index of a row, if the same key can exist in several. Each task has a copy.
  std::function<void(std::string& key, const void* row)> append_location = {};
};

/// Does nothing if the key is empty or names an unknown field, which the sink reports when it starts.
void make_keyed_sink(JobGraph& graph, NodeId sink, const ChangeType& type, const RecordTarget& target);

}  // namespace weir
