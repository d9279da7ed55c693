// A checkpoint that falls inside a transaction of a source database shows a state that the database never had. A source that knows its
// transactions implements this interface in addition to Source<T>. It is called on the task's thread, between two reads.
#pragma once

#include <cstdint>

namespace weir {

/// How the records that a source has emitted so far relate to the transactions of its database.
enum class SourceConsistency : std::uint8_t {
  BetweenTransactions,  // they form a state that the database had
  InsideTransaction,    // the rest of a transaction follows, and a barrier should wait for it
  Copying,              // a snapshot of tables is incomplete; a checkpoint records its progress, but is not consistent
};

/// A read that reaches the end of a transaction must stop at the end of a transaction. Otherwise a busy source would never be between two.
class SourceTransactions {
 public:
  virtual ~SourceTransactions() = default;
  virtual SourceConsistency consistency() const = 0;
  /// How far this task has read its database's change log, or 0 if it reads none. Offsets of two readers of one log are comparable.
  virtual std::uint64_t log_offset() const { return 0; }
};

}  // namespace weir
