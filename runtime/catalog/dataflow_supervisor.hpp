// On the leader, suspends the failed views of a dataflow so that its other views continue, and completes the merges and catch-ups of
// interrupted statements. It acts through the same routes as a statement, so a change of the leader needs no handover. It has a
// thread of its own.
#pragma once

#include <cstdint>
#include <set>
#include <utility>

#include <weir/node/repeating_thread.hpp>
#include <weir/shell/cluster_catalog.hpp>
#include <weir/shell/script_server.hpp>
#include <weir/wire/view_reader_messages.hpp>

namespace weir::shell {

class DataflowSupervisor {
 public:
  /// Both arguments must outlive this object.
  DataflowSupervisor(const HttpRoutesOptions& routes, ScriptServer& scripts);

 private:
  void inspect();
  void continue_rejoin(std::uint64_t job);
  void handle_failure(const wire::ViewJob& stored);

  const HttpRoutesOptions& routes_;
  ScriptServer& scripts_;
  ClusterCatalog catalog_;
  std::uint64_t inspections_ = 0;
  std::set<std::pair<std::uint64_t, std::uint64_t>> handled_;  // failed jobs with their attempts
  std::set<std::pair<std::uint64_t, std::uint64_t>> handled_rejoins_;
  RepeatingThread thread_;
};

}  // namespace weir::shell
