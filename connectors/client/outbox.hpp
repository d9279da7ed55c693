// The rows that a sink has staged and not yet published, and the thread that publishes them in order. The thread tries again for as long as
// the server is away. All functions are for the task's thread; the task is woken whenever their answers may have changed.
#pragma once

#include <deque>
#include <optional>

#include <weir/connectors/publisher.hpp>
#include <weir/connectors/refused_rows.hpp>
#include <weir/connectors/server_thread.hpp>

namespace weir {

/// A place in a lane; see publisher.hpp.
struct LanePlace {
  std::string lane;
  std::uint64_t generation = 0;  // greater than that of every lane in the checkpoint that the lane's task was restored from
  std::uint64_t number = 0;
};
WEIR_LAZY_RECORD(LanePlace, lane, generation, number);

struct StagedRows {
  LanePlace place;
  std::string rows;
  std::string layout = {};  // the same for all of a lane; checkpoints of earlier releases have none
};
WEIR_LAZY_RECORD(StagedRows, place, rows, layout);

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
};

/// Its destructor does not wait for unpublished rows: a checkpoint has them.
class Outbox {
 public:
  Outbox(OutboxOptions options, OperatorContext& context);

  /// The rows wait until `checkpoint` or a later one is released; with 0 they do not wait.
  void add(StagedRows rows, CheckpointId checkpoint);
  void release(CheckpointId checkpoint);
  std::vector<SharedRows> unpublished() const;
  /// The rows that the server has refused since the last call.
  std::vector<RefusedRow> take_refused();

  /// All of one moment, so that a refused row is either among the staged ones or has been given out.
  struct Snapshot {
    std::vector<SharedRows> staged;
    std::vector<RefusedRow> refused;
    std::vector<LanePlace> published;
  };
  Snapshot snapshot(CheckpointId checkpoint);
  /// The server shall never forget which of the unpublished rows it refuses: a savepoint has them, and may be restored at any time.
  void keep_refusals();

  struct Status {
    std::size_t bytes = 0;
    bool checking = false;            // the job starts for the first time, and the server has not answered yet
    std::optional<CheckpointId> due;  // of the oldest rows, if they are released
    bool has_refused = false;         // take_refused() would give some
  };
  /// Throws what has ended the thread.
  Status status() const;

 private:
  struct Entry {
    SharedRows staged;
    CheckpointId checkpoint = 0;
    bool kept = false;  // see keep_refusals()
  };
  /// A transaction of this task's lane that has left rows out, which the server remembers.
  struct Noted {
    std::uint64_t after = 0;
    std::optional<CheckpointId> needless_from;  // the first checkpoint without its rows
  };

  void serve();
  std::vector<std::string> lanes() const;
  bool is_due(const Entry& entry) const { return options_.at_once || entry.checkpoint <= released_; }
  bool has_due() const { return !entries_.empty() && is_due(entries_.front()); }
  void look_for_lost_rows(Publisher& publisher);
  std::vector<SharedRows> await_due();
  bool await_older_lanes(Publisher& publisher, std::uint64_t generation);
  Parcel parcel_of(const std::vector<SharedRows>& due) const;
  void publish(Publisher& publisher, const Parcel& parcel);
  std::optional<RefusedRow> refused_row(const Refusal& refusal, const std::vector<SharedRows>& staged) const;
  void remove_published(const Parcel& parcel, std::uint64_t marker, std::vector<RefusedRow> refused);

  OutboxOptions options_;
  const std::string sink_;
  bool looked_ = false;  // for lost rows; the thread's

  // Guarded by the thread's lock.
  std::deque<Entry> entries_;
  std::size_t bytes_ = 0;
  CheckpointId released_ = 0;
  std::vector<RefusedRow> refused_;
  std::vector<Noted> noted_;
  std::vector<LanePlace> published_;

  ServerThread thread_;
};

}  // namespace weir
