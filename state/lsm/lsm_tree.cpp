#include <weir/state/lsm_tree.hpp>

#include <algorithm>

#include <weir/state/run_writer.hpp>

namespace weir::lsm {

Tree::Tree(const Surroundings& surroundings)
    : directory_(surroundings.directory),
      threads_(surroundings.threads),
      folder_(directory_),
      compactor_(folder_, versions_, surroundings.least_file_bytes) {}

bool Tree::open_copy(CopyId copy) {
  const std::optional<std::string> manifest = folder_.take_files_of(copy);
  if (!manifest) return false;
  try {
    versions_.change([&](TreeVersion& version) { version.runs = open_runs(folder_, *manifest); });
  } catch (const Failure&) {
    return false;
  }
  return true;
}

void Tree::close() {
  is_closed_ = true;
  const std::lock_guard lock(working_);
  versions_.change([](TreeVersion& version) { version = {}; });
  folder_.close();
}

bool Tree::is_behind() const {
  constexpr std::size_t kMostRuns = 48;  // twice the number in a large store; a read probes every run's filter
  return is_compacting_ && versions_.runs() > kMostRuns;
}

void Tree::throw_if_failed() const {
  const std::lock_guard lock(failure_mutex_);
  if (failure_) std::rethrow_exception(failure_);
}

/// The future receives every exception. All except NoSpace also fail the tree permanently.
std::future<void> Tree::post(SerialThread& thread, std::function<void()> work) {
  // Shared by the copies of the function that is posted to the thread.
  const auto task = std::make_shared<std::packaged_task<void()>>([this, work = std::move(work)] {
    const std::shared_lock lock(working_);
    if (is_closed_) return;
    try {
      throw_if_failed();
      work();
    } catch (const NoSpace&) {
      throw;
    } catch (const std::exception&) {
      const std::lock_guard failing(failure_mutex_);
      failure_ = std::current_exception();
      is_compacting_ = false;
      throw;
    }
  });
  std::future<void> result = task->get_future();
  thread.run([tree = shared_from_this(), task] { (*task)(); });
  return result;
}

void Tree::seal(std::shared_ptr<const WriteBuffer> buffer) {
  versions_.change([&](TreeVersion& version) { version.sealed.push_back(std::move(buffer)); });
  post(threads_.flushes, [this] { flush(); });
}

void Tree::await_flushes() {
  if (!versions_.newest()->sealed.empty()) post(threads_.flushes, [this] { flush(); }).get();
}

void Tree::flush() {
  for (auto version = versions_.newest(); !version->sealed.empty(); version = versions_.newest()) {
    std::vector<std::unique_ptr<ChangeCursor>> cursors;
    version->sealed.front()->add_cursors({}, cursors);
    MergedCursor changes(std::move(cursors));
    write_run([&] { return changes.next(); }, version->sealed.front().get());
  }
}

void Tree::load(const KeyValueStore::SortedChanges& changes) { write_run(changes, nullptr); }

void Tree::write_run(const KeyValueStore::SortedChanges& changes, const WriteBuffer* flushed) {
  const auto before = versions_.newest();
  SortedRun run;
  for (RunWriter writer(folder_, before->runs, changes); !writer.is_done();) {
    if (auto file = writer.write_file(kLargestFileBytes)) run.files.push_back(std::move(file));
  }
  versions_.change([&](TreeVersion& version) {
    std::erase_if(version.sealed, [&](const auto& buffer) { return buffer.get() == flushed; });
    if (!run.files.empty()) version.runs.push_back(std::move(run));
  });
  request_compaction();
}

void Tree::request_compaction() {
  if (!is_compaction_requested_.exchange(true)) post(threads_.compactions, [this] { compact(); });
}

/// Runs a single step, so that the stores that share a thread take turns.
void Tree::compact() {
  constexpr std::chrono::milliseconds kWaitForRoom{10};
  is_compaction_requested_ = false;
  is_compacting_ = compactor_.plan(std::chrono::steady_clock::now());
  if (!is_compacting_) return;
  try {
    if (has_room_to_compact()) compactor_.step();
    else std::this_thread::sleep_for(kWaitForRoom);
    request_compaction();
  } catch (const NoSpace&) {
    is_compacting_ = false;
  }
}

/// Copies pin the files that a compaction replaces until later checkpoints complete, so compaction waits instead of filling the disk.
/// Copies are only an optimization, so they are deleted before the task would have to pause.
bool Tree::has_room_to_compact() {
  const std::uint64_t spare_bytes = directory_.spare_bytes();
  if (folder_.bytes_only_in_copies() <= spare_bytes) return true;
  if (spare_bytes > 0 && !is_behind()) return false;
  folder_.drop_copies(folder_.copies());
  return true;
}

std::future<void> Tree::begin_copy(CopyId copy) {
  return post(threads_.flushes, [this, copy] {
    flush();
    make_copy(folder_, copy, versions_.newest()->runs);
  });
}

void Tree::keep_copies(std::span<const CopyId> wanted) {
  std::vector<CopyId> unwanted = folder_.copies();
  std::erase_if(unwanted, [&](CopyId copy) { return std::ranges::find(wanted, copy) != wanted.end(); });
  if (!unwanted.empty()) post(threads_.compactions, [this, unwanted] { folder_.drop_copies(unwanted); });
  request_compaction();  // so that idle stores are compacted too
}

}  // namespace weir::lsm
