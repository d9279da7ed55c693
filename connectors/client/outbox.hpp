// The rows that a sink has staged and not yet published. The thread of its commit group publishes them in order (parcel_writer.hpp). The
// public functions are for the task's thread; the task is woken whenever their answers may have changed.
//
// In a job that keeps transactions whole, rows are *held* until a consistent checkpoint is taken. Too many held rows are spilled to the
// server. If that is impossible, they are published in several transactions, with a warning.
//
//   entries := due* waiting* held*          `waiting` for their checkpoint to complete
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <span>

#include <weir/connectors/commit_group.hpp>
#include <weir/connectors/database_session.hpp>
#include <weir/connectors/refused_rows.hpp>

namespace weir {

class LaneProgress;

/// A place in a lane; see publisher.hpp.
struct LanePlace {
  std::string lane;
  std::uint64_t generation = 0;  // greater than that of every lane in the checkpoint that the lane's task was restored from
  std::uint64_t number = 0;
};
WEIR_LAZY_RECORD(LanePlace, lane, generation, number);

/// The beginning of a lane that the server has, although a checkpoint lists its rows as unpublished; see delivered_lanes.hpp.
struct DeliveredLane {
  std::string lane;
  std::uint64_t number = 0;
  std::vector<std::string> notes = {};  // of refused rows (refusals.hpp), compressed; each offset is relative to the row's own piece
};
WEIR_LAZY_RECORD(DeliveredLane, lane, number, notes);

struct StagedRows {
  LanePlace place;
  std::string rows;
  std::string layout = {};    // the same for all of a lane; checkpoints of earlier releases have none
  std::uint64_t spilled = 0;  // if not 0, this stands for so many pieces up to `place`, whose rows are in the server's spill table
  bool held = false;          // in a checkpoint: the rows wait for a later, consistent one

  std::uint64_t after() const { return place.number - (spilled > 0 ? spilled : 1); }
  bool is_within(const LaneRange& range) const { return place.lane == range.lane && place.number <= range.number; }
};
WEIR_LAZY_RECORD(StagedRows, place, rows, layout, spilled, held);

/// Owned by the outbox and by the snapshot that is being written.
using SharedRows = std::shared_ptr<const StagedRows>;

struct OutboxOptions {
  ConnectPublisher connect;
  std::size_t parcel_bytes = 0;
  std::string lane;                  // of this task
  std::vector<SharedRows> restored;  // oldest first
  std::vector<LanePlace> others;     // the ends of restored lanes that other tasks publish

  std::vector<LanePlace> published = {};  // the ends of lanes that the restored checkpoint no longer has, since the server had them
  BadRows errors = BadRows::Fail;
  DescribeRow describe = {};
  std::string place = {};
  bool at_once = false;  // rows do not wait for their checkpoint

  bool whole = false;                         // the rows of a checkpoint are published in one transaction
  std::vector<std::string> interrupted = {};  // the lanes that have held rows in the restored checkpoint

  std::map<std::string, DeliveredLane> delivered = {};
};

/// Its destructor does not wait for unpublished rows: a checkpoint has them.
class Outbox {
 public:
  /// In place of a checkpoint, for held rows.
  static constexpr CheckpointId kHeld = UINT64_MAX;

  Outbox(OutboxOptions options, OperatorContext& context);
  ~Outbox();
  Outbox(const Outbox&) = delete;
  Outbox& operator=(const Outbox&) = delete;

  /// The rows wait until `checkpoint` or a later one is released; with 0 they do not wait.
  void add(StagedRows rows, CheckpointId checkpoint);
  void release(CheckpointId checkpoint);
  /// At a consistent checkpoint: the held rows now wait for it.
  void end_transaction(CheckpointId checkpoint, std::size_t buffer_bytes);
  /// At an inconsistent one: they stay held, unless they are too many and cannot be spilled.
  void continue_transaction(CheckpointId checkpoint, std::size_t buffer_bytes);
  /// Until end_transaction().
  void start_spilling(std::size_t buffer_bytes);
  std::vector<SharedRows> unpublished() const;
  /// The rows that the server has refused since the last call.
  std::vector<RefusedRow> take_refused();

  /// All of one moment, so that a refused row is either among the staged ones or has been given out.
  struct Snapshot {
    std::vector<SharedRows> staged;
    std::vector<RefusedRow> refused;
    std::vector<LanePlace> published;
    std::size_t held_pieces = 0;  // at the end of `staged`
  };
  Snapshot snapshot(CheckpointId checkpoint);
  /// The server shall never forget which of the unpublished rows it refuses: a savepoint has them, and may be restored at any time.
  void keep_refusals();

  struct Status {
    std::size_t bytes = 0;
    bool checking = false;            // the job starts for the first time, and the server has not answered yet
    std::optional<CheckpointId> due;  // of the oldest rows, if they are released
    bool has_refused = false;         // take_refused() would give some
    std::size_t held_bytes = 0;       // of `bytes`, which counts only rows in memory
    bool empty = true;
    bool makes_room = false;  // the thread has rows to publish or to spill
  };
  /// Throws what has ended the thread.
  Status status() const;

 private:
  friend class ParcelWriter;

  struct Entry {
    SharedRows staged;
    CheckpointId checkpoint = 0;
    bool kept = false;           // see keep_refusals()
    bool divisible = false;      // a transaction may end after it, although its checkpoint has more rows
    CheckpointId stored_in = 0;  // the newest snapshot that has it
  };
  /// A parcel of this task's lane that has left rows out, which the server remembers.
  struct Noted {
    LaneRange range;
    std::optional<CheckpointId> needless_from;  // the first checkpoint without its rows
  };

  void announce_lanes();
  std::vector<std::string> lanes() const;
  std::vector<SharedRows> rows_to_spill() const;
  /// Returns true if the rows before these were not spilled.
  bool replace_by_spilled(std::span<const SharedRows> pieces);

  // These need the thread's lock.
  bool is_due(const Entry& entry) const { return options_.at_once || entry.checkpoint <= shared_.released; }
  bool has_due() const { return !entries_.empty() && is_due(entries_.front()); }
  bool must_spill() const { return shared_.can_spill && spill_bytes_ && held_bytes_ > *spill_bytes_; }
  void push(Entry entry);
  void divide_above(std::size_t limit_bytes);
  void assign_held(CheckpointId checkpoint);
  void report_refusals(const std::string& lane, const std::vector<Refusal>& refusals);
  void remove_published(const LaneRange& range, std::vector<RefusedRow> refused);

  OutboxOptions options_;  // its lists belong to the thread
  const std::string sink_;
  const std::shared_ptr<CommitGroup> group_;  // owned with the group's other outboxes
  ServerThread& thread_;
  LaneProgress* const progress_;  // may be null

  // Guarded by the thread's lock.
  CommitGroup::Shared& shared_;
  std::deque<Entry> entries_;
  std::size_t bytes_ = 0;
  std::size_t held_bytes_ = 0;
  std::optional<std::size_t> spill_bytes_;  // while spilling: how many held bytes may stay in memory
  bool divides_ = false;                    // the current source transaction is published in parts
  std::vector<RefusedRow> refused_;
  std::vector<Noted> noted_;
  std::vector<LanePlace> published_;
};

}  // namespace weir
