// The requests for the thread that reads the log of a mirror's source, and what that thread tells the verifier. Any thread.
#pragma once

#include <deque>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include <weir/connectors/database_change.hpp>

namespace weir::databases {

struct ReaderRequest {
  enum class Kind : std::uint8_t {
    Copy,  // suspend the table, and copy it again in the background
    Skip,  // suspend it until the next Copy
    Mark,  // wait until queries see all that was read, read the log up to its present end, and emit `mark`
  };

  Kind kind;
  std::string table = {};  // TableDefinition::id()
  DatabaseChange mark = {};
};

/// How a target may differ after a cascade that it cannot repeat exactly. The later one includes the earlier.
enum class Suspicion : std::uint8_t {
  Orphans,  // the source's collation has matched more child rows than the target's
  AnyRow,   // it has changed a virtual column, or came from a table that is not mirrored
};

class ReaderMailbox {
 public:
  void post(ReaderRequest request) {
    const std::scoped_lock lock(mutex_);
    requests_.push_back(std::move(request));
  }
  /// A request stays until the reader has passed its effects to the task, because the connection may break before.
  std::optional<ReaderRequest> next() const {
    const std::scoped_lock lock(mutex_);
    return requests_.empty() ? std::nullopt : std::optional(requests_.front());
  }
  void done() {
    const std::scoped_lock lock(mutex_);
    requests_.pop_front();
  }

  void suspect(const std::string& table, Suspicion suspicion) {
    const std::scoped_lock lock(mutex_);
    Suspicion& known = suspicions_[table];
    known = std::max(known, suspicion);
  }
  std::map<std::string, Suspicion> take_suspicions() {
    const std::scoped_lock lock(mutex_);
    return std::exchange(suspicions_, {});
  }

  /// The server whose log is read; see server_identity_query(). Empty before the first connection.
  std::string server() const {
    const std::scoped_lock lock(mutex_);
    return server_;
  }
  void set_server(std::string server) {
    const std::scoped_lock lock(mutex_);
    server_ = std::move(server);
  }

 private:
  mutable std::mutex mutex_;
  std::deque<ReaderRequest> requests_;
  std::map<std::string, Suspicion> suspicions_;
  std::string server_;
};

}  // namespace weir::databases
