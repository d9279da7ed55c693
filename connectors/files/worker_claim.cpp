#include <weir/connectors/worker_claim.hpp>

#include <utility>

namespace weir {

void WorkerClaim::open(OperatorContext& context, const WrittenFiles& files) {
  context_ = &context;
  if (const auto job = context.attempt().job; job != 0) lock_ = OutputLock::of_worker(context.name(), files, job);
}

void WorkerClaim::before_snapshot(CheckpointId checkpoint) {
  last_ = context_->last_snapshot() ? std::optional(checkpoint) : std::nullopt;  // the job continues when that one fails
}

void WorkerClaim::on_complete(CheckpointId checkpoint) {
  if (lock_ && last_ && checkpoint >= *last_) std::exchange(lock_, nullptr)->remove();
}

}  // namespace weir
