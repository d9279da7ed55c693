// All state of one operator in one task, by name. Declaring a table makes it, restores what the checkpoint
// has for it, and from then on every snapshot includes it: operators and users write no snapshot code.
// Owns the tables; one thread.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <weir/base/make_as.hpp>
#include <weir/state/hot_table.hpp>
#include <weir/state/list_state.hpp>
#include <weir/state/scoped.hpp>
#include <weir/state/slot_marks.hpp>
#include <weir/state/state_key.hpp>
#include <weir/state/state_outline.hpp>

namespace weir {

// Only declared here, since nearly all sources include this header. Code that uses a table includes state_table.hpp or bucket_table.hpp.
template <Key K, Record V>
class StateTable;
template <Key K, Record V>
class BucketTable;
class LargeTables;
struct StateDisk;

/// Where a task stands among those of its operator, and whether its changes must be recorded.
struct StateScope {
  std::string operator_name;
  std::uint32_t task = 0;
  std::uint32_t parallelism = 1;
  KeyOwnership ownership;
  bool checkpointed = false;
  StateDisk* disk = nullptr;  // where large tables go; null: they stay in memory. Outlives the state
};

/// What became of a step towards less memory.
enum class Relief : std::uint8_t {
  None,           // there was nothing to do
  Busy,           // there may be more
  AfterSnapshot,  // no input should be taken until the snapshot in progress is written
  Urgent,         // no input should be taken before the next such step
};

/// Names of tables begin so that only state on disk has, and that a task in memory passes over.
inline constexpr std::string_view kOnlyOnDisk = "~disk ";

/// Not inline, so that the library can hold the usual tables compiled, with all their code for snapshots; see usual_results.hpp.
template <class K, class V>
std::unique_ptr<Table> make_state_table(const std::string& name, KeyOwnership ownership, SlotMarks::Tracking tracking) {
  return make_as<Table, StateTable<K, V>>(name, ownership, tracking);
}

class OperatorState {
 public:
  explicit OperatorState(StateScope scope, std::vector<StateChunk> restored = {});
  ~OperatorState();
  OperatorState(OperatorState&&) noexcept;

  /// Declares keyed state. Throws Failure when the name is taken or the stored state cannot be read.
  template <Key K, Record V>
  StateTable<K, V>& table(const std::string& name) {
    return static_cast<StateTable<K, V>&>(declare(name, make_state_table<K, V>(name, scope_.ownership, tracking())));
  }

  /// The same for state that may go to disk: see hot_table.hpp. prepare(table) is called before that has entries, if it may.
  template <Key K, Record V, class Prepare = void (*)(StateTable<K, V>&)>
  StateTable<K, V>& large_table(const std::string& name, Prepare prepare = [](StateTable<K, V>&) {}) {
    auto made = make_state_table<K, V>(name, scope_.ownership, tracking());
    auto& table = static_cast<StateTable<K, V>&>(*made);
    if (scope_.disk != nullptr) prepare(table);
    insert_large(name, std::move(made));
    return table;
  }

  /// As table(), for state that comes and goes by the bucket.
  template <Key K, Record V>
  BucketTable<K, V>& buckets(const std::string& name) {
    return declare(name, std::make_unique<BucketTable<K, V>>(name, scope_.ownership, tracking()));
  }

  /// Declares state of the task: ChunkKind::Split or ChunkKind::Union.
  template <Record T>
  std::vector<T>& list(const std::string& name, ChunkKind kind) {
    return declare(name, std::make_unique<ListState<T>>(name, kind, scope_.task, scope_.parallelism)).items;
  }

  /// Declares a text that says how other state is to be read, such as the size of windows. Returns what the checkpoint has instead, if
  /// that differs.
  std::optional<std::string> label(const std::string& name, const std::string& text);

  /// Declares state that is neither, under the name it writes into its chunks.
  template <class Made>
  Made& declare(const std::string& name, std::unique_ptr<Made> made) {
    Made& table = *made;
    insert(name, std::move(made));
    return table;
  }

  /// The same of a HotTable, which may go to disk.
  template <class Made>
  Made& declare_large(const std::string& name, std::unique_ptr<Made> made) {
    Made& table = *made;
    insert_large(name, std::move(made));
    return table;
  }
  /// Declares a list whose chunks have the name of a keyed table. Before that table.
  template <class Made>
  Made& declare_beside(const std::string& table, std::unique_ptr<Made> made) {
    return declare(name_beside(table), std::move(made));
  }
  /// The same of a plain Union list.
  template <Record T>
  std::vector<T>& list_beside(const std::string& table) {
    return declare_beside(table, std::make_unique<ListState<T>>(table, ChunkKind::Union, scope_.task, scope_.parallelism)).items;
  }

  /// Declares something that decides what is kept, so that a change can say what another value does. It is not stored.
  void setting(const std::string& name, std::string value, std::string effect);
  void setting(const std::string& name, StateSetting setting);
  /// Declares that the other state is complete even if it comes from a run without this table.
  void mark_optional(const std::string& table) { declared_.optional_tables.insert(table); }
  /// All that was declared.
  StateOutline outline() const;

  const StateScope& scope() const { return scope_; }

  /// Whether this run continues an earlier one in which the operator had state.
  bool restored() const { return has_restored_; }

  /// Names of stored tables that nothing declared. Call after the operator was opened.
  std::vector<std::string> unclaimed() const;
  void drop_unclaimed() { restored_.clear(); }

  // A successor is restored in rounds, each from a later checkpoint: begin_round (restore)* end_round.

  /// Forgets all lists, of which each checkpoint has the whole.
  void begin_round();
  /// Applies a chunk to its table, or keeps it until that is declared. Throws Failure when it cannot be read.
  void restore(StateChunk chunk);
  void end_round();

  void freeze(SnapshotMode mode, const SnapshotTerms& terms = {});
  /// True once every table has written its frozen content.
  bool write_some(std::size_t budget, const ChunkSink& sink);
  void discard();

  std::size_t memory_bytes() const;

  /// Null unless its scope has a disk.
  LargeTables* large_tables() const { return large_.get(); }

 private:
  SlotMarks::Tracking tracking() const { return scope_.checkpointed ? SlotMarks::Tracking::On : SlotMarks::Tracking::Off; }

  void insert(const std::string& name, std::unique_ptr<Table> table);
  void insert_large(const std::string& name, std::unique_ptr<Table> table);
  static std::string name_beside(const std::string& table) { return table + '\n'; }
  bool is_passed_over(const StateChunk& chunk);
  void warn_of_dropped_fields(const StateChunk& chunk);

  StateScope scope_;
  std::vector<StateChunk> restored_;
  bool has_restored_;
  std::map<std::string, std::unique_ptr<Table>> tables_;
  std::unique_ptr<LargeTables> large_;
  std::set<std::string> labels_;  // names of tables
  Table* restoring_ = nullptr;    // got the last chunk, and has not been told to finish
  StateOutline declared_;         // without the tables
  std::set<std::string> warned_;  // tables whose dropped fields were told
};

}  // namespace weir
