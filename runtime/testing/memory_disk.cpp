#include <weir/testing/memory_disk.hpp>

#include <algorithm>
#include <atomic>
#include <map>
#include <utility>

#include <weir/state/page_codec.hpp>

namespace weir::testing {
namespace {

using ByteMap = std::map<std::string, std::string, std::less<>>;
using SharedBytes = std::shared_ptr<const ByteMap>;  // shared by a store, its scans and its copies; copied on write

class MemoryScan final : public StoreScan {
 public:
  MemoryScan(SharedBytes all, const std::string& first, const std::string& end)
      : all_(std::move(all)), at_(all_->lower_bound(first)), end_(all_->lower_bound(end)) {}

  std::optional<Entry> next() override {
    if (at_ == end_) return std::nullopt;
    const auto& [key, value] = *at_++;
    return Entry{key, value};
  }

 private:
  SharedBytes all_;
  ByteMap::const_iterator at_;
  ByteMap::const_iterator end_;
};

class MemoryLog final : public BlockLog {
 public:
  void append(std::span<const std::byte> block) override { blocks_.emplace_back(block.begin(), block.end()); }
  std::vector<std::byte> read(std::size_t number) override { return blocks_.at(number); }

 private:
  std::vector<std::vector<std::byte>> blocks_;
};

class MemoryStore final : public KeyValueStore {
 public:
  MemoryStore(std::map<CopyId, SharedBytes>& copies, std::optional<CopyId> from)
      : copies_(copies), all_(from ? std::make_shared<ByteMap>(*copies.at(*from)) : std::make_shared<ByteMap>()) {}

  void read(std::span<const std::string_view> keys, std::vector<std::string>& values) override {
    values.clear();
    for (const std::string_view key : keys) {
      const auto found = all_->find(key);
      values.push_back(found == all_->end() ? "" : found->second);
    }
  }

  std::unique_ptr<StoreScan> scan(std::string first, std::string end) override { return std::make_unique<MemoryScan>(all_, first, end); }
  void change(Change change, std::string_view key, std::string_view value) override {
    waiting_.emplace_back(change, std::string(key), std::string(value));
  }

  void commit() override {
    if (all_.use_count() > 1) all_ = std::make_shared<ByteMap>(*all_);
    for (auto& [change, key, value] : std::exchange(waiting_, {})) {
      std::string& stored = (*all_)[key];
      stored = change == Change::Merge ? merge_pages(std::array<std::string_view, 2>{stored, value}) : std::move(value);
      if (stored.empty()) all_->erase(key);
    }
  }

  CopyId begin_copy() override {
    static std::atomic<CopyId> last = 0;  // ids are unique across all disks of a test
    own_.push_back(++last);
    copies_[own_.back()] = all_;
    is_copying_ = true;
    return own_.back();
  }

  /// Succeeds at the second call, to imitate the delay of a real copy.
  bool await_copy(Duration) override { return !std::exchange(is_copying_, false); }

  void keep_copies(std::span<const CopyId> wanted) override {
    std::erase_if(own_, [&](CopyId copy) { return std::ranges::find(wanted, copy) == wanted.end() && copies_.erase(copy) > 0; });
  }

  std::uint64_t bytes() const override {
    constexpr std::uint64_t kTypicalPageBytes = 50;
    return all_->size() * kTypicalPageBytes;
  }
  bool is_stalled() const override { return false; }

 private:
  std::map<CopyId, SharedBytes>& copies_;
  std::shared_ptr<ByteMap> all_;
  std::vector<std::tuple<Change, std::string, std::string>> waiting_;
  std::vector<CopyId> own_;
  bool is_copying_ = false;
};

class MemoryDisk final : public StoreFactory {
 public:
  std::unique_ptr<KeyValueStore> open_store() override { return std::make_unique<MemoryStore>(copies_, std::nullopt); }
  std::unique_ptr<KeyValueStore> open_copy(CopyId copy) override {
    return copies_.contains(copy) ? std::make_unique<MemoryStore>(copies_, copy) : nullptr;
  }
  std::unique_ptr<BlockLog> open_log() override { return std::make_unique<MemoryLog>(); }
  void drop_abandoned_copies() override {}
  std::string why_full() override { return {}; }

 private:
  std::map<CopyId, SharedBytes> copies_;
};

}  // namespace

std::shared_ptr<StateDisk> memory_disk(std::uint64_t rows_bytes) {
  return std::make_shared<StateDisk>(std::make_unique<MemoryDisk>(), rows_bytes);
}

std::shared_ptr<StateDisk> disk_of_tests() {
  const char* const wanted = std::getenv("WEIR_TEST_STATE");
  return wanted != nullptr && std::string_view(wanted) == "disk" ? memory_disk() : nullptr;
}

}  // namespace weir::testing
