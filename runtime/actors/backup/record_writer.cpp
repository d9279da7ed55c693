#include <weir/actors/record_writer.hpp>

#include <weir/base/clock.hpp>

namespace weir::backup {
namespace {

std::string local_code(NodeServices& services, const std::string& hash) {
  return services.read_bundle(hash, 0, std::filesystem::file_size(services.bundle_file(hash).or_throw())).or_throw();
}

bool is_code_hash(const std::string& text) {
  constexpr std::size_t kSha256Digits = 64;
  return text.size() == kSha256Digits && text.find_first_not_of("0123456789abcdef") == std::string::npos;
}

}  // namespace

bool download_code(const BackupContext& context, RemoteFolder& root, const std::string& backup, const std::string& hash) {
  std::optional<std::string> object = read_sealed_object(root, code_folder(backup) + hash + context.cipher.fingerprint());
  if (!object) object = read_sealed_object(root, code_folder(backup) + hash);
  if (object) context.services.keep_bundle(hash, context.cipher.open(*object)).or_throw();
  return object.has_value();
}

RecordWriter::RecordWriter(const BackupContext& context, StorageLocation directory)
    : context_(context), location_(std::move(directory)), id_(context.id()), thread_(context.post) {}

void RecordWriter::write(ClusterRecord record, NeededCode code, const Done& done) {
  const auto work = [this, record = std::move(record), code = std::move(code)] {
    if (!writer_) {
      root_ = thread_.open(location_);
      folder_ = thread_.open(record_folder(location_, id_));
      writer_.emplace(*folder_, context_.writer());
    }
    beat();
    const std::vector<std::string> listed = root_->list(code_folder(id_));
    objects_ = {listed.begin(), listed.end()};
    needed_ = code.hashes;
    std::set<std::string> available = copy_code();
    writer_->commit({}, attachments_of(record, context_.cipher));  // which also proves that no other cluster has taken over
    cleanup_.run(context_.services, [&] {
      writer_->collect_garbage(context_.deletion_delay);
      std::vector<std::string> unneeded;
      for (const std::string& object : listed) {
        const std::string name = object.substr(code_folder(id_).size());
        const std::string hash = name.substr(0, name.find('-'));
        if (!is_code_hash(hash)) continue;
        const bool has_old_key = available.contains(hash) && object != object_of(hash);
        if (has_old_key || (code.is_complete && !needed_.contains(hash))) unneeded.push_back(object);
      }
      for (const std::string& object : replaced_code_.expired(std::move(unneeded), context_.deletion_delay)) root_->remove(object);
    });
    return available;
  };
  thread_.run<std::set<std::string>>(work, done);
}

void RecordWriter::refresh(const Done& done) {
  const auto work = [this] {
    beat();
    return copy_code();
  };
  thread_.run<std::set<std::string>>(work, done);
}

void RecordWriter::beat() {
  constexpr int kBeatsUntilDead = 3;
  root_->write(heartbeat_object(context_.cluster), std::to_string((SystemClock().now() + kBeatsUntilDead * context_.heartbeat).ms));
}

/// Copies in both directions, because the nodes that had a bundle may be lost.
std::set<std::string> RecordWriter::copy_code() {
  std::set<std::string> available;
  for (const std::string& hash : needed_) {
    const bool is_local = context_.services.has_bundle(hash);
    if (objects_.contains(object_of(hash))) {
      if (is_local || download_code(context_, *root_, id_, hash)) available.insert(hash);
    } else if (is_local) {
      root_->write(object_of(hash), seal_object(context_.cipher.seal(local_code(context_.services, hash))));
      objects_.insert(object_of(hash));
      available.insert(hash);
    }
  }
  return available;
}

}  // namespace weir::backup
