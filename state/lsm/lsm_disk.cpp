#include <weir/state/lsm_disk.hpp>

#include <algorithm>
#include <cerrno>
#include <deque>

#include <weir/base/bytes.hpp>
#include <weir/base/descriptor_limit.hpp>
#include <weir/base/process_memory.hpp>
#include <weir/base/whole_transfer.hpp>
#include <weir/state/lsm_store.hpp>

namespace weir::lsm {
namespace {

/// A log in an unlinked temporary file.
class FileLog final : public BlockLog {
 public:
  explicit FileLog(ScratchDirectory& directory) : directory_(directory) {
    std::string name = (directory.path() / "log-XXXXXX").string();
    file_ = Descriptor(::mkostemp(name.data(), O_CLOEXEC));
    if (!file_.valid() || ::unlink(name.c_str()) != 0) directory_.fail(errno);
  }

  void append(std::span<const std::byte> block) override {
    directory_.write(file_, as_text(block), ends_.back());
    ends_.push_back(ends_.back() + block.size());
    checksums_.push_back(hash_bytes(as_text(block)));
  }

  std::vector<std::byte> read(std::size_t number) override {
    std::vector<std::byte> block(ends_[number + 1] - ends_[number]);
    if (!read_whole(file_, {reinterpret_cast<char*>(block.data()), block.size()}, ends_[number])) directory_.fail(errno);
    if (hash_bytes(as_text(block)) != checksums_[number]) directory_.fail(EBADMSG);
    return block;
  }

 private:
  ScratchDirectory& directory_;
  Descriptor file_;
  std::vector<std::uint64_t> ends_{0};
  std::vector<std::uint64_t> checksums_;
};

class Disk final : public StoreFactory {
 public:
  explicit Disk(const DiskOptions& options)
      : directory_(options.directory), memory_(options.memory_bytes), least_file_bytes_(options.least_file_bytes) {
    raise_descriptor_limit();  // a store keeps its files open
    start_threads();
    threads_.front().compactions.run([this] { directory_.drop_abandoned_stores(); });  // in the background: it can be gigabytes
  }

  std::unique_ptr<KeyValueStore> open_store() override { return std::make_unique<Store>(make_tree(), memory_); }

  std::unique_ptr<KeyValueStore> open_copy(CopyId copy) override {
    auto tree = make_tree();
    return tree->open_copy(copy) ? std::make_unique<Store>(std::move(tree), memory_) : nullptr;
  }

  std::unique_ptr<BlockLog> open_log() override { return std::make_unique<FileLog>(directory_); }

  /// Rate-limited, because every task calls it at every checkpoint, and each call lists the copies of all tasks.
  void drop_abandoned_copies() override {
    const auto now = std::chrono::steady_clock::now();
    auto before = dropped_at_.load();
    if (now - before >= std::chrono::seconds(1) && dropped_at_.compare_exchange_strong(before, now)) directory_.drop_abandoned_copies();
  }

  std::string why_full() override { return directory_.why_full(); }

 private:
  /// The threads start early, because near the memory limit there would be no room for their stacks.
  void start_threads() {
    constexpr unsigned kCoresPerPair = 4;  // the background work is about a third of a task's own work
    constexpr unsigned kMostPairs = 8;     // enough to saturate a disk
    const unsigned pairs = std::clamp(std::thread::hardware_concurrency() / kCoresPerPair, 1U, kMostPairs);
    make_room_for_stacks(2 * pairs);
    while (threads_.size() < pairs) threads_.emplace_back();
  }

  std::shared_ptr<Tree> make_tree() {
    TreeThreads& threads = threads_[trees_++ % threads_.size()];
    return std::make_shared<Tree>(Tree::Surroundings{directory_, threads, least_file_bytes_});
  }

  ScratchDirectory directory_;
  BufferMemory memory_;
  std::uint64_t least_file_bytes_;
  std::atomic<std::chrono::steady_clock::time_point> dropped_at_;
  std::atomic<std::size_t> trees_ = 0;
  std::deque<TreeThreads> threads_;
};

}  // namespace

std::unique_ptr<StoreFactory> open_disk(const DiskOptions& options) { return std::make_unique<Disk>(options); }

}  // namespace weir::lsm
