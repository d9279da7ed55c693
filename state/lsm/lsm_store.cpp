#include <weir/state/lsm_store.hpp>

#include <algorithm>
#include <array>
#include <utility>

#include <weir/state/page_codec.hpp>

namespace weir::lsm {
namespace {

class Scan final : public StoreScan {
 public:
  struct Inputs {
    std::shared_ptr<const WriteBuffer> buffer;
    std::shared_ptr<const TreeVersion> version;
  };

  Scan(Inputs inputs, std::string_view first, const std::string& end)
      : inputs_(std::move(inputs)), changes_(cursors_in({first, end}), end) {}
  /// One outdated change per entry is normal between compactions.
  ~Scan() override { inputs_.buffer->note_skipped(changes_.taken() - std::min(changes_.taken(), 2 * returned_)); }

  std::optional<Entry> next() override {
    while (const std::optional<ChangeEntry> entry = changes_.next()) {
      std::string_view value = entry->value;
      if (entry->change == Change::Merge) value = merged_ = merge_pages(std::array{value});
      if (value.empty()) continue;
      ++returned_;
      return Entry{entry->key, value};
    }
    return std::nullopt;
  }

 private:
  std::vector<std::unique_ptr<ChangeCursor>> cursors_in(const KeyRange& range) const {
    std::vector<std::unique_ptr<ChangeCursor>> cursors;
    inputs_.buffer->add_cursors(range, cursors);
    for (auto sealed = inputs_.version->sealed.rbegin(); sealed != inputs_.version->sealed.rend(); ++sealed)
      (*sealed)->add_cursors(range, cursors);
    add_cursors(inputs_.version->runs, range, cursors);
    return cursors;
  }

  Inputs inputs_;
  MergedCursor changes_;
  std::string merged_;
  std::uint64_t returned_ = 0;
};

}  // namespace

Store::~Store() {
  buffer_.reset();  // the task may have run out of memory, and close() allocates
  tree_->close();
}

void Store::read(std::span<const std::string_view> keys, std::vector<std::string>& values) {
  const auto version = tree_->versions().newest();
  values.resize(keys.size());
  reads_.clear();
  for (std::size_t i = 0; i < keys.size(); ++i) reads_.emplace_back(keys[i], values[i]);
  buffer_->read(reads_);
  for (auto sealed = version->sealed.rbegin(); sealed != version->sealed.rend(); ++sealed) (*sealed)->read(reads_);
  reader_.read(version->runs, reads_);
}

std::unique_ptr<StoreScan> Store::scan(std::string first, std::string end) {
  return std::make_unique<Scan>(Scan::Inputs{buffer_, tree_->versions().newest()}, first, end);
}

void Store::change(Change change, std::string_view key, std::string_view value) {
  buffer_->add({change, key, change == Change::Erase ? std::string_view() : value});
}

void Store::commit() {
  tree_->throw_if_failed();
  buffer_->commit();
  share_.hold(buffer_->memory_bytes());
  if (!share_.is_used_up() && !buffer_->slows_scans()) return;
  tree_->await_flushes();
  seal();
}

void Store::seal() {
  if (buffer_->memory_bytes() == 0) return;
  if (copying_.valid()) copying_.wait();  // otherwise the copy might include this buffer
  tree_->seal(std::exchange(buffer_, std::make_shared<WriteBuffer>()));
  share_.hold(0);
}

void Store::load(const SortedChanges& next) {
  commit();
  seal();
  tree_->await_flushes();
  tree_->load(next);
}

CopyId Store::begin_copy() {
  WEIR_CHECK(buffer_->is_committed(), "a store was copied in the middle of a change");
  seal();
  const CopyId copy = random_id();
  copying_ = tree_->begin_copy(copy);
  return copy;
}

bool Store::await_copy(Duration limit) { return copying_.wait_for(limit) == std::future_status::ready; }

}  // namespace weir::lsm
