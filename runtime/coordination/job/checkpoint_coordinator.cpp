#include <weir/coordination/checkpoint_coordinator.hpp>

#include <algorithm>
#include <utility>

namespace weir {

CheckpointCoordinator::CheckpointCoordinator(const JobShape& shape, CheckpointOptions options, std::string weir_version)
    : shape_(shape),
      options_(options),
      weir_version_(std::move(weir_version)),
      pace_(options.interval, options.adaptive ? CheckpointPace::Mode::Adaptive : CheckpointPace::Mode::Fixed) {}

void CheckpointCoordinator::start(CheckpointId newest, std::uint64_t attempt, ProcessingTime now) {
  running_ = true;
  followed_ = false;
  attempt_ = attempt;
  pending_.reset();
  complete_ = newest;
  last_id_ = std::max(last_id_, newest);
  parent_usable_ = false;  // restored tasks have frozen nothing yet
  auto [of, inherited] = std::exchange(inherited_, {});
  chains_ = of == newest ? std::move(inherited) : PartChains();
  chain_length_ = 0;
  pace_.start(now);
  newest_regular_ = newest;
  regular_at_ = now;
}

void CheckpointCoordinator::stop() {
  running_ = false;
  pending_.reset();
}

std::optional<Barrier> CheckpointCoordinator::tick(ProcessingTime now) {
  const std::optional<ProcessingTime> due = pace_.due();
  if (!running_ || pending_ || followed_ || !due || now < *due) return std::nullopt;
  const std::pair regular(newest_regular_, regular_at_);
  const std::optional<Barrier> barrier = trigger(Barrier::Mode::Aligned, now);
  if (now < regular.second + *interval()) std::tie(newest_regular_, regular_at_) = regular;
  return barrier;
}

std::optional<Barrier> CheckpointCoordinator::trigger(Barrier::Mode mode, ProcessingTime now, Barrier::Afterwards afterwards) {
  if (!running_ || pending_) return std::nullopt;
  const CheckpointId parent = next_is_full() ? 0 : complete_;
  full_required_ = false;
  const bool is_last_savepoint = mode == Barrier::Mode::Savepoint && afterwards == Barrier::Afterwards::End;  // no sink waits for it
  const bool can_be_base = parent != 0 || chains_.is_base(shape_);  // the first: for a table that has moved to disk since
  const bool has_base = !is_last_savepoint && complete_ > no_base_until_ && can_be_base;
  pending_ = Pending{{++last_id_, parent, mode, afterwards, has_base ? complete_ : 0}, now, {}, false};
  pace_.on_triggered(last_id_, now);
  newest_regular_ = last_id_;
  regular_at_ = now;
  return pending_->barrier;
}

std::optional<CheckpointId> CheckpointCoordinator::expire(ProcessingTime now) {
  if (!pending_ || pending_->committing || now < pending_->since + options_.timeout) return std::nullopt;
  const CheckpointId expired = pending_->barrier.checkpoint;
  abandon(expired);
  return expired;
}

std::optional<CommitRequest> CheckpointCoordinator::stored(std::uint32_t task, CheckpointId checkpoint, StoredParts parts) {
  if (!pending_ || pending_->barrier.checkpoint != checkpoint || pending_->committing) return std::nullopt;
  pending_->stored.insert_or_assign(task, std::move(parts));
  if (pending_->stored.size() < shape_.tasks.size()) return std::nullopt;
  pending_->committing = true;
  next_chains_ = chains_.extended(shape_, pending_->stored, followed_ ? PartChains::Swept::Kept : PartChains::Swept::Dropped);
  return CommitRequest{make_manifest(next_chains_)};
}

bool CheckpointCoordinator::committed(CheckpointId checkpoint, ProcessingTime now) {
  if (!pending_ || pending_->barrier.checkpoint != checkpoint || !pending_->committing) return false;
  const bool all_full = std::all_of(pending_->stored.begin(), pending_->stored.end(),
                                    [](const auto& entry) { return entry.second.mode == SnapshotMode::Full; });
  chain_length_ = all_full ? 0 : chain_length_ + 1;
  if (all_full) base_state_bytes_ = state_bytes_;
  chains_ = std::move(next_chains_);
  complete_ = checkpoint;
  parent_usable_ = true;
  pending_.reset();
  completed_at_ = now;
  return true;
}

void CheckpointCoordinator::abandon(CheckpointId checkpoint) {
  if (!pending_ || pending_->barrier.checkpoint != checkpoint) return;
  pending_.reset();
  parent_usable_ = false;  // what the tasks froze is lost: the next must be full
}

std::optional<ProcessingTime> CheckpointCoordinator::next_event() const {
  if (!running_) return std::nullopt;
  if (pending_ && pending_->committing) return std::nullopt;
  if (pending_) return pending_->since + options_.timeout;
  const std::optional<ProcessingTime> due = pace_.due();
  return followed_ || !due ? std::nullopt : std::optional(std::max(*due, completed_at_));
}

/// Whether the state has grown about as much as its chain, so that a full checkpoint would free little space.
bool CheckpointCoordinator::is_mostly_growth(const PartChains::Weight& weight) const {
  constexpr double kMaxChainPerState = 1.5;
  constexpr std::uint64_t kMaxDeltasPerBase = 4;  // because the size of the state is an estimate
  const bool includes_disk = chains_.is_base(shape_);
  if (base_state_bytes_ == 0 || includes_disk || weight.delta_bytes > kMaxDeltasPerBase * weight.base_bytes) return false;
  const double growth = static_cast<double>(state_bytes_) / static_cast<double>(base_state_bytes_);
  return static_cast<double>(weight.base_bytes + weight.delta_bytes) <= kMaxChainPerState * growth * static_cast<double>(weight.base_bytes);
}

/// A large base is renewed seldom, so that checkpoints cost about what has changed.
bool CheckpointCoordinator::wants_full() const {
  constexpr std::uint64_t kRenewedBytes = 4 << 20;   // of the base, on average for each checkpoint
  constexpr std::uint64_t kMostDeltaParts = 20'000;  // every manifest names them: a megabyte
  const PartChains::Weight weight = chains_.weight();
  if (weight.delta_bytes > weight.base_bytes && !is_mostly_growth(weight)) return true;
  return chain_length_ >= options_.longest_chain &&
         (chain_length_ >= weight.base_bytes / kRenewedBytes || weight.delta_parts > kMostDeltaParts);
}

Manifest CheckpointCoordinator::make_manifest(const PartChains& chains) const {
  Manifest manifest;
  manifest.checkpoint = pending_->barrier.checkpoint;
  manifest.job = shape_.job;
  manifest.attempt = attempt_;
  manifest.key_groups = shape_.key_groups;
  manifest.kind = pending_->barrier.mode == Barrier::Mode::Savepoint ? ManifestKind::Savepoint : ManifestKind::Checkpoint;
  manifest.weir_version = weir_version_;
  for (const ShapeVertex& vertex : shape_.vertices) {
    for (const ShapeOperator& op : vertex.operators) {
      manifest.operators.push_back({op.name, op.node, vertex.parallelism, chains.parts_of(op.node)});
    }
  }
  return manifest;
}

}  // namespace weir
