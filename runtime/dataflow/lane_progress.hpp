// A checkpoint can hold rows that a sink has not published yet. After a restore, one task publishes each lane of such rows
// (connectors/client/publisher.hpp), while their keys may belong to any task. The other tasks must wait for it, or an old row becomes the
// last one of its key. Not every server can store a marker, so the tasks ask each other:
//
//   waiting task ── wanted(lane, number) ──▶ job ──▶ all tasks
//   lane's task ── published(lane, number) ──▶ job ──▶ all tasks          once it has published the lane up to that number
//
// The job only relays. A notice can be lost when the leader changes, so a waiting task repeats its question. A live change can
// replace the lane's task while the waiting task stays. A later task then answers for the lanes that its checkpoint no longer has.
//
// An answer carries the sink's notes on rows that were published while a checkpoint in progress still has them as unpublished.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include <weir/base/time.hpp>
#include <weir/dataflow/element.hpp>
#include <weir/record/record.hpp>

namespace weir {

struct LaneNotice {
  std::string sink;
  std::uint64_t attempt = 0;  // in which the sender was started
  std::map<std::string, std::uint64_t> wanted = {};
  std::map<std::string, std::uint64_t> published = {};
  std::map<std::string, std::vector<std::string>> notes = {};

  bool empty() const { return wanted.empty() && published.empty(); }
};
WEIR_LAZY_RECORD(LaneNotice, sink, attempt, wanted, published, notes);

/// One task's side of the protocol, for one sink. Any thread.
class LaneProgress {
 public:
  static constexpr Duration kAnswerInterval{50};  // all tasks ask at about the same time, and one answer reaches them all

  /// A task that starts while some nodes cannot relay notices must not wait. It still answers the tasks that start later.
  enum class Role : std::uint8_t { AsksAndAnswers, OnlyAnswers };

  LaneProgress(std::string sink, std::uint64_t attempt, Role role = Role::AsksAndAnswers)
      : role_(role), unsent_{std::move(sink), attempt} {}

  bool may_ask() const { return role_ == Role::AsksAndAnswers; }

  // For the sink, which wakes its task so that notices are sent.
  /// Names a lane that has unpublished rows in the restored checkpoint, in any task.
  void add_restored(const std::string& lane);
  /// Records the progress of a lane of this task, beginning with 0.
  void set_published(const std::string& lane, std::uint64_t number);
  /// Call it before set_published(). The note is part of all answers until the checkpoint or a later one is complete.
  void add_note(const std::string& lane, CheckpointId checkpoint, std::string note);
  void on_complete(CheckpointId checkpoint);
  /// Does nothing if the answer has arrived.
  void ask(const std::string& lane, std::uint64_t number);
  bool has_reached(const std::string& lane, std::uint64_t number) const;
  std::vector<std::string> received_notes(const std::string& lane) const;

  // For the task's actor.
  void receive(const LaneNotice& notice, ProcessingTime now);
  /// Returns what must be sent to all tasks.
  LaneNotice take_notice(ProcessingTime now);

 private:
  struct OwnLane {
    std::uint64_t published = 0;
    std::uint64_t wanted = 0;  // 0 if no question is pending
    ProcessingTime quiet_until = {};
    std::multimap<CheckpointId, std::string> notes = {};
  };

  const Role role_;
  mutable std::mutex mutex_;
  std::map<std::string, OwnLane> own_;
  std::set<std::string> restored_;
  std::map<std::string, std::uint64_t> answers_;
  std::map<std::string, std::vector<std::string>> received_notes_;
  LaneNotice unsent_;
};

}  // namespace weir
