// The external systems to which one task writes its numbered rows: a transactional sink, and a keyed sink that does not fence older
// attempts. No partition separates a worker from them.
#pragma once

#include <vector>

#include "journal.hpp"

namespace weir::testing::cluster {

/// The content of a checkpoint part.
struct TaskState {
  std::uint64_t rows = 0;
  std::vector<std::size_t> prepared;  // uncommitted transactions, oldest first
};

class Sink {
 public:
  Sink(Journal& journal, std::string name) : journal_(journal), name_(std::move(name)) {}

  /// Aborts the transactions that the restored state does not have.
  void open(std::uint64_t attempt, const TaskState& restored);
  void upsert(std::uint64_t attempt);
  /// Adds a transaction with the next rows to the state.
  void prepare(TaskState& state, std::uint64_t checkpoint, ProcessingTime now);
  /// Commits the state's transactions up to a checkpoint. Repeating a commit is harmless.
  void commit(TaskState& state, std::uint64_t checkpoint);

  /// When the newest committed transaction was prepared.
  ProcessingTime published_until() const { return published_until_; }

 private:
  struct Transaction {
    enum class State : std::uint8_t { Prepared, Committed, Aborted };
    std::uint64_t checkpoint = 0;
    std::uint64_t first_row = 0;
    std::uint64_t end_row = 0;
    ProcessingTime prepared_at;
    State state = State::Prepared;
  };

  Journal& journal_;
  std::string name_;
  std::vector<Transaction> transactions_;
  std::uint64_t rows_ = 0;
  std::uint64_t newest_attempt_ = 0;
  ProcessingTime published_until_;
};

}  // namespace weir::testing::cluster
