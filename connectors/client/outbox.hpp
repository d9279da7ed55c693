// The rows that a sink has staged and not yet published, and the thread that publishes them in order. The thread tries again for as long as
// the server is away. All functions are for the task's thread; the task is woken whenever their answers may have changed.
#pragma once

#include <deque>
#include <optional>

#include <weir/connectors/publisher.hpp>
#include <weir/connectors/server_thread.hpp>

namespace weir {

/// A place in a lane; see publisher.hpp.
struct LanePlace {
  std::string lane;
  std::uint64_t generation = 0;  // greater than that of every lane in the checkpoint that the lane's task was restored from
  std::uint64_t number = 0;
};
WEIR_RECORD(LanePlace, lane, generation, number);

struct StagedRows {
  LanePlace place;
  std::string rows;
};
WEIR_RECORD(StagedRows, place, rows);

/// Owned by the outbox and by the snapshot that is being written.
using SharedRows = std::shared_ptr<const StagedRows>;

struct OutboxOptions {
  ConnectPublisher connect;
  std::size_t parcel_bytes = 0;
  std::string lane;                  // of this task
  std::vector<SharedRows> restored;  // oldest first
  std::vector<LanePlace> others;     // the ends of restored lanes that other tasks publish
};

/// Its destructor does not wait for unpublished rows: a checkpoint has them.
class Outbox {
 public:
  Outbox(OutboxOptions options, OperatorContext& context);

  /// The rows wait until `checkpoint` or a later one is released; with 0 they do not wait.
  void add(StagedRows rows, CheckpointId checkpoint);
  void release(CheckpointId checkpoint);
  std::vector<SharedRows> unpublished() const;

  struct Status {
    std::size_t bytes = 0;
    bool checking = false;            // the job starts for the first time, and the server has not answered yet
    std::optional<CheckpointId> due;  // of the oldest rows, if they are released
  };
  /// Throws what has ended the thread.
  Status status() const;

 private:
  struct Entry {
    SharedRows staged;
    CheckpointId checkpoint = 0;
  };

  void serve();
  std::vector<std::string> lanes() const;
  bool has_due() const { return !entries_.empty() && entries_.front().checkpoint <= released_; }
  std::vector<SharedRows> await_due();
  bool await_older_lanes(Publisher& publisher, std::uint64_t generation);
  void remove_published(const std::string& lane, std::uint64_t marker);

  OutboxOptions options_;
  const std::string sink_;

  // Guarded by the thread's lock.
  std::deque<Entry> entries_;
  std::size_t bytes_ = 0;
  CheckpointId released_ = 0;

  ServerThread thread_;
};

}  // namespace weir
