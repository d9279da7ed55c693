// A KeyValueStore implemented as a log-structured merge tree (O'Neil, Cheng, Gawlick and O'Neil, 1996). Changes go to a write buffer, full
// buffers are flushed to the tree, and reads search from newest to oldest. Scans must not outlive the store.
#pragma once

#include <future>
#include <memory>

#include <weir/state/buffer_memory.hpp>
#include <weir/state/lsm_tree.hpp>
#include <weir/state/run_reader.hpp>

namespace weir::lsm {

class Store final : public KeyValueStore {
 public:
  /// Borrows the memory.
  Store(std::shared_ptr<Tree> tree, BufferMemory& memory) : tree_(std::move(tree)), share_(memory) {}
  ~Store() override;

  void read(std::span<const std::string_view> keys, std::vector<std::string>& values) override;
  std::unique_ptr<StoreScan> scan(std::string first, std::string end) override;
  void change(Change change, std::string_view key, std::string_view value) override;
  void commit() override;
  void load(const SortedChanges& next) override;

  CopyId begin_copy() override;
  bool await_copy(Duration limit) override;
  void keep_copies(std::span<const CopyId> wanted) override { tree_->keep_copies(wanted); }

  std::uint64_t bytes() const override { return tree_->versions().bytes() + buffer_->memory_bytes(); }
  bool is_stalled() const override { return tree_->is_behind(); }

 private:
  void seal();

  std::shared_ptr<Tree> tree_;
  BufferMemory::Share share_;
  std::shared_ptr<WriteBuffer> buffer_ = std::make_shared<WriteBuffer>();  // shared with scans
  std::future<void> copying_;
  RunReader reader_;
  std::vector<KeyRead> reads_;
};

}  // namespace weir::lsm
