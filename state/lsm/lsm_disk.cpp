#include <weir/state/lsm_disk.hpp>

#include <algorithm>
#include <cerrno>
#include <deque>

#include <sys/resource.h>

#include <weir/base/bytes.hpp>
#include <weir/base/process_memory.hpp>
#include <weir/base/whole_transfer.hpp>
#include <weir/state/lsm_store.hpp>

namespace weir::lsm {
namespace {

namespace fs = std::filesystem;

/// A store keeps its files open, and a hundred gigabytes are more than the usual 1,024.
void allow_all_descriptors() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

/// A file without a name.
class FileLog final : public ColdLog {
 public:
  explicit FileLog(const fs::path& directory) : directory_(directory) {
    std::string name = (directory / "log-XXXXXX").string();
    file_ = Descriptor(::mkostemp(name.data(), O_CLOEXEC));
    if (!file_.valid() || ::unlink(name.c_str()) != 0) fail_in(directory_, errno);
  }

  void append(std::span<const std::byte> block) override {
    if (!write_whole(file_, as_text(block), ends_.back())) fail_in(directory_, errno);
    ends_.push_back(ends_.back() + block.size());
    checksums_.push_back(hash_bytes(as_text(block)));
  }

  std::vector<std::byte> read(std::size_t number) override {
    std::vector<std::byte> block(ends_[number + 1] - ends_[number]);
    if (!read_whole(file_, {reinterpret_cast<char*>(block.data()), block.size()}, ends_[number])) fail_in(directory_, errno);
    if (hash_bytes(as_text(block)) != checksums_[number]) fail_in(directory_, EBADMSG);
    return block;
  }

 private:
  const fs::path& directory_;
  Descriptor file_;
  std::vector<std::uint64_t> ends_{0};
  std::vector<std::uint64_t> checksums_;
};

class Disk final : public ColdDisk {
 public:
  explicit Disk(const DiskOptions& options) : options_(options), space_(options.directory), memory_(options.memory_bytes) {
    std::error_code error;
    fs::create_directories(options_.directory, error);
    if (!error && ::access(options_.directory.c_str(), W_OK) != 0) error.assign(errno, std::generic_category());
    if (error) throw Failure("state cannot go to disk in " + options_.directory.string() + ": " + error.message());
    allow_all_descriptors();
    drop_abandoned(kLive);
    drop_abandoned(HeldDirectory::kGone);
    start_threads();
  }

  std::unique_ptr<ColdStore> open_store() override { return std::make_unique<Store>(make_tree(), memory_); }

  std::unique_ptr<ColdStore> open_copy(CopyId copy) override {
    auto tree = make_tree();
    return tree->open_copy(copy) ? std::make_unique<Store>(std::move(tree), memory_) : nullptr;
  }

  std::unique_ptr<ColdLog> open_log() override { return std::make_unique<FileLog>(options_.directory); }
  void drop_abandoned_copies() override { drop_abandoned(kCopy); }
  std::string why_full() override { return space_.why_full(); }

 private:
  /// Now, since near a limit on memory there would be no room for their stacks.
  void start_threads() {
    constexpr unsigned kCoresPerPair = 4;  // a task causes about a third of its own work here
    constexpr unsigned kMostPairs = 8;     // which write more than a disk takes
    const unsigned pairs = std::clamp(std::thread::hardware_concurrency() / kCoresPerPair, 1U, kMostPairs);
    make_room_for_stacks(2 * pairs);
    while (threads_.size() < pairs) threads_.emplace_back();
  }

  std::shared_ptr<Tree> make_tree() {
    TreeThreads& threads = threads_[trees_++ % threads_.size()];
    return std::make_shared<Tree>(Tree::Surroundings{options_.directory, space_, threads, options_.least_file_bytes});
  }

  /// Only what has a name as stores give it: the directory may be the user's.
  void drop_abandoned(const char* kind) const {
    std::error_code error;
    std::vector<fs::path> found;
    for (fs::directory_iterator entry(options_.directory, error), end; !error && entry != end; entry.increment(error)) {
      const bool is_number = entry->path().stem().string().find_first_not_of("0123456789") == std::string::npos;
      if (is_number && entry->path().extension() == kind) found.push_back(entry->path());
    }
    for (const fs::path& path : found) HeldDirectory::drop_unless_held(path);
  }

  DiskOptions options_;
  DiskSpace space_;
  BufferMemory memory_;
  std::atomic<std::size_t> trees_ = 0;
  std::deque<TreeThreads> threads_;
};

}  // namespace

std::unique_ptr<ColdDisk> open_disk(const DiskOptions& options) { return std::make_unique<Disk>(options); }

}  // namespace weir::lsm
