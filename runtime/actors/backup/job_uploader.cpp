#include <weir/actors/job_uploader.hpp>

#include <algorithm>

#include <weir/actors/part_names.hpp>
#include <weir/base/mapped.hpp>
#include <weir/dataflow/premises.hpp>
#include <weir/state/remote_index.hpp>

namespace weir::backup {
namespace {

constexpr std::uint64_t kUploadBatchBytes = 32 << 20;  // a pack for each parallel request; a node of release 0.20 holds it in memory

JobRecord without_stored_script(JobRecord job) {
  erase_table(job.manifests.front(), premises::kScriptTable);
  return job;
}

}  // namespace

JobUploader::JobUploader(const BackupContext& context, JobId job, StorageLocation folder)
    : context_(context), location_(std::move(folder)), calls_(context, job), thread_(context.post) {
  calls_.set_nodes(context.nodes());
}

void JobUploader::upload(const JobRecord& job, const Done& done) {
  unpinned_ = job.newest_checkpoint();
  const auto work = [this, job] {
    // An encrypted backup hides scripts, but state is not encrypted. A restored job stores its script again.
    write(context_.cipher.encrypts() ? without_stored_script(job) : job);
    return job.newest_checkpoint();
  };
  thread_.run<CheckpointId>(work, [this, done](const StorageResult<CheckpointId>& result) {
    unpinned_ = 0;
    done(result);
  });
}

void JobUploader::remove(const Done& done) {
  const auto work = [this] {
    writer().clear();
    writer().collect_garbage();
    writer_.reset();
    for (const char* subfolder : {"data/", "index/", "writers/"}) {
      for (const std::string& name : list_numbered_objects(*folder_, subfolder)) folder_->remove(name);
    }
    return CheckpointId{0};
  };
  thread_.run<CheckpointId>(work, done);
}

void JobUploader::read_job(const std::function<void(const StorageResult<JobRecord>&)>& done) {
  const auto work = [this] {
    const std::optional<RemoteCheckpoint> newest = writer().newest_head();
    if (!newest) throw Failure("no checkpoint was uploaded");
    return attached_job(*newest, context_.cipher);
  };
  thread_.run<JobRecord>(work, done);
}

/// A cluster never uses a checkpoint id twice, even after a restore, so all uploaded chunks stay valid.
RemoteWriter& JobUploader::writer() {
  if (writer_) return *writer_;
  folder_ = thread_.open(location_);
  writer_.emplace(*folder_, context_.writer()).reuse([](const ChunkId&, std::uint64_t) { return true; });
  return *writer_;
}

void JobUploader::write(const JobRecord& job) {
  if (writer().can_recommit(job.newest_checkpoint())) {  // no node may have the parts of a checkpoint that was just restored
    unpinned_ = 0;
    // The key may have been removed since that upload.
    const bool has_script = has_table(writer().newest_head().value().manifest, premises::kScriptTable);
    writer().recommit(attachments_of(has_script ? job : without_stored_script(job), context_.cipher));
  } else {
    list_holders_.clear();
    upload_parts(writer().plan(job.manifests.front(), [this](const WantedLists& lists) { return read_lists(lists); }));
    writer().commit(job.manifests.front(), attachments_of(job, context_.cipher));
  }
  std::size_t lost = 0;
  const Duration delay = job.ended() ? Duration(0) : context_.deletion_delay;  // no later upload would delete the rest
  cleanup_.run(context_.services, [&] { lost = writer().collect_garbage(delay); });
  if (lost > 0) throw Failure("objects were deleted from " + location_.url + "; uploading them again");
}

/// Asks a node that had the list's root, then all nodes, and then the bucket.
ChunkContents JobUploader::read_lists(const WantedLists& lists) {
  ChunkContents contents;
  std::vector<ChunkId> unread = map_keys(lists);
  const auto take = [&](const StoreCalls::Replies& replies) {
    for (const auto& [node, reply] : replies) {
      for (Chunk& chunk : chunks_of_parts(wire::decode<wire::PartsRead>(reply.content).or_throw().parts)) {
        list_holders_[lists.at(chunk.id)] = node;
        contents[chunk.id] = std::move(chunk.bytes);
      }
    }
    std::erase_if(unread, [&](const ChunkId& list) { return contents.contains(list); });
  };
  const wire::UploadRequest empty{.step = static_cast<std::uint8_t>(wire::UploadStep::ReadLists)};
  StoreCalls::Requests requests;
  for (const auto& [list, root] : lists) {
    if (const auto holder = list_holders_.find(root); holder != list_holders_.end())
      requests.try_emplace(holder->second, empty).first->second.parts.push_back(name_of_part(list));
  }
  take(ask(std::move(requests)));
  take(ask_all(wire::UploadStep::ReadLists, unread));
  PackedChunks uploaded;
  for (const ChunkId& list : unread) {
    const std::optional<PackRange> range = writer().locate(list);
    if (!range) fail_for_missing(list);
    uploaded[list] = *range;
  }
  contents.merge(download_all_chunks(*folder_, uploaded));
  return contents;
}

StoreCalls::Replies JobUploader::ask_all(wire::UploadStep step, const std::vector<ChunkId>& chunks) {
  if (chunks.empty()) return {};
  const wire::UploadRequest request{.step = static_cast<std::uint8_t>(step), .parts = names_of_parts(chunks)};
  StoreCalls::Requests requests;
  for (const auto& [node, name] : calls_.nodes()) requests[node] = request;
  return ask(std::move(requests));
}

/// Returns the replies without errors, since other nodes may have the parts of a node whose disk has failed.
StoreCalls::Replies JobUploader::ask(StoreCalls::Requests requests) {
  StoreCalls::Replies replies = calls_.ask(std::move(requests));
  node_error_.clear();
  for (const auto& [node, reply] : replies) {
    if (!reply.error.empty()) node_error_ = reply.error;
  }
  std::erase_if(replies, [](const auto& reply) { return !reply.second.error.empty(); });
  return replies;
}

/// Pinning a list pins its members, so the message to all nodes stays small.
void JobUploader::pin(std::span<Group> groups) {
  for (const auto& [node, reply] : ask_all(wire::UploadStep::Pin, mapped(groups, [](const Group& group) { return group.reference; }))) {
    for (std::size_t at = reply.content.find('1'); at < groups.size(); at = reply.content.find('1', at + 1))
      groups[at].holders.push_back(node);
  }
  unpinned_ = 0;
}

/// Each round gives every node one batch.
void JobUploader::upload_parts(ListedUploadPlan plan) {
  std::vector<Group> groups;
  groups.reserve(plan.roots.size());
  for (auto& [root, sizes] : plan.roots) groups.push_back({root, std::move(sizes)});
  pin(groups);
  while (!groups.empty()) {
    std::vector<Group> batches;
    std::map<ClusterNodeId, std::uint64_t> batch_bytes;
    for (Group& group : groups) {
      if (group.holders.empty()) fail_for_missing(group.sizes.begin()->first);
      Group& batch = batches.emplace_back(Group{group.reference, {}, group.holders});
      for (std::uint64_t& bytes = batch_bytes[group.uploader()]; bytes < kUploadBatchBytes && !group.sizes.empty();) {
        bytes += group.sizes.begin()->second;
        batch.sizes.insert(batch.sizes.end(), group.sizes.extract(group.sizes.begin()));
      }
    }
    std::ranges::move(upload_batches(std::move(batches), plan.prefix), std::back_inserter(groups));
    std::erase_if(groups, [](const Group& group) { return group.sizes.empty(); });
  }
}

/// Returns the chunks that were missing or corrupt, with their remaining holders.
std::vector<JobUploader::Group> JobUploader::upload_batches(std::vector<Group> batches, const std::string& prefix) {
  const wire::UploadRequest empty{.step = static_cast<std::uint8_t>(wire::UploadStep::Upload), .prefix = prefix, .folder = location_.url};
  StoreCalls::Requests requests;
  for (const Group& batch : batches) {
    for (const auto& [chunk, bytes] : batch.sizes)
      requests.try_emplace(batch.uploader(), empty).first->second.parts.push_back(name_of_part(chunk));
  }
  std::map<ClusterNodeId, PackedChunks> packed;
  std::string error;
  for (const auto& [node, reply] : calls_.ask(std::move(requests))) {
    if (!reply.error.empty()) error = reply.error;
    else writer().add(packed[node] = decode_packed_chunks(reply.content).or_throw());
    for (const auto& [chunk, range] : packed[node]) bytes_ += range.bytes;
  }
  if (!error.empty()) throw Failure(error);
  for (Group& batch : batches) {
    std::erase_if(batch.sizes, [&done = packed[batch.uploader()]](const auto& chunk) { return done.contains(chunk.first); });
    std::erase(batch.holders, batch.uploader());
  }
  return batches;
}

void JobUploader::fail_for_missing(const ChunkId& chunk) const {
  if (!node_error_.empty()) throw Failure(node_error_);
  throw PartsMissing("part " + to_text(chunk) + " is not on any running node");
}

}  // namespace weir::backup
