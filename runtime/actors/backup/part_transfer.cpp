#include <weir/actors/part_transfer.hpp>

#include <algorithm>

#include <weir/actors/part_names.hpp>
#include <weir/base/exception_text.hpp>
#include <weir/base/mapped.hpp>

namespace weir::backup {

template <class T>
void PartTransfer::run(std::function<T()> work, std::function<void(const StorageResult<T>&)> then) {
  if (!thread_) thread_ = std::make_unique<StorageThread>(options_.post);
  ++running_;
  const auto in_folder = [this, thread = thread_.get(), location = options_.folder(), work = std::move(work)] {
    if (!folder_ || location != location_) {
      folder_ = thread->open(location);
      location_ = location;
      index_.clear();
    }
    return work();
  };
  thread_->run<T>(in_folder, [this, then = std::move(then)](const StorageResult<T>& result) {
    --running_;
    then(result);
  });
}

void PartTransfer::answer(const wire::UploadRequest& request, const std::function<void(const wire::UploadReply&)>& reply) {
  const auto step = static_cast<wire::UploadStep>(request.step);
  const auto parts = std::make_shared<JobPartStore::Leases>();  // owned by the steps
  const auto finish = [this, step, parts, reply, prefix = request.prefix, folder = request.folder](const wire::UploadReply& read) {
    if (step != wire::UploadStep::Upload || !read.error.empty()) return reply(read);
    if (options_.folder().url != folder) return reply({read.request, "", "it does not know the job's checkpoint directory yet"});
    run<std::string>([this, parts, prefix] { return upload(prefix, std::exchange(*parts, {})); },
                     [reply, number = read.request](const auto& packed) {
                       reply(packed ? wire::UploadReply{number, *packed} : wire::UploadReply{number, "", packed.error().message});
                     });
  };
  options_.disk->run([store = options_.store, post = options_.post, request, step, parts, finish] {
    wire::UploadReply read{request.request};
    try {
      if (step == wire::UploadStep::Pin) read.content = store->pin(request.parts).or_throw();
      else if (step == wire::UploadStep::Upload) *parts = store->lease(request.parts);
      else read.content = wire::encode(wire::PartsRead{0, store->read(request.parts).parts, ""});
    } catch (...) {
      read.error = current_exception_text();
    }
    post([finish, read] { finish(read); });
  });
}

std::string PartTransfer::upload(const std::string& prefix, const JobPartStore::Leases& parts) {
  index_.clear();  // the job runs, so its restore is over
  const StoredChunks stored{[&](const ChunkId& id) { return parts.at(id); }, StoredChunks::Unreadable::Skip};  // a replica may be intact
  PackedChunks all;
  upload_stored_chunks(*folder_, {prefix, map_keys(parts)}, stored,
                       [&](const PackedChunks& packed) { all.insert(packed.begin(), packed.end()); });
  return encode_packed_chunks(all);
}

void PartTransfer::download(const std::set<wire::PartName>& names, const std::function<void(const StorageResult<Parts>&)>& then) {
  run<Parts>([this, names] { return read(names); }, then);
}

PartTransfer::Parts PartTransfer::read(const std::set<wire::PartName>& names) {
  Parts parts;
  index_.download(*folder_, mapped(names, id_of_part<wire::PartName>), [&](const std::vector<Chunk>& chunks) {
    for (const Chunk& chunk : chunks) parts.push_back(part_of_chunk(chunk));
  });
  return parts;
}

void PartTransfer::close() {
  if (running_ > 0) return;
  thread_.reset();
  folder_.reset();
  index_.clear();
}

}  // namespace weir::backup
