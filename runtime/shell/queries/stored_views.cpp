#include <weir/shell/stored_views.hpp>

#include <algorithm>

#include <weir/actors/part_names.hpp>
#include <weir/base/clock.hpp>
#include <weir/base/error_codes.hpp>
#include <weir/base/hex.hpp>
#include <weir/base/http_status.hpp>
#include <weir/coordination/deal_rows.hpp>
#include <weir/dataflow/premises.hpp>
#include <weir/rows/view_rows.hpp>
#include <weir/rows/view_store.hpp>
#include <weir/state/part_list.hpp>

namespace weir::shell {
namespace {

constexpr std::size_t kMostStoredViewBytes = std::size_t{1} << 30;
constexpr Duration kStoredViewLife{300'000};
constexpr Duration kStoredErrorLife{10'000};  // so that a checkpoint that cannot be read does not delay every survey
constexpr Duration kStoredLoadSlice{2000};    // then the query checks its limits, and its next attempt continues
constexpr const char* kStoredRowsTable = "rows";

}  // namespace

struct StoredViews::Description {
  struct View {
    std::string columns;
    std::vector<PartReference> parts;  // in the order in which they are applied
  };
  std::map<std::string, View> views = {};
  std::uint32_t key_groups = 0;
  std::int64_t completed_ms = 0;
  std::string error = {};
  bool may_recover = false;
  ProcessingTime expires = {};
};

struct StoredViews::LoadedView {
  LoadedView(std::shared_ptr<const Description> of_job, const std::string& name)
      : job(std::move(of_job)), stored(job->views.at(name)), store(state, kStoredRowsTable, rows::unpacked_columns(stored.columns)) {}

  std::shared_ptr<const Description> job;
  const Description::View& stored;
  OperatorState state{StateScope()};
  rows::ViewStore store;
  std::size_t loaded_parts = 0;
  bool is_loaded = false;
  ProcessingTime used = {};
};

StoredViews::StoredViews(const ViewAccess& access) : access_(access) {}
StoredViews::~StoredViews() = default;

SurveyedJob StoredViews::describe(const wire::ViewJob& job) {
  SurveyedJob described{.id = job.id, .name = job.name, .cut = job.checkpoint, .has_failed = true};
  described.notice = described.title() + " has failed, so its views show its last checkpoint and no longer change";
  if (!job.is_cut) described.notice += "; that checkpoint was not aligned, so updates may be only partly applied";
  const std::shared_ptr<const Description> stored = description_of({job.id, job.checkpoint});
  described.age_ms = static_cast<std::uint64_t>(std::max<std::int64_t>(0, SystemClock().now().ms - stored->completed_ms));
  for (const auto& [name, view] : stored->views)
    described.views.push_back({name, view.columns, {{.partitioning = rows::packed_partitioning({})}}});
  if (stored->error.empty()) return described;
  const std::string refusal = described.title() + " has failed, and its views cannot be read from its last checkpoint: " + stored->error;
  const ErrorCode code = stored->may_recover ? error_codes::kJobIdle : error_codes::kJobFailed;
  for (const std::string& name : job.views) described.views.push_back({.name = name, .refusal = refusal, .refusal_code = code});
  return described;
}

std::shared_ptr<const StoredViews::Description> StoredViews::description_of(const JobCheckpoint& wanted) {
  const std::lock_guard lock(descriptions_mutex_);
  std::erase_if(descriptions_, [now = steady_now()](const auto& entry) { return entry.second->expires < now; });
  if (const auto known = descriptions_.find(wanted); known != descriptions_.end()) return known->second;
  Description description;
  try {
    description = read_description(wanted);
  } catch (const ViewUnavailable& unavailable) {
    description = {.error = unavailable.what(), .may_recover = true};
  } catch (const Failure& failure) {
    description.error = failure.what();
  }
  description.expires = steady_now() + (description.error.empty() ? kStoredViewLife : kStoredErrorLife);
  return descriptions_[wanted] = std::make_shared<const Description>(std::move(description));
}

StoredViews::Description StoredViews::read_description(const JobCheckpoint& wanted) const {
  const auto& [job, checkpoint] = wanted;
  const LeaderAnswer answer = access_.ask_leader(std::string(wire::kViewJobsPath) + "/" + std::to_string(job));
  if (answer.status != http::kOk) throw ViewUnavailable(std::string("the leader does not respond") + kTryAgain);
  Manifest manifest = decode_manifest(as_span(answer.body)).or_throw();
  if (manifest.checkpoint != checkpoint) throw ViewUnavailable(std::string("the job has been started again") + kTryAgain);
  const auto read_list = [&](const ChunkId& list) {
    const Result<wire::PartsRead> read = access_.read_parts(wanted.first, {.parts = {name_of_part(list)}});
    if (!read) throw ViewUnavailable(read.error().message + kTryAgain);
    return chunks_of_parts(read->parts).at(0).bytes;
  };
  manifest = expand_part_lists(std::move(manifest), read_list).or_throw();
  Description description{.key_groups = manifest.key_groups, .completed_ms = manifest.completed_ms};
  for (const OperatorParts& stored : manifest.operators) {
    std::vector<StateChunk> signature;
    std::vector<PartReference> parts;
    for (const PartReference& part : stored.parts) {
      if (part.table == premises::kTable && part.rows > 0) signature.push_back(read_chunk(job, part));
      if (is_keyed(part.kind)) parts.push_back(part);
    }
    std::ranges::stable_partition(parts, &PartReference::is_inherited);
    OperatorState state(StateScope(), std::move(signature));
    for (std::string_view entry : state.list<std::string>(premises::kTable, ChunkKind::Union)) {
      if (!entry.starts_with(rows::kStoredViewColumns)) continue;
      entry.remove_prefix(rows::kStoredViewColumns.size());
      const std::size_t line = entry.find('\n');
      description.views[std::string(entry.substr(line + 1))] = {parse_hex(entry.substr(0, line)).value_or(""), parts};
    }
  }
  if (description.views.empty()) throw Failure("it was written by a release before 0.18; resume the job to read them");
  return description;
}

StateChunk StoredViews::read_chunk(std::uint64_t job, const PartReference& part) const {
  const Result<wire::PartsRead> read = access_.read_parts(job, {.parts = {name_of_part(part.chunk)}});
  if (!read) throw ViewUnavailable(read.error().message + kTryAgain);
  return {part.table, part.kind, part.schema, unpack(as_span(read->parts.at(0).bytes)).or_throw()};
}

wire::TaskViews StoredViews::answer(const wire::ViewQuestion& question) {
  const std::lock_guard lock(loaded_mutex_);
  const std::pair key{JobCheckpoint{question.job, question.checkpoint}, question.view};
  if (!loaded_.contains(key)) {
    std::shared_ptr<const Description> job = description_of(key.first);
    if (!job->error.empty()) throw ViewUnavailable(job->error);
    loaded_.emplace(key, std::make_unique<LoadedView>(std::move(job), question.view));
  }
  LoadedView& view = *loaded_.at(key);
  view.used = steady_now();
  if (!view.is_loaded && !load(view, question)) {
    loaded_.erase(key);
    throw Failure("job " + std::to_string(question.job) + " has failed, and " + question.view +
                  " exceeds the 1 GiB that a node loads from checkpoints; resume the job to read it");
  }
  ViewPage page = view.store.read({question.checkpoint, question.from, question.filter}, view.used).value();
  return {.has_page = true, .rows = std::move(page.rows), .next = page.next};
}

/// Returns false if the view is too large.
bool StoredViews::load(LoadedView& view, const wire::ViewQuestion& question) {
  for (; view.loaded_parts < view.stored.parts.size(); ++view.loaded_parts) {
    if (steady_now() - view.used > kStoredLoadSlice)
      throw ViewUnavailable(question.view + " is being loaded from the last checkpoint of its failed job" + kTryAgain);
    const PartReference& part = view.stored.parts[view.loaded_parts];
    StateChunk chunk = read_chunk(question.job, part);
    if (part.is_inherited) chunk = owned_rows(chunk, {part.groups, view.job->key_groups});
    chunk.table = kStoredRowsTable;
    view.state.restore(std::move(chunk));
    if (!make_room(view)) return false;
  }
  view.store.on_barrier(question.checkpoint, view.used);
  view.store.on_cut(question.checkpoint, view.used);
  view.is_loaded = true;
  return true;
}

/// Drops the least recently used views.
bool StoredViews::make_room(const LoadedView& kept) {
  while (true) {
    std::size_t bytes = 0;
    for (const auto& [key, view] : loaded_) bytes += view->store.table().memory_bytes();
    if (bytes <= kMostStoredViewBytes || loaded_.size() == 1) return bytes <= kMostStoredViewBytes;
    loaded_.erase(std::ranges::min_element(loaded_, {},
                                           [&](const auto& entry) { return std::pair(entry.second.get() == &kept, entry.second->used); }));
  }
}

void StoredViews::drop_unused() {
  const std::unique_lock lock(loaded_mutex_, std::try_to_lock);
  if (lock) std::erase_if(loaded_, [now = steady_now()](const auto& entry) { return now - entry.second->used > kStoredViewLife; });
}

}  // namespace weir::shell
