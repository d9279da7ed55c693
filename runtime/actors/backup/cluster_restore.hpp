// Restores a backup into an empty cluster:
//
//   restore := inspect  take over  [RestoreCluster logged]
//
// Nothing is fenced unless all of the backup can be read, and the cluster changes with one command. So an interrupted restore can be
// repeated, also in another cluster. Part of the ClusterBackup.
#pragma once

#include <weir/actors/backup_context.hpp>
#include <weir/actors/restore_plan.hpp>

namespace weir::backup {

struct RestoreError : Error {
  bool may_pass = false;  // the same request may succeed soon
};

class ClusterRestore {
 public:
  using Done = std::function<void(const Result<api::RestoreInfo, RestoreError>&)>;

  explicit ClusterRestore(const BackupContext& context) : context_(context) {}
  ~ClusterRestore();
  ClusterRestore(const ClusterRestore&) = delete;
  ClusterRestore& operator=(const ClusterRestore&) = delete;

  /// A request that equals the running one gets its result, so that a client can wait for longer than one response may take.
  void start(api::RestoreRequest request, Done done);

 private:
  void on_inspected(const FoundBackup& found);
  void log(const FoundBackup& found);
  RestorePlan plan(const FoundBackup& found) const;
  void run(std::function<FoundBackup()> work, void (ClusterRestore::*next)(const FoundBackup&));
  void finish(const Result<api::RestoreInfo, RestoreError>& result);

  const BackupContext& context_;
  api::RestoreRequest request_;
  std::vector<Done> waiting_;
  const std::shared_ptr<int> alive_ = std::make_shared<int>();  // the only owner; the log's callback holds a weak_ptr
  StorageThread thread_{context_.post};
};

}  // namespace weir::backup
