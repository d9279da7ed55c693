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
  schedule_.request();
  schedule_.on_checkpoint(steady_now());
  changed_.notify_all();
}

void CheckpointUploader::stop_pacing() {
  const std::lock_guard lock(mutex_);
  pacing_ = UploadSchedule::Pacing::Off;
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
  schedule_.request();
  changed_.notify_all();
}

bool CheckpointUploader::wait(WaitMode mode) {
  stop_pacing();
  std::unique_lock lock(mutex_);
  const auto has_failed = [&] { return status_.is_fenced || (mode == WaitMode::UntilFailure && !status_.error.empty()); };
  changed_.wait(lock, [&] { return has_failed() || (!schedule_.is_due() && !schedule_.is_busy()); });
  return !has_failed();
}

UploaderStatus CheckpointUploader::status() const {
  const std::lock_guard lock(mutex_);
  UploaderStatus status = status_;
  status.behind_since_ms = schedule_.behind_since_ms({steady_now(), SystemClock().now().ms});
  return status;
}

void CheckpointUploader::run() {
  ::pthread_setname_np(::pthread_self(), "weir.upload");  // for profiles; the threads of the requests inherit it
  for (std::unique_lock lock(mutex_); !status_.is_fenced;) {
    changed_.wait(lock, [&] { return schedule_.is_due() || is_stopped_; });
    if (is_stopped_) return;
    schedule_.begin();
    if (pinned_) schedule_.request();  // a retry is followed by the newest checkpoint
    const std::uint64_t bytes = status_.bytes;
    const std::int64_t failures = schedule_.consecutive_failures();
    lock.unlock();
    const bool is_done = try_upload(failures);
    lock.lock();
    if (is_done || is_stopped_) schedule_.succeed(steady_now(), status_.bytes - bytes);
    else schedule_.fail(steady_now());
    changed_.notify_all();
    const auto delay = [&] { return schedule_.delay(steady_now(), pacing_); };
    changed_.wait_for(lock, delay(), [&] { return is_stopped_ || delay() == Duration(0); });
  }
}

bool CheckpointUploader::try_upload(std::int64_t failures) {
  const std::uint64_t bytes_before = status().bytes;
  try {
    if (!pinned_) pin_newest();
    if (!pinned_) return true;
    upload_pinned();
    const std::string checkpoint = std::to_string(std::exchange(pinned_, std::nullopt)->checkpoint);
    listener_({UploaderEvent::Kind::Uploaded});
    if (failures > 0) listener_({UploaderEvent::Kind::Recovered, "uploads to " + url_ + " have resumed with checkpoint " + checkpoint});
    collect_garbage();
  } catch (const WriterFenced& fenced) {
    const std::string error = "cannot upload to " + url_ + ": " + fenced.what();
    listener_({UploaderEvent::Kind::Fenced, error});
    const std::lock_guard lock(mutex_);
    status_.error = error;
    status_.is_fenced = true;
  } catch (const std::exception& failure) {
    if (status().bytes == bytes_before) pinned_.reset();  // otherwise a large upload over a flaky connection would never end
    on_failure(failure.what(), failures);
    return false;
  }
  return true;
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
  schedule_.on_selected();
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
  schedule_.on_committed();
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

void CheckpointUploader::on_failure(const std::string& error, std::int64_t failures) {
  constexpr std::int64_t kFailuresPerWarning = 10;  // about one warning a minute in a long outage
  std::unique_lock lock(mutex_);
  if (is_stopped_) return;
  status_.error = error;
  const std::string newest = status_.checkpoint == 0 ? "" : "; the newest uploaded checkpoint is " + std::to_string(status_.checkpoint);
  lock.unlock();
  if (failures % kFailuresPerWarning == 0)
    listener_({UploaderEvent::Kind::Warning, "cannot upload checkpoints to " + url_ + ", retrying: " + error + newest});
}

}  // namespace weir
