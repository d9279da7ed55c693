// The leader's real JobUploader, with a bucket in memory. The model nodes upload empty packs.
#pragma once

#include <weir/actors/job_uploader.hpp>

#include "model_cluster.hpp"
#include "support/silent_services.hpp"

namespace weir::bench {

/// All instances share their objects, because open_remote_folder() passes no context.
class MemoryBucket final : public RemoteFolder {
 public:
  void write(const std::string& name, std::string_view bytes) override {
    const std::scoped_lock lock(mutex);
    written_bytes += bytes.size();
    objects[name] = bytes;
  }
  bool create(const std::string& name, std::string_view bytes) override {
    const std::scoped_lock lock(mutex);
    return objects.emplace(name, bytes).second;
  }
  std::optional<std::string> read(const std::string& name, RemoteRange range) override {
    const std::scoped_lock lock(mutex);
    if (!objects.contains(name)) return std::nullopt;
    std::string bytes = objects[name].substr(range.offset, range.bytes == 0 ? std::string::npos : range.bytes);
    read_bytes += bytes.size();
    return bytes;
  }
  std::vector<std::string> list(const std::string& folder) override {
    const std::scoped_lock lock(mutex);
    std::vector<std::string> names;
    for (auto at = objects.lower_bound(folder); at != objects.end() && at->first.starts_with(folder); ++at) names.push_back(at->first);
    return names;
  }
  void remove(const std::string& name) override {
    const std::scoped_lock lock(mutex);
    objects.erase(name);
  }
  void interrupt() override {}

  /// Adds the traffic since the last call.
  static void charge(Cost& cost) {
    const std::scoped_lock lock(mutex);
    cost.in_bytes += std::exchange(read_bytes, 0);
    cost.written_bytes += std::exchange(written_bytes, 0);
  }

 private:
  static inline std::uint64_t read_bytes = 0;
  static inline std::uint64_t written_bytes = 0;
  static inline std::mutex mutex;
  static inline std::map<std::string, std::string> objects;
};

class ModelUploads {
 public:
  ModelUploads(ModelCluster& cluster, const ModelJob& job) : cluster_(cluster), job_(job) {
    cluster.on_other_packet = [this](ClusterNodeId node, const message::Packet& packet) {
      message::on<wire::UploadRequest>(packet, [&](const wire::UploadRequest& request) {
        const wire::UploadReply reply{request.request, answer(node, request)};
        cluster_.cost.in_bytes += reply.content.size();
        uploader_.calls().on_reply(node, reply);
      });
    };
  }
  ~ModelUploads() { cluster_.on_other_packet = nullptr; }

  /// Uploads the newest checkpoint. The nodes run on this thread, so the leader's time is that of all others.
  void upload() {
    const auto leader_ms = [] { return cpu_ms(CLOCK_PROCESS_CPUTIME_ID) - cpu_ms(CLOCK_THREAD_CPUTIME_ID); };
    const double began = leader_ms();
    std::optional<CheckpointId> uploaded;
    uploader_.upload(cluster_.record(), [&](const auto& result) { uploaded = *result; });
    while (!uploaded) {
      for (const auto& posted : take_posted()) posted();
      cluster_.run();
    }
    cluster_.cost.cpu_ms += leader_ms() - began;
    MemoryBucket::charge(cluster_.cost);
  }

 private:
  void post(std::function<void()> act) {
    const std::scoped_lock lock(mutex_);
    posted_.push_back(std::move(act));
    has_posted_.notify_one();
  }
  std::vector<std::function<void()>> take_posted() {
    std::unique_lock lock(mutex_);
    has_posted_.wait(lock, [&] { return !posted_.empty(); });
    return std::exchange(posted_, {});
  }

  std::string answer(ClusterNodeId node, const wire::UploadRequest& request) {
    const auto step = static_cast<wire::UploadStep>(request.step);
    if (step == wire::UploadStep::Upload) return pack(request);
    std::string held;
    wire::PartsRead lists;
    for (const wire::PartName& part : request.parts) {
      const ChunkId chunk = id_of_part(part);
      held += job_.holds(node, chunk) ? '1' : '0';
      if (step == wire::UploadStep::ReadLists && held.back() == '1') lists.parts.push_back(part_of_chunk({chunk, job_.lists.at(chunk)}));
    }
    return step == wire::UploadStep::Pin ? held : wire::encode(lists);
  }

  std::string pack(const wire::UploadRequest& request) {
    PackedChunks all;
    PackedChunks open;
    std::uint64_t filled = 0;
    for (const wire::PartName& part : request.parts) {
      const ChunkId chunk = id_of_part(part);
      const std::uint64_t bytes =
          is_part_list(chunk) ? job_.lists.at(chunk).size() : job_.sizes.at({chunk.checkpoint, chunk.task})[chunk.sequence];
      open[chunk] = {.offset = std::exchange(filled, filled + bytes), .bytes = bytes};
      if (filled < (8 << 20) && &part != &request.parts.back()) continue;
      const std::string name = request.prefix + std::to_string(++packs_);
      MemoryBucket().write(name, "");
      for (auto& [id, range] : open) std::tie(range.pack, range.pack_bytes) = std::tie(name, filled);
      all.merge(open);
      filled = 0;
    }
    return encode_packed_chunks(all);
  }

  ModelCluster& cluster_;
  const ModelJob& job_;
  std::uint64_t packs_ = 1'000'000'000'000'000;  // as many digits as a real name
  std::mutex mutex_;
  std::condition_variable has_posted_;
  std::vector<std::function<void()>> posted_;
  testing::SilentServices services_;
  backup::BackupContext context_{.leader = cluster_,
                                 .services = services_,
                                 .post = [this](auto act) { post(std::move(act)); },
                                 .cipher = BackupCipher(""),
                                 .cluster = "bench"};
  backup::JobUploader uploader_{context_, 1, StorageLocation("hdfs://127.0.0.1/in-memory")};
};

}  // namespace weir::bench
