#include <weir/lake/table_committer.hpp>

#include <algorithm>
#include <ranges>

#include <weir/base/operator_warning.hpp>
#include <weir/dataflow/job_completion.hpp>
#include <weir/dataflow/late_publishing.hpp>
#include <weir/dataflow/task_services.hpp>
#include <weir/lake/commit_markers.hpp>
#include <weir/lake/library.hpp>

namespace weir::lake {

TableCommitter::TableCommitter(SinkOptions options, OperatorContext& context, std::vector<CommitterState> restored)
    : options_(std::move(options)),
      context_(context),
      id_((context.checkpointed() ? kJobMarkers : kBatchMarkers) + random_uuid()),
      thread_(context) {
  for (CommitterState& state : restored) {
    for (PendingCommit& commit : state.commits) waiting_.emplace_back(Waiting{std::move(commit)}).commit.restored = true;
    std::ranges::move(state.held, std::back_inserter(held_));
    has_overwritten_ |= state.has_overwritten;
  }
  thread_.end_checking();  // the writers check the table
  thread_.start([this] { options_.naming_table([this] { serve(); }); });
}

void TableCommitter::add(FileSet files, std::uint32_t sink) {
  // A key can recur in a later flush of its task, and in another sink. It changes its task only at a checkpoint.
  const std::array group{flushes_[{sink, files.task}]++, sink, files.owns_keys ? 0 : files.task};
  open_[group].push_back(std::move(files));
}

void TableCommitter::seal(CheckpointId checkpoint) {
  for (auto& [order, group] : std::exchange(open_, {})) held_.push_back(std::move(group));
  flushes_.clear();
  const bool overwrites = options_.overwrites && !has_overwritten_;
  const bool ends_input = input_ended_ && (overwrites ? finishes_job(context_) : context_.last_snapshot());
  if (overwrites ? !context_.last_snapshot() : held_.empty() && !ends_input) return;
  if (overwrites && !ends_input)
    return warn(context_.name(), "the job stops before the end of its input, so INSERT OVERWRITE has not changed the table");
  has_overwritten_ |= overwrites;
  number_ = std::max(number_ + 1, now_ms());
  waiting_.push_back({{id_, number_, std::exchange(held_, {}), overwrites}, checkpoint, ends_input});
}

std::vector<CommitterState> TableCommitter::snapshot(CheckpointId checkpoint) {
  const auto lock = thread_.lock();
  seal(checkpoint);
  const bool is_savepoint = context_.task_services().is_savepoint();
  CommitterState state{.held = held_, .has_overwritten = has_overwritten_};
  for (const Waiting& waiting : waiting_) {
    if (!waiting.commit.is_empty()) state.commits.emplace_back(waiting.commit).in_savepoint |= is_savepoint;
  }
  if (state.commits.empty() && held_.empty() && !has_overwritten_) return {};
  return {std::move(state)};
}

void TableCommitter::on_complete(CheckpointId checkpoint) {
  const auto lock = thread_.lock();
  token_ = fencing_token(context_);
  released_ =
      std::max<std::size_t>(released_, std::ranges::count_if(waiting_, [&](const Waiting& one) { return one.checkpoint <= checkpoint; }));
  thread_.notify();
  if (!waiting_.empty() && waiting_.front().checkpoint <= checkpoint) still_publishing(context_);
}

std::vector<const PendingCommit*> TableCommitter::due() const {
  constexpr std::size_t kMostCheckpoints = 50;  // bounds the size of a commit after an outage
  std::vector<const PendingCommit*> commits;
  for (std::size_t i = 0; i < std::min(released_, kMostCheckpoints); ++i) {
    if (i > 0 && (waiting_[i].commit.overwrites || commits.front()->overwrites)) break;
    commits.push_back(&waiting_[i].commit);
  }
  return commits;
}

void TableCommitter::commit(std::vector<const PendingCommit*> commits, const FencingToken& token) {
  std::erase_if(commits, [](const PendingCommit* pending) { return pending->is_empty(); });
  if (commits.empty()) return;
  if (!log_) log_ = options_.open(thread_.stop());
  commit_once(*log_, options_, commits, thread_.stop(), token);
  std::size_t files = 0;
  for (const PendingCommit* pending : commits) {
    for (const FileSet& set : pending->groups | std::views::join) files += set.files.size();
  }
  if (compactor_) compactor_->committed(files);
}

void TableCommitter::serve() {
  for (auto lock = thread_.lock(); thread_.await(lock, [&] { return released_ > 0; }); lock.lock()) {
    const std::vector<const PendingCommit*> commits = due();
    const bool ends_input = waiting_[commits.size() - 1].ends_input;
    const FencingToken token = token_;
    lock.unlock();
    commit(commits, token);
    if (ends_input && compactor_) compactor_->finish(thread_.stop());
    lock.lock();
    waiting_.erase(waiting_.begin(), waiting_.begin() + std::ssize(commits));
    released_ -= commits.size();
    lock.unlock();
    thread_.answered();
  }
}

}  // namespace weir::lake
