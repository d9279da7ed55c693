#include <weir/actors/cluster_records.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>

namespace weir::backup {
namespace {

constexpr Duration kRecordRetry{1000};
constexpr Duration kRecordRewrite{300'000};  // in case somebody has deleted objects

}  // namespace

std::map<std::string, StorageLocation> ClusterRecords::wanted_directories() const {
  std::map<std::string, StorageLocation> wanted;
  if (!context_.defaults.location.empty()) wanted[context_.defaults.location.url] = context_.defaults.location;
  for (const auto& [job, storage] : context_.storages) {
    if (storage.has_record && (!storage.settings.empty() || !wanted.contains(storage.directory)))
      wanted[storage.directory] = directory_of(storage);
  }
  return wanted;
}

void ClusterRecords::pursue(const NeededCode& code) {
  if (context_.id().empty()) return;
  if (std::exchange(code_, code) != code) invalidate();
  const std::map<std::string, StorageLocation> wanted = wanted_directories();
  for (const auto& [url, location] : wanted) {
    Directory& directory = directories_[url];
    if (directory.writer && directory.writer->location() == location) continue;
    directory = {};
    directory.writer = std::make_unique<RecordWriter>(context_, location);
  }
  // A directory that is no longer used gets a last record, so that a restore from it finds the jobs that have moved.
  std::erase_if(directories_, [&](const auto& entry) {
    return !wanted.contains(entry.first) && (entry.second.written.version == version_ || entry.second.written.error);
  });
  for (auto& [url, directory] : directories_) {
    const Written& written = directory.written;
    if (directory.is_busy || (written.error && written.error->kind == StorageError::Kind::Fenced)) continue;
    const auto has_arrived = [&](const std::string& hash) { return !written.code.contains(hash) && context_.services.has_bundle(hash); };
    const bool has_news = written.version < version_ || std::ranges::any_of(code_.hashes, has_arrived);
    if ((has_news && !written.error) || directory.next_try <= context_.leader.now()) start(url, directory);
  }
}

ClusterRecord ClusterRecords::record_for(const std::string& url) const {
  const ClusterState& state = context_.leader.state();
  ClusterRecord record{context_.cluster, url, context_.leader.wall_clock_ms(), {state.content().next_job, {}, {}, state.entries()}};
  for (const auto& [id, job] : state.jobs()) {
    if (!is_in_backup(job, context_.storages)) continue;
    JobRecord& copy = record.content.jobs[id] = job;
    copy.manifests.clear();
    copy.live_savepoint.reset();
    copy.ending = 0;
  }
  return record;
}

void ClusterRecords::start(const std::string& url, Directory& directory) {
  LeaderSurroundings& leader = context_.leader;
  for (const std::string& hash : code_.hashes) {
    if (directory.written.code.contains(hash) || context_.services.has_bundle(hash)) continue;
    leader.send(leader.self().node.id, message::make_packet(0, 0, wire::KeepBundle{hash, map_keys(context_.nodes())}));
  }
  Written next{version_};
  for (const auto& [job, storage] : context_.storages) {
    if (leader.state().job(job) != nullptr) next.jobs[job] = storage.directory;
  }
  const auto done = [this, url, next](const StorageResult<std::set<std::string>>& code) {
    Written written = code ? next : directories_.at(url).written;
    if (code) written.code = *code;
    else written.error = code.error();
    finish(url, std::move(written));
  };
  directory.is_busy = true;
  if (directory.written.version == version_ && !directory.written.error && leader.now() < directory.next_rewrite)
    return directory.writer->refresh(done);
  directory.next_rewrite = leader.now() + kRecordRewrite;
  directory.writer->write(record_for(url), code_, done);
}

void ClusterRecords::finish(const std::string& url, Written written) {
  using Level = NodeServices::Level;
  Directory& directory = directories_.at(url);
  if (written.error && !directory.written.error) {
    context_.leader.log(Level::Warning, "cannot write the cluster's backup to " + url + ": " + written.error->message);
  } else if (!written.error && (directory.written.error || directory.written.version == 0)) {
    const char* const caveat =
        "; without --checkpoint-key-file, it has no secrets and tokens, and its scripts and catalog are not encrypted";
    context_.leader.log(Level::Info, "writing backup " + context_.id() + " to " + url + (context_.cipher.encrypts() ? "" : caveat));
  }
  directory.is_busy = false;
  directory.next_try = context_.leader.now() + (written.error ? kRecordRetry : context_.heartbeat);
  directory.written = std::move(written);
  done_();
}

const ClusterRecords::Written& ClusterRecords::in(const std::string& url) const {
  static const Written nothing;
  const auto found = directories_.find(url);
  return found == directories_.end() ? nothing : found->second.written;
}

std::optional<bool> ClusterRecords::is_failing() const {
  if (directories_.empty()) return std::nullopt;
  return std::ranges::any_of(directories_, [](const auto& entry) { return entry.second.written.error.has_value(); });
}

}  // namespace weir::backup
