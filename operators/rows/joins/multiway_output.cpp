#include <weir/rows/multiway_output.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/mapped.hpp>

namespace weir::rows {

MultiwayOutput::MultiwayOutput(MultiwayJoinSpec spec)
    : spec_(std::move(spec)), condition_(spec_.condition, {}), stored_(spec_.inputs.size()), positions_(spec_.inputs.size()) {}

void MultiwayOutput::open(OperatorContext& context) {
  context_ = &context;
  condition_.open(context);
}

void MultiwayOutput::begin(std::uint32_t input, const RowBatch& probes) {
  probe_input_ = input;
  others_.clear();
  for (std::uint32_t other = 0; other < spec_.inputs.size(); ++other) {
    if (other != input) others_.push_back(other);
  }
  probe_columns_ = probes.columns;
  probe_rows_ = probes.size();
  most_ = std::max(probe_rows_, context_->batch_records());
}

std::size_t MultiwayOutput::add(std::uint32_t probe, std::span<const JoinMatches> matches) {
  if (std::ranges::any_of(others_, [&](std::uint32_t input) { return matches[input].empty(); })) return 0;
  std::size_t count = 0;
  for (bool has_next = true; has_next; has_next = advance(matches), ++count) {
    probes_.push_back(probe);
    for (const std::uint32_t input : others_) stored_[input].push_back(matches[input][positions_[input]].row);
    if (probes_.size() < most_) continue;
    test();
    if (2 * passed_ >= most_) emit();
  }
  return count;
}

/// Moves to the next combination. After the last one it returns false, and all positions are 0 again.
bool MultiwayOutput::advance(std::span<const JoinMatches> matches) {
  for (auto input = others_.rbegin(); input != others_.rend(); ++input) {
    if (++positions_[*input] < matches[*input].size()) return true;
    positions_[*input] = 0;
  }
  return false;
}

void MultiwayOutput::flush() {
  test();
  if (passed_ > 0) emit();
}

void MultiwayOutput::test() {
  if (passed_ < probes_.size() && !spec_.condition.is_true()) {
    const RowNumbers& passed = condition_.filter(columns_from(passed_, &MultiwayJoinSpec::Input::tested), probes_.size() - passed_);
    const auto keep_passed = [&](auto& candidates) {
      for (std::size_t i = 0; i < passed.size(); ++i) candidates[passed_ + i] = candidates[passed_ + passed[i]];
      candidates.resize(passed_ + passed.size());
    };
    keep_passed(probes_);
    for (const std::uint32_t input : others_) keep_passed(stored_[input]);
  }
  passed_ = probes_.size();
}

void MultiwayOutput::emit() {
  RowBatchPtr batch = make_batch(spec_.output, items_at(columns_from(0, &MultiwayJoinSpec::Input::stored), spec_.results), passed_);
  probes_.clear();
  for (const std::uint32_t input : others_) stored_[input].clear();
  passed_ = 0;
  context_->emit(0, std::move(batch));
  most_ = std::max(probe_rows_, context_->batch_records());
}

/// Returns the stored columns of all inputs for the candidates from `first` on. Only `count` columns of each input are not null.
Vectors MultiwayOutput::columns_from(std::size_t first, std::size_t MultiwayJoinSpec::Input::* count) {
  Vectors columns;
  for (std::uint32_t number = 0; number < spec_.inputs.size(); ++number) {
    const MultiwayJoinSpec::Input& input = spec_.inputs[number];
    const std::size_t end = columns.size() + input.stored;
    if (number == probe_input_) {
      for (std::size_t i = 0; i < input.*count; ++i) columns.push_back(gather_probes(probe_columns_[i], std::span(probes_).subspan(first)));
    } else {
      unpacked_.assign(stored_[number].begin() + static_cast<std::ptrdiff_t>(first), stored_[number].end());
      const Vectors values = unpacker_.unpack(std::span(input.type->fields()).first(input.*count), unpacked_);
      columns.insert(columns.end(), values.begin(), values.end());
    }
    columns.resize(end);
  }
  return columns;
}

}  // namespace weir::rows
