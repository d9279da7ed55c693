#include <weir/rows/side_state.hpp>

#include <weir/rows/paged_row_log.hpp>
#include <weir/rows/row_log.hpp>

namespace weir::rows {

void SideState::expire(ProcessingTime now, std::size_t most) {
  take_restored();
  expiry_time_ = std::max(expiry_time_, (now + time_to_live_.value_or(kEndlessLife)).ms);
  if (!time_to_live_) return;
  if (log_ != nullptr) {
    if (log_->forget(now.ms) == Progress::More) context_->wake_at(now);
  } else if (const auto next = counted_->expire(now.ms, most)) {
    context_->wake_at({*next});
  }
  context_->wake_at(now + std::max(*time_to_live_, Duration(1s)));
}

void SideState::expire_some(ProcessingTime now) {
  constexpr std::size_t kExpiredPerStep = 16'384;  // rows: about a millisecond
  if (time_to_live_ && counted_) counted_->wake_expired(now.ms);
  expire(now, kExpiredPerStep);
}

bool SideState::make_large(const RowKey& key) {
  fetch({&key, 1});
  return (log_ != nullptr ? static_cast<PagedRowLog*>(log_)->find_or_make_large(key) : counted_->find_or_make_large(key)) != kNoSlot;
}

std::optional<JoinMatch> SideState::find_at(const LargeKeys::Place& place) const {
  const std::optional<JoinMatch> match = probed_->find_at(place);
  const bool has_expired = match && log_ != nullptr && static_cast<PagedRowLog*>(log_)->large().row_of(*match).time <= log_->gone_until();
  return has_expired ? std::nullopt : match;
}

std::string_view SideState::added_position() const {
  return log_ != nullptr ? static_cast<PagedRowLog*>(log_)->large().added_position() : counted_->changed_position();
}

std::size_t SideState::places() {
  take_restored();
  return log_ != nullptr ? dynamic_cast<RowLog&>(*log_).places() : counted_->places();
}

/// Puts the stored values into the order of the input's columns.
CurrentRow SideState::row_at(const JoinSpec& spec, std::uint32_t side, std::size_t place) {
  const CurrentRow stored = log_ != nullptr ? dynamic_cast<RowLog&>(*log_).row_at(place) : counted_->row_at(place);
  if (stored.copies == 0) return {};
  const Fields& fields = spec.sides[side].type->fields();
  std::vector<std::string_view> values(fields.size());
  std::string_view bytes = stored.packed;
  for (const std::uint32_t column : spec.sides[side].key.key) values[column] = take_value(bytes, fields[column].type);
  for (const std::uint32_t column : spec.kept_columns(side)) values[column] = take_value(bytes, fields[column].type);
  CurrentRow row{"", stored.copies, stored.repeats};
  for (const std::string_view value : values) {
    WEIR_CHECK(!value.empty(), "a join does not store a column of its input", side);
    row.packed += value;
  }
  return row;
}

}  // namespace weir::rows
