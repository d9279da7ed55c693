// Object stores block, and actors must not. A StorageThread does an actor's requests in order, and passes each result back to the actor.
// Its destructor interrupts the running request and drops all results, so declare it after the members that the work uses.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/base/serial_thread.hpp>
#include <weir/state/remote_folder.hpp>
#include <weir/state/storage_location.hpp>

namespace weir::backup {

/// Runs a function on the actor's thread. Any thread.
using Post = std::function<void(std::function<void()>)>;
/// Owned by its user, and by the StorageThread while that interrupts it.
using FolderPtr = std::shared_ptr<RemoteFolder>;

/// No node that is up has an intact copy of a part.
class PartsMissing final : public Failure {
 public:
  using Failure::Failure;
};

struct StorageError : Error {
  enum class Kind : std::uint8_t { Other, Fenced, MissingParts } kind = Kind::Other;
};

template <class T>
using StorageResult = Result<T, StorageError>;

class StorageThread {
 public:
  explicit StorageThread(Post post) : post_(std::move(post)) {}
  ~StorageThread();
  StorageThread(const StorageThread&) = delete;
  StorageThread& operator=(const StorageThread&) = delete;

  /// `then` may destroy this object.
  template <class T>
  void run(std::function<T()> work, std::function<void(const StorageResult<T>&)> then) {
    const auto result = std::make_shared<StorageResult<T>>(StorageError{});  // owned by the three steps
    start([result, work = std::move(work)] { *result = work(); }, [result](StorageError error) { *result = std::move(error); },
          [result, then = std::move(then)] { then(*result); });
  }

  /// For the work.
  FolderPtr open(const StorageLocation& location);

 private:
  void start(std::function<void()> work, std::function<void(StorageError)> fail, std::function<void()> then);

  const Post post_;
  const std::shared_ptr<int> alive_ = std::make_shared<int>();  // the only owner; results hold a weak_ptr
  std::mutex mutex_;
  std::vector<std::weak_ptr<RemoteFolder>> folders_;
  bool is_interrupted_ = false;
  SerialThread thread_;
};

}  // namespace weir::backup
