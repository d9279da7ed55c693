// Copies the checkpoints of a local store to an object store, on a thread of its own. It uploads one checkpoint at a time, whose chunks it
// pins in the store, and then skips to the newest. Failures are retried for ever; only a takeover by another writer ends the uploads.
// After a large upload it pauses, because most of a quickly changing state would be outdated by the next checkpoint anyway.
//
// Thread-safe. The store's other user must hold lock_store() during each call of the store.
#pragma once

#include <atomic>
#include <condition_variable>
#include <mutex>
#include <thread>

#include <weir/state/remote_writer.hpp>
#include <weir/state/upload_schedule.hpp>

namespace weir {

struct UploaderStatus {
  std::uint64_t checkpoint = 0;                      // the newest uploaded one of the job's current history; 0: none
  std::optional<std::int64_t> behind_since_ms = {};  // the time of the oldest request that no upload covers
  std::uint64_t bytes = 0;                           // of the chunks uploaded since the start
  std::string error = {};                            // why the last try failed; empty if it succeeded
  bool is_fenced = false;
};

struct UploaderEvent {
  enum class Kind : std::uint8_t { Uploaded, Warning, Recovered, Fenced };
  Kind kind = Kind::Uploaded;
  std::string text = {};
};

class CheckpointUploader {
 public:
  /// Claims the folder, and throws as RemoteWriter does. The attachments go with every checkpoint.
  CheckpointUploader(const StorageLocation& location, RemoteWriterOptions options, CheckpointAttachments attachments);
  ~CheckpointUploader() { stop(); }
  CheckpointUploader(const CheckpointUploader&) = delete;
  CheckpointUploader& operator=(const CheckpointUploader&) = delete;

  // Only before start(): the checkpoint that was found in the folder, and its download into an empty store, which throws Failure.
  const std::optional<RemoteCheckpoint>& found() const { return writer_.newest(); }
  void download_into(CheckpointStore& store);
  std::int64_t claimed_ms() const { return writer_.claimed_ms(); }

  /// Shares the store with its writer until stop(). The listener runs on the uploader's thread.
  void start(std::shared_ptr<CheckpointStore> store, std::function<void(UploaderEvent)> listener);
  /// Abandons the running upload, and releases the store and the listener.
  void stop();

  std::unique_lock<std::mutex> lock_store() { return std::unique_lock(store_mutex_); }
  /// Asks for an upload of the store's newest checkpoint.
  void request();
  /// Ends those pauses for good, since somebody waits for the uploads.
  void stop_pacing();
  /// Call it under lock_store() when complete checkpoints were given up, since their numbers may be used again.
  void on_rewound();
  /// Stores the newest checkpoint again, with one more attachment.
  void attach(const std::string& key, std::string value);
  /// Applies from the next upload on; see deletion_delay.hpp.
  void set_deletion_delay(std::chrono::milliseconds delay) { deletion_delay_ = delay; }

  enum class WaitMode : std::uint8_t { ThroughOutages, UntilFailure };
  /// Waits until all that was requested is uploaded and the garbage is deleted. Returns false if that has failed.
  bool wait(WaitMode mode);

  const std::string& url() const { return url_; }
  UploaderStatus status() const;

 private:
  void run();
  /// Returns false if it must be retried. `failures` counts the failed tries directly before it.
  bool try_upload(std::int64_t failures);
  void pin_newest();
  void upload_pinned();
  void collect_garbage();
  void on_failure(const std::string& error, std::int64_t failures);

  const std::string url_;
  const std::unique_ptr<RemoteFolder> folder_;
  std::function<void(UploaderEvent)> listener_;
  std::atomic<std::chrono::milliseconds> deletion_delay_{};

  // Only the thread uses these.
  RemoteWriter writer_;
  std::optional<Manifest> pinned_;
  std::uint64_t failed_deletions_ = 0;

  std::mutex store_mutex_;  // taken before mutex_
  std::shared_ptr<CheckpointStore> store_;
  bool is_history_new_ = true;

  mutable std::mutex mutex_;
  std::condition_variable changed_;
  CheckpointAttachments attachments_;
  UploaderStatus status_;
  UploadSchedule schedule_;
  UploadSchedule::Pacing pacing_ = UploadSchedule::Pacing::On;
  bool is_stopped_ = false;
  std::thread thread_;
};

}  // namespace weir
