#include <weir/actors/storage_thread.hpp>

#include <pthread.h>

#include <weir/base/exception_text.hpp>
#include <weir/state/remote_writer.hpp>

namespace weir::backup {

StorageThread::~StorageThread() {
  const std::scoped_lock lock(mutex_);
  is_interrupted_ = true;
  for (const auto& opened : folders_) {
    if (const FolderPtr folder = opened.lock()) folder->interrupt();
  }
}

FolderPtr StorageThread::open(const StorageLocation& location) {
  FolderPtr folder = open_remote_folder(location);
  const std::scoped_lock lock(mutex_);
  if (is_interrupted_) throw Failure("the request was interrupted");
  std::erase_if(folders_, [](const auto& opened) { return opened.expired(); });
  folders_.push_back(folder);
  return folder;
}

void StorageThread::start(std::function<void()> work, std::function<void(StorageError)> fail, std::function<void()> then) {
  thread_.run([this, work = std::move(work), fail = std::move(fail), then = std::move(then)] {
    ::pthread_setname_np(::pthread_self(), "weir.upload");  // for profiles
    try {
      work();
    } catch (const WriterFenced& fenced) {
      fail({{fenced.what()}, StorageError::Kind::Fenced});
    } catch (const PartsMissing& missing) {
      fail({{missing.what()}, StorageError::Kind::MissingParts});
    } catch (...) {
      fail({{current_exception_text()}});
    }
    post_([then, alive = std::weak_ptr(alive_)] {
      if (!alive.expired()) then();
    });
  });
}

}  // namespace weir::backup
