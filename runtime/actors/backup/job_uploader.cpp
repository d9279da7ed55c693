#include <weir/actors/job_uploader.hpp>

#include <algorithm>

#include <weir/actors/part_names.hpp>
#include <weir/base/mapped.hpp>
#include <weir/state/part_list.hpp>

namespace weir::backup {
namespace {

constexpr std::uint64_t kUploadBatchBytes = 32 << 20;  // a node holds a batch in memory, and its checkpoints wait while it reads one

}  // namespace

JobUploader::JobUploader(const BackupContext& context, JobId job, StorageLocation folder)
    : context_(context), location_(std::move(folder)), calls_(context, job), thread_(context.post) {
  calls_.set_nodes(context.nodes());
}

void JobUploader::upload(const JobRecord& job, const Done& done) {
  unpinned_ = job.newest_checkpoint();
  const auto work = [this, job] {
    write(job);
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
    for (const std::string& name : folder_->list("")) folder_->remove(name);
    return CheckpointId{0};
  };
  thread_.run<CheckpointId>(work, done);
}

void JobUploader::read_job(const std::function<void(const StorageResult<JobRecord>&)>& done) {
  const auto work = [this] {
    const std::optional<RemoteCheckpoint>& newest = writer().newest();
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
  const std::optional<RemoteCheckpoint>& newest = writer().newest();
  // No node may have the parts of a checkpoint that was just restored.
  const bool has_parts = is_whole_ && newest && newest->manifest.checkpoint == job.newest_checkpoint();
  const Manifest manifest = has_parts ? newest->manifest : expanded(job.manifests.front());
  is_whole_ = false;
  if (!has_parts) upload_parts(job.manifests.front(), writer().plan(manifest));
  unpinned_ = 0;
  writer().commit(manifest, attachments_of(job, context_.cipher));
  std::size_t lost = 0;
  cleanup_.run(context_.services, [&] { lost = writer().collect_garbage(); });
  if (lost > 0) throw Failure("objects were deleted from " + location_.url + "; uploading them again");
  is_whole_ = true;
}

/// Returns the manifest without lists. An additional operator without a name has the lists themselves, which a restored job reads.
Manifest JobUploader::expanded(const Manifest& manifest) {
  if (!has_part_lists(manifest)) return manifest;
  ListExpansion expansion(manifest);
  std::set<ChunkId> used;
  for (std::vector<ChunkId> next = expansion.next(); !next.empty(); next = expansion.next()) {
    read_lists(next);
    for (const ChunkId& list : next) expansion.add(list, lists_.at(list)).or_throw();
    used.insert(next.begin(), next.end());
  }
  std::erase_if(lists_, [&](const auto& list) { return !used.contains(list.first); });
  Manifest flat = std::move(expansion).finish().or_throw();
  std::vector<PartReference>& parts = flat.operators.emplace_back().parts;
  for (const auto& [list, bytes] : lists_) {
    parts.emplace_back().chunk = list;
    parts.back().bytes = bytes.size();
  }
  return flat;
}

void JobUploader::read_lists(const std::vector<ChunkId>& lists) {
  std::vector<ChunkId> unread = lists;
  const auto take = [&](std::vector<Chunk> chunks) {
    for (Chunk& chunk : chunks) lists_[chunk.id] = std::move(chunk.bytes);
    std::erase_if(unread, [&](const ChunkId& list) { return lists_.contains(list); });
  };
  take({});
  for (const auto& [node, reply] : ask_all(wire::UploadStep::ReadLists, unread))
    take(chunks_of_parts(wire::decode<wire::PartsRead>(reply.content).or_throw().parts));
  PackedChunks uploaded;
  const std::optional<RemoteCheckpoint>& newest = writer().newest();
  for (const ChunkId& list : unread) {
    if (!newest || !newest->chunks.contains(list)) fail_for_missing(list);
    uploaded[list] = newest->chunks.at(list);
  }
  download_chunks(*folder_, uploaded, take);
}

/// Returns the replies without errors, since other nodes may have the parts of a node whose disk has failed.
StoreCalls::Replies JobUploader::ask_all(wire::UploadStep step, const std::vector<ChunkId>& chunks) {
  if (chunks.empty()) return {};
  const wire::UploadRequest request{.step = static_cast<std::uint8_t>(step), .parts = names_of_parts(chunks)};
  StoreCalls::Requests requests;
  for (const auto& [node, name] : calls_.nodes()) requests[node] = request;
  StoreCalls::Replies replies = calls_.ask(std::move(requests));
  node_error_.clear();
  for (const auto& [node, reply] : replies) {
    if (!reply.error.empty()) node_error_ = reply.error;
  }
  std::erase_if(replies, [](const auto& reply) { return !reply.second.error.empty(); });
  return replies;
}

std::vector<JobUploader::Group> JobUploader::groups_of(const Manifest& logged, const UploadPlan& plan) const {
  std::map<ChunkId, const PartReference*> references;  // several tasks may have inherited one
  for (const OperatorParts& op : logged.operators) {
    for (const PartReference& part : op.parts) references[part.chunk] = &part;
  }
  std::vector<Group> groups;
  const auto read = [&](const ChunkId& list) { return lists_.at(list); };
  for (const auto& [chunk, reference] : references) {
    Group group{chunk};
    walk_parts({reference, 1}, read, [&](const PartReference& part) {
      if (std::ranges::binary_search(plan.chunks, part.chunk))
        group.sizes[part.chunk] = is_part_list(part.chunk) ? lists_.at(part.chunk).size() : part.bytes;
      return true;
    }).or_throw();
    if (!group.sizes.empty()) groups.push_back(std::move(group));
  }
  return groups;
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
void JobUploader::upload_parts(const Manifest& logged, const UploadPlan& plan) {
  std::vector<Group> groups = groups_of(logged, plan);
  pin(groups);
  while (!groups.empty()) {
    std::vector<Group> batches;
    std::map<ClusterNodeId, std::uint64_t> batch_bytes;
    for (Group& group : groups) {
      if (group.holders.empty()) fail_for_missing(group.sizes.begin()->first);
      Group& batch = batches.emplace_back(Group{group.reference, {}, group.holders});
      for (std::uint64_t& bytes = batch_bytes[group.uploader()]; bytes < kUploadBatchBytes && !group.sizes.empty();) {
        bytes += group.sizes.begin()->second;
        batch.sizes.insert(group.sizes.extract(group.sizes.begin()));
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
  PackedChunks packed;
  std::string error;
  for (const auto& [node, reply] : calls_.ask(std::move(requests))) {
    if (reply.error.empty()) packed.merge(decode_packed_chunks(reply.content).or_throw());
    else error = reply.error;
  }
  writer().add(packed);
  for (const auto& [chunk, range] : packed) bytes_ += range.bytes;
  if (!error.empty()) throw Failure(error);
  for (Group& batch : batches) {
    std::erase_if(batch.sizes, [&](const auto& chunk) { return packed.contains(chunk.first); });
    std::erase(batch.holders, batch.uploader());
  }
  return batches;
}

void JobUploader::fail_for_missing(const ChunkId& chunk) const {
  if (!node_error_.empty()) throw Failure(node_error_);
  throw PartsMissing("part " + to_text(chunk) + " is not on any running node");
}

}  // namespace weir::backup
