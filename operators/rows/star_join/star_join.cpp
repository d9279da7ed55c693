#include <weir/rows/star_join.hpp>

#include <weir/operators/typed_operator.hpp>
#include <weir/rows/join_output.hpp>
#include <weir/rows/star_search.hpp>

namespace weir::rows {
namespace {

class StarJoin final : public ContextOperator, public CurrentRows {
 public:
  explicit StarJoin(StarJoinSpec spec) : spec_(std::move(spec)) {
    for (const StarJoinSpec::Input& input : spec_.inputs) arrived_.emplace_back(input.key, leading_columns(input.stored));
  }

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    for (std::uint32_t input = 0; input < spec_.inputs.size(); ++input) inputs_.emplace_back(context, spec_, input);
    search_.emplace(context, spec_, inputs_);
    context.wake_at(context.now());  // restored rows must move and expire even without input
  }
  bool opens_ahead() const override { return true; }
  void before_snapshot(CheckpointId) override { take_restored(); }

  void process(BatchPtr batch, std::uint32_t input) override {
    if (take_restored() == Progress::More) return context().postpone(std::move(batch), 0, input);
    const RowBatch& in = rows_of(*batch);
    JoinInput& arrived = arrived_[input];
    arrived.assign(in);
    arrived.pack_all();
    fetch(input);
    search_->begin(input, in.size());
    std::size_t row = 0;
    while (row < in.size() && search_->work() < kMatchesPerCall && (row == 0 || !context().output_full())) row = join_some(in, input, row);
    search_->flush();
    for (StarRows& rows : inputs_) rows.end_searches();
    if (row < in.size()) context().postpone(std::move(batch), row, input);
  }

  Progress on_processing_time(ProcessingTime) override {
    constexpr std::size_t kExpiredPerStep = 16'384;  // rows: about a millisecond
    if (take_restored() == Progress::More) return Progress::More;
    for (StarRows& rows : inputs_) {
      rows.wake_expired();
      rows.expire(kExpiredPerStep);
    }
    return Progress::Done;
  }

  std::size_t places(std::uint32_t input) override {
    take_restored();
    return inputs_[input].rows().places();
  }
  CurrentRow row_at(std::uint32_t input, std::size_t place) override { return inputs_[input].row_at(place); }

 private:
  Progress take_restored() {
    return std::ranges::all_of(inputs_, [](StarRows& rows) { return rows.take_restored() == Progress::Done; }) ? Progress::Done
                                                                                                               : Progress::More;
  }

  bool share_key(std::size_t a, std::size_t b) const { return !spec_.inputs[a].is_broadcast && !spec_.inputs[b].is_broadcast; }

  void fetch(std::uint32_t input) {
    inputs_[input].fetch_changes(arrived_[input]);
    for (std::size_t other = 0; other < inputs_.size(); ++other) {
      if (share_key(input, other)) inputs_[other].rows().fetch(arrived_[input].keys());
      inputs_[other].expire(SIZE_MAX);
    }
  }

  /// Returns the index of the first row that it has not joined.
  std::size_t join_some(const RowBatch& in, std::uint32_t input, std::size_t row) {
    const std::span<const RowKey> keys = arrived_[input].keys_ahead(row);
    for (std::size_t other = 0; other < inputs_.size(); ++other) {
      if (share_key(input, other)) inputs_[other].rows().prepare(keys);
    }
    const std::size_t most_work = search_->work() + kMatchesPerStep * inputs_.size();
    for (const std::size_t end = row + keys.size(); row < end && search_->work() < most_work;) {
      const std::size_t first = row;
      changes_.clear();
      for (const std::size_t last = row + (arrived_[input].begins_update(in, row) ? 1 : 0); row <= last; ++row)
        changes_.push_back({arrived_[input].packed(row), in.sign(row)});
      if (input == 0 || !arrived_[input].matches_nothing(first)) apply_changes(input, arrived_[input].key(first));
    }
    return row;
  }

  /// Stores changes_, which are one row or an update, and emits their results.
  void apply_changes(std::uint32_t input, const RowKey& key) {
    const StarLink& link = spec_.inputs[input];
    CountedRows& rows = inputs_[input].rows();
    // A changelog that begins in the middle may update a row that it has never inserted.
    const bool is_silent = changes_.size() == 2 && changes_.front().row == changes_.back().row && rows.contains(key, *changes_.back().row);
    if (is_silent && !link.time_to_live) return;
    const bool was_padded = link.is_outer && !rows.has_key(key);
    for (const StarSearch::Change& change : changes_) inputs_[input].change({key, *change.row}, change.sign);
    const bool is_padded = link.is_outer && changes_.back().sign < 0 && !rows.has_key(key);
    if (was_padded && !is_padded) changes_.insert(changes_.end() - 1, {std::nullopt, -1});
    if (is_padded && !was_padded) changes_.push_back({std::nullopt, 1});
    if (may_have_results(input, key)) search_->add(key, changes_);
  }

  /// Without this test, each change of a hot key that one input lacks would list the key's rows in the others.
  bool may_have_results(std::uint32_t input, const RowKey& key) {
    for (std::size_t other = 0; other < inputs_.size(); ++other) {
      if (other != input && share_key(input, other) && !spec_.inputs[other].is_outer && !inputs_[other].rows().has_key(key)) return false;
    }
    return true;
  }

  const StarJoinSpec spec_;
  std::vector<JoinInput> arrived_;
  std::deque<StarRows> inputs_;
  std::optional<StarSearch> search_;
  std::vector<StarSearch::Change> changes_;
};

}  // namespace

OperatorFactory star_join(StarJoinSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<StarJoin>(spec); };
}

}  // namespace weir::rows
