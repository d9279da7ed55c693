// The part of a mirror's source that does not depend on its product: it answers `weir mirror` and `weir verify`, puts commands and repairs
// into the stream, and starts verifications. For the task's thread.
#pragma once

#include <weir/connectors/reader_mailbox.hpp>
#include <weir/connectors/source_options.hpp>
#include <weir/dataflow/mirror_endpoint.hpp>

namespace weir::databases {

class ChangeWatch;
class Verifier;

/// What the product's source supplies.
struct MirrorSource {
  /// As of the records that were emitted. A table is following, copying, held or skipped.
  std::function<std::vector<api::MirrorTableInfo>()> tables;
  std::function<std::size_t()> count_held;
  /// These two are called on another thread; see VerifyLinks.
  ConnectReader connect;
  std::function<bool(const TableDefinition&)> is_own;
};

class MirrorControl final : private MirrorEndpoint {
 public:
  /// Declares state, so every task must make one when it begins. The source's reader thread owns the mailbox too.
  MirrorControl(MirrorSourceOptions options, MirrorSource source, std::shared_ptr<ReaderMailbox> mailbox, OperatorContext& context);
  ~MirrorControl() override;
  MirrorControl(const MirrorControl&) = delete;
  MirrorControl& operator=(const MirrorControl&) = delete;

  /// Call it at the beginning of every read, and emit the records before any others.
  std::vector<DatabaseChange> take_records();
  /// Takes all other records that the source emits.
  void observe(const DatabaseChange& change);

 private:
  MirrorReport answer(const api::MirrorCommand* command) override;
  Result<void> execute(const api::MirrorCommand& command, const std::vector<api::MirrorTableInfo>& all);
  Result<void> verify(const api::MirrorCommand& command, const std::vector<api::MirrorTableInfo>& tables);
  void change_state(const std::string& action, const api::MirrorTableInfo& table);
  void tend(ProcessingTime now);
  void store_verification();
  void start_due_verifications(ProcessingTime now);
  std::optional<api::VerificationInfo> latest_verification() const;

  const MirrorSourceOptions options_;
  const MirrorSource source_;
  const std::shared_ptr<ReaderMailbox> mailbox_;
  OperatorContext& context_;
  std::vector<api::VerificationInfo>& verified_;  // the latest verification that has ended; in the state
  std::vector<DatabaseChange> commands_;
  ProcessingTime next_tending_;
  std::optional<ProcessingTime> sweep_began_;  // of the suspicions that the verifier has
  ProcessingTime next_sweep_;
  const std::unique_ptr<ChangeWatch> watch_;
  std::unique_ptr<Verifier> verifier_;  // null without a target
};

}  // namespace weir::databases
