// The recent changes of a materialized view, per checkpoint, from which subscribers read at their own pace.
//
// The entries are stored in the view's own table, in the key group of their row. So they are checkpointed, rescaled and dropped with the
// rows. Their count is 0, which every other reader of the table, including release 0.17, takes for no row.
//
//   key   := row, 8 bytes: checkpoint * 2 + 1 if the view had a subscriber
//   value := 8 bytes: 0; 8 bytes: the change of the row's count
//
// The log may have gaps. Readers detect them by comparing digests (view_requests.hpp). Not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/base/hash.hpp>
#include <weir/dataflow/kept_view.hpp>
#include <weir/rows/row_table.hpp>
#include <weir/rows/view_requests.hpp>

namespace weir::rows {

/// How long a subscriber may lag or stay disconnected.
inline constexpr Duration kChangeRetention{300'000};

/// What `count` copies of a row add to a digest.
inline std::uint64_t digest_of_row(std::uint64_t hash, std::int64_t count) {
  return hash_join(0, hash) * static_cast<std::uint64_t>(count);
}

struct CountChange {
  Slot slot = 0;
  std::int64_t difference = 0;
};

class ViewLog {
 public:
  /// The table must outlive this object.
  explicit ViewLog(RowTable& table) : table_(table) {}
  ViewLog(const ViewLog&) = delete;
  ViewLog& operator=(const ViewLog&) = delete;

  static bool has_entry_in(const RowTable& table, Slot slot) { return table.value(slot).size() == sizeof(Value); }

  /// Takes over a restored entry.
  void adopt(Slot slot, ProcessingTime now);
  /// Logs the changes that lead up to a checkpoint.
  void append(CheckpointId checkpoint, const std::vector<CountChange>& changes, ProcessingTime now);
  /// Drops the changes that are too old or exceed the size limit.
  void trim(ProcessingTime now);
  /// Replaces the changes that were logged since the restore, up to a checkpoint, by their net effect. No subscriber may have a position
  /// among them. Returns the first checkpoint that can no longer be reached, or nothing if there is too little to gain.
  std::optional<CheckpointId> merge_until(CheckpointId checkpoint);

  void set_subscribed() { is_subscribed_ = true; }
  bool is_subscribed() const { return is_subscribed_; }

  /// Fills in the changes between `after` and the cut.
  CutSummary summarized(CheckpointId after, CutSummary cut) const;
  /// Appends a page with the net change of each row.
  void read(CheckpointId after, const ChangeRange& range, std::string& page);

 private:
  struct Value {
    std::int64_t count = 0;
    std::int64_t difference = 0;
  };
  struct Entry {
    std::uint32_t hash = 0;  // of the row
    Slot slot = 0;
  };
  /// The changes of one checkpoint.
  struct Segment {
    ProcessingTime logged;
    std::vector<Entry> entries = {};
    bool is_sorted = false;  // by hash
    std::uint64_t digest = 0;
    std::size_t bytes = 0;
  };

  using Segments = std::map<CheckpointId, Segment>;

  void add(CheckpointId checkpoint, const RowKey& row, std::int64_t difference, ProcessingTime now);
  void list(CheckpointId checkpoint, Slot slot, ProcessingTime now);
  Segments::iterator erase(Segments::iterator segment);
  std::string_view row_in(Slot slot) const;
  std::int64_t difference_in(Slot slot) const;

  RowTable& table_;
  Segments segments_;
  CheckpointId last_restored_ = 0;  // the newest of the restored segments
  std::size_t bytes_ = 0;
  bool is_subscribed_ = false;
  std::string key_;  // reused by add()
};

}  // namespace weir::rows
