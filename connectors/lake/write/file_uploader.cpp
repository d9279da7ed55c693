#include <weir/lake/file_uploader.hpp>

namespace weir::lake {

FileUploader::FileUploader(SinkOptions options, OperatorContext& context) : options_(std::move(options)), thread_(context) {
  log_ = options_.open(thread_.stop());
}

void FileUploader::start(const std::string& directory, const std::vector<UnsentFiles>& restored) {
  is_local_ = log_->folder().local_path(directory + "file").has_value();
  for (const UnsentFiles& files : restored) {
    for (const auto& [path, bytes] : files) store(path, bytes);
  }
  for (Upload& upload : unsent_) upload.checkpoint = 0;
  thread_.end_checking();
  if (!is_local_) thread_.start([this] { options_.naming_table([this] { serve(); }); });
}

void FileUploader::store(const std::string& path, const std::string& bytes) {
  if (is_local_) return log_->folder().replace(path, bytes);
  const auto lock = thread_.lock();
  unsent_.push_back({path, bytes});
  unsent_bytes_ += bytes.size();
  thread_.notify();
}

std::size_t FileUploader::unsent_bytes() const {
  const auto lock = thread_.lock();
  return unsent_bytes_;
}

std::vector<UnsentFiles> FileUploader::snapshot(CheckpointId checkpoint) {
  const auto lock = thread_.lock();
  std::vector<UnsentFiles> state(unsent_.empty() ? 0 : 1);
  for (Upload& upload : unsent_) {
    upload.checkpoint = std::min(upload.checkpoint, checkpoint);
    state[0].emplace_back(upload.path, upload.bytes);
  }
  return state;
}

bool FileUploader::has_stored(CheckpointId checkpoint) const {
  const auto lock = thread_.lock();
  return unsent_.empty() || unsent_.front().checkpoint > checkpoint;
}

void FileUploader::serve() {
  for (auto lock = thread_.lock(); thread_.await(lock, [&] { return !unsent_.empty(); }); lock.lock()) {
    const Upload& upload = unsent_.front();
    lock.unlock();
    log_->folder().replace(upload.path, upload.bytes);
    lock.lock();
    unsent_bytes_ -= upload.bytes.size();
    unsent_.pop_front();
    lock.unlock();
    thread_.answered();
  }
}

}  // namespace weir::lake
