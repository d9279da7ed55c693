// A JoinLog whose rows can spill to disk, as entries of a RowTable (log_entries.hpp). The rows of a key form one page, which is due when
// its earliest row is. Rows are erased individually, and a search is linear in the size of the page.
//
// A key that outgrows its page becomes large (large_log_keys.hpp). Its page then holds only the few rows that first_unmarked() has taken
// back. Not thread-safe.
#pragma once

#include <memory>
#include <vector>

#include <weir/rows/join_log.hpp>
#include <weir/rows/large_log_keys.hpp>
#include <weir/rows/log_entries.hpp>

namespace weir::rows {

/// As a Table it stores only the list of removal times, which matters only for rows restored from a RowLog.
class PagedRowLog final : public JoinLog, public Table {
 public:
  static PagedRowLog& declare(OperatorState& state, const std::string& name, const Use& use);

  PagedRowLog(OperatorState& state, const std::string& name, const Use& use);

  void catch_up() override;
  bool empty() const override;
  void fetch(std::span<const RowKey> keys) override;
  JoinMatch add(const RowKey& key, std::int64_t time, std::string_view row) override;
  void prepare(std::span<const RowKey> keys) override { fetch(keys); }
  void find(const RowKey& key, TimeRange range, std::uint32_t probe, JoinMatches& found) override;
  ProbedRows* probed() override { return &large_->probed(); }
  KeyAndTime key_and_time_of(const JoinMatch& match) const override;
  bool has_spilled() const override { return table_->is_on_disk() || large_->keys().may_have_keys(); }
  JoinMatch find_again(const JoinMatch& place) const override;
  bool is_marked(const JoinMatch& match) const override;
  bool mark(const JoinMatch& match) override;
  std::optional<JoinMatch> first_unmarked(std::int64_t until) override;
  std::int64_t unmarked_from() const override;
  Progress forget(std::int64_t until) override;

  /// Returns kNoSlot if the key's rows stay in their page.
  Slot find_or_make_large(const RowKey& key);
  const LargeLogKeys& large() const { return *large_; }

  void freeze(SnapshotMode mode) override;
  bool write_some(std::size_t budget, const ChunkSink& sink) override { return gone_.write_some(budget, sink); }
  void discard() override { gone_.discard(); }
  void restore(const StateChunk& chunk) override { gone_.restore(chunk); }
  void forget_items() override { gone_.forget_items(); }
  std::size_t memory_bytes() const override { return 0; }

 private:
  struct Queued {
    std::int64_t time = 0;
    std::uint64_t number = 0;
    Slot slot = kNoSlot;

    friend auto operator<=>(const Queued&, const Queued&) = default;
  };

  RowTable::Options table_options();
  void translate(const StateChunk& chunk, const ChunkSink& sink) const;
  /// Returns true if the RowLog whose checkpoint is being restored had already removed such a row.
  bool was_gone(std::uint64_t hash, std::int64_t time) const;
  JoinMatch add_to_page(const RowKey& key, std::int64_t time, std::string_view row);
  void take_back_due(std::int64_t until);
  Progress erase_large_rows();
  void enqueue(const RowTable& table, Slot slot);
  /// Returns true if the queued row is still in its slot.
  bool holds(const Queued& queued) const;
  std::optional<Queued> first(std::int64_t until);
  void pass_first();
  void erase_passed();
  void erase(Slot row);

  std::string name_;
  Use use_;
  KeyOwnership ownership_;
  ListState<GoneUntil> gone_;
  RowTable* table_ = nullptr;
  std::unique_ptr<LargeLogKeys> large_;
  std::vector<Queued> queue_;   // a heap, earliest first; evicted rows stay in it
  std::vector<Queued> passed_;  // rows to erase later, since the operator may still use their bytes
  std::uint64_t next_number_ = 0;
  std::size_t wakes_ = 0;  // pages loaded since the last pause
  std::string value_;
};

}  // namespace weir::rows
