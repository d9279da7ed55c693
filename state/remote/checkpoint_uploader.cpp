#include <weir/state/checkpoint_uploader.hpp>

#include <algorithm>
#include <bit>

#include <pthread.h>

#include <weir/base/clock.hpp>
#include <weir/base/process_memory.hpp>
#include <weir/state/request_window.hpp>

namespace weir {

CheckpointUploader::CheckpointUploader(const StorageLocation& location, RemoteWriterOptions options, CheckpointAttachments attachments)
    : url_(location.url),
      folder_(open_remote_folder(location)),
      writer_(*folder_, std::move(options)),
      attachments_(std::move(attachments)) {}

void CheckpointUploader::download_into(CheckpointStore& store) {
  download_chunks(*folder_, found()->chunks, [&](const std::vector<Chunk>& chunks) { store.write(chunks).or_throw(); });
  store.commit(found()->manifest).or_throw();
}

void CheckpointUploader::start(std::shared_ptr<CheckpointStore> store, std::function<void(UploaderEvent)> listener) {
  store_ = std::move(store);
  listener_ = std::move(listener);
  make_room_for_stacks(1 + kParallelStoreRequests);
  thread_ = std::thread([this] { run(); });
}

void CheckpointUploader::stop() {
  {
    const std::lock_guard lock(mutex_);
    is_stopped_ = true;
  }
  changed_.notify_all();
  folder_->interrupt();
  if (thread_.joinable()) thread_.join();
  store_.reset();
  listener_ = nullptr;
}

void CheckpointUploader::request() {
  const std::lock_guard lock(mutex_);
  is_requested_ = true;
  if (!requested_ms_) requested_ms_ = SystemClock().now().ms;
  if (!status_.behind_since_ms) status_.behind_since_ms = requested_ms_;
  changed_.notify_all();
}

void CheckpointUploader::stop_pacing() {
  const std::lock_guard lock(mutex_);
  is_paced_ = false;
  changed_.notify_all();
}

void CheckpointUploader::on_rewound() {
  is_history_new_ = true;
  const std::lock_guard lock(mutex_);
  status_.checkpoint = 0;
}

void CheckpointUploader::attach(const std::string& key, std::string value) {
  const std::lock_guard lock(mutex_);
  attachments_[key] = std::move(value);
  is_requested_ = true;
  changed_.notify_all();
}

bool CheckpointUploader::wait(WaitMode mode) {
  stop_pacing();
  std::unique_lock lock(mutex_);
  const auto has_failed = [&] { return status_.is_fenced || (mode == WaitMode::UntilFailure && !status_.error.empty()); };
  changed_.wait(lock, [&] { return has_failed() || (!is_requested_ && !is_busy_); });
  return !has_failed();
}

UploaderStatus CheckpointUploader::status() const {
  const std::lock_guard lock(mutex_);
  return status_;
}

void CheckpointUploader::run() {
  ::pthread_setname_np(::pthread_self(), "weir.upload");  // for profiles; the threads of the requests inherit it
  for (std::unique_lock lock(mutex_); !status_.is_fenced;) {
    changed_.wait(lock, [&] { return is_requested_ || is_stopped_; });
    if (is_stopped_) return;
    is_requested_ = pinned_.has_value();  // a retry is followed by the newest checkpoint
    is_busy_ = true;
    lock.unlock();
    const std::chrono::milliseconds pause = try_upload();
    lock.lock();
    is_busy_ = false;
    changed_.notify_all();
    changed_.wait_for(lock, pause, [&] { return is_stopped_ || (!is_paced_ && status_.error.empty()); });
  }
}

std::chrono::milliseconds CheckpointUploader::try_upload() {
  constexpr std::uint64_t kPacedBytesPerMs = 25'000;  // 1 to 3 % of a core
  constexpr std::uint64_t kLongestPauseMs = 10'000;   // the default checkpoint interval
  const std::uint64_t bytes_before = status().bytes;
  try {
    if (!pinned_) pin_newest();
    if (!pinned_) return {};
    upload_pinned();
    const std::string checkpoint = std::to_string(std::exchange(pinned_, std::nullopt)->checkpoint);
    listener_({UploaderEvent::Kind::Uploaded});
    if (std::exchange(failures_in_a_row_, 0) > 0)
      listener_({UploaderEvent::Kind::Recovered, "uploads to " + url_ + " have resumed with checkpoint " + checkpoint});
    collect_garbage();
  } catch (const WriterFenced& fenced) {
    const std::string error = "cannot upload to " + url_ + ": " + fenced.what();
    listener_({UploaderEvent::Kind::Fenced, error});
    const std::lock_guard lock(mutex_);
    status_.error = error;
    status_.is_fenced = true;
  } catch (const std::exception& failure) {
    if (status().bytes == bytes_before) pinned_.reset();  // otherwise a large upload over a flaky connection would never end
    return on_failure(failure.what());
  }
  return std::chrono::milliseconds(std::min((status().bytes - bytes_before) / kPacedBytesPerMs, kLongestPauseMs));
}

void CheckpointUploader::pin_newest() {
  const auto lock = lock_store();
  const std::vector<std::uint64_t> complete = store_->checkpoints();
  if (complete.empty()) return;
  if (std::exchange(is_history_new_, false))
    writer_.reuse([&](const ChunkId& id, std::uint64_t checksum) { return store_->checksum_of(id) == checksum; });
  pinned_ = store_->manifest(complete.front()).or_throw();
  store_->pin(chunks_of({&*pinned_, 1}));
  const std::lock_guard status_lock(mutex_);
  requested_ms_.reset();
}

void CheckpointUploader::upload_pinned() {
  const auto lock_same_history = [&] {
    auto lock = lock_store();
    if (is_history_new_) throw Failure("the job has gone back to an older checkpoint");
    return lock;
  };
  const auto lease = [&](const ChunkId& id) {
    const auto lock = lock_same_history();
    return store_->lease(id);
  };
  upload_stored_chunks(*folder_, writer_.plan(*pinned_), {lease}, [&](const PackedChunks& packed) {
    writer_.add(packed);
    const std::lock_guard lock(mutex_);
    status_.bytes += packed.begin()->second.pack_bytes;
  });
  std::unique_lock lock(mutex_);
  CheckpointAttachments attachments = attachments_;
  lock.unlock();
  writer_.commit(*pinned_, std::move(attachments));

  const auto store_lock = lock_same_history();
  store_->pin({});
  lock.lock();
  status_.checkpoint = pinned_->checkpoint;
  status_.behind_since_ms = requested_ms_;
  status_.error.clear();
}

// A store that refuses deletions must not hold up the job.
void CheckpointUploader::collect_garbage() {
  try {
    const std::size_t lost = writer_.collect_garbage(deletion_delay_);
    failed_deletions_ = 0;
    if (lost == 0) return;
    listener_({UploaderEvent::Kind::Warning, "objects of the newest checkpoint have disappeared from " + url_ +
                                                 " and are uploaded again; check that no lifecycle rule deletes them"});
    request();
  } catch (const Failure& failure) {
    if (std::has_single_bit(++failed_deletions_))
      listener_({UploaderEvent::Kind::Warning, "cannot delete old checkpoints in " + url_ + ": " + failure.what()});
  }
}

std::chrono::milliseconds CheckpointUploader::on_failure(const std::string& error) {
  constexpr std::chrono::milliseconds kPauseStep{250};
  constexpr std::uint64_t kMostSteps = 20;
  constexpr std::uint64_t kFailuresPerWarning = 10;  // about one warning a minute in a long outage
  std::unique_lock lock(mutex_);
  if (is_stopped_) return {};
  is_requested_ = true;
  status_.error = error;
  const std::string newest = status_.checkpoint == 0 ? "" : "; the newest uploaded checkpoint is " + std::to_string(status_.checkpoint);
  lock.unlock();
  if (failures_in_a_row_++ % kFailuresPerWarning == 0)
    listener_({UploaderEvent::Kind::Warning, "cannot upload checkpoints to " + url_ + ", retrying: " + error + newest});
  return kPauseStep * static_cast<int>(std::min(failures_in_a_row_, kMostSteps));
}

}  // namespace weir
