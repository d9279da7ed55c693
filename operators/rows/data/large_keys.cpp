#include <weir/rows/large_keys.hpp>

#include <utility>

#include <weir/state/big_endian.hpp>
#include <weir/state/large_tables.hpp>
#include <weir/state/overflow_rows.hpp>
#include <weir/state/overflow_table.hpp>

namespace weir::rows {
namespace {

struct LargeKeyRow {
  RowKey key;
  std::string_view position;
};

LargeKeyRow parse_large_key_row(std::string_view stored) {
  constexpr std::size_t kFrameBytes = LargeKeys::kPositionOffset + sizeof(std::uint32_t);
  if (stored.size() < kFrameBytes) throw Failure("the state of a key with many rows is corrupt");
  std::string_view last = stored.substr(stored.size() - sizeof(std::uint32_t));
  const std::size_t key_bytes = take_big_endian<std::uint32_t>(last);
  if (stored.size() < kFrameBytes + key_bytes) throw Failure("the state of a key with many rows is corrupt");
  const std::size_t position_bytes = stored.size() - kFrameBytes - key_bytes;
  const auto hash = take_big_endian<std::uint64_t>(stored);
  return {{hash, stored.substr(position_bytes, key_bytes)}, stored.substr(0, position_bytes)};
}

}  // namespace

LargeKeys::LargeKeys(OperatorState& state, const std::string& table, Options options) : options_(std::move(options)) {
  const std::string name = overflow_name(table);
  if (state.large_tables() == nullptr || options_.is_unused) {
    restored_ = &state.declare(name, std::make_unique<RestoredOverflow>(state.scope().ownership));
    return;
  }
  RowTable::Options heads{.on_disk = RowTable::OnDisk{.form = options_.form}};
  if (options_.due) {
    heads.forgetting = [this](const RowTable&, Slot large) { timers_.cancel(large); };
    heads.restored = [this](const RowTable& restored, Slot large) { schedule(large, restored.value(large)); };
    heads.on_disk->due = [this](std::string_view, std::string_view head) { return options_.due(head); };
  }
  heads_ = &RowTable::declare(state, name_of_heads(table), std::move(heads));
  timers_.follow(*heads_);
  rows_ = &state.declare(name, state.large_tables()->add_overflow(name));
}

std::string LargeKeys::name_of_heads(const std::string& table) { return std::string(kOnlyOnDisk) + "large keys of " + table; }

void LargeKeys::assign_head(Slot large, std::string_view head) {
  heads_->assign(large, head);
  if (options_.due) schedule(large, head);
}

void LargeKeys::schedule(Slot large, std::string_view head) {
  if (const RowTable::Due due = options_.due(head)) timers_.set(large, *due);
  else timers_.cancel(large);
}

void LargeKeys::remove(Slot large) {
  timers_.cancel(large);
  heads_->erase(large);
}

void LargeKeys::remove_with_rows(Slot large) {
  scan({large, {}}, [&](std::string_view position, std::string_view) {
    erase_row({large, position});
    return true;
  });
  remove(large);
}

Slot LargeKeys::take_due(std::int64_t time) {
  timers_.wake_some(time);
  return timers_.take_due(time);
}

void LargeKeys::append_stored_key(const Place& place, std::string& out) const {
  const RowKey of_row = key(place.large);
  append_big_endian(out, of_row.hash);
  out.append(place.position).append(of_row.bytes);
  append_big_endian(out, static_cast<std::uint32_t>(of_row.bytes.size()));
}

std::span<const std::string> LargeKeys::find_rows(std::span<const Place> places) {
  key_bytes_.clear();
  key_ends_.clear();
  for (const Place& place : places) {
    append_stored_key(place, key_bytes_);
    key_ends_.push_back(key_bytes_.size());
  }
  keys_.clear();
  std::size_t begin = 0;
  for (const std::size_t end : key_ends_) {
    keys_.push_back(std::string_view(key_bytes_).substr(begin, end - begin));
    begin = end;
  }
  rows_->read(keys_, values_);
  return values_;
}

void LargeKeys::put_row(const Place& place, std::string_view value) {
  key_bytes_.clear();
  append_stored_key(place, key_bytes_);
  rows_->write(key_bytes_, value);
}

void LargeKeys::scan(const Place& first, std::size_t prefix_bytes, const Visit& visit) {
  const RowKey wanted = key(first.large);
  std::string from;
  append_big_endian(from, wanted.hash);
  from += first.position;
  const std::string_view prefix = std::string_view(from).substr(0, kPositionOffset + prefix_bytes);
  rows_->scan(prefix, from, [&](std::string_view stored, std::string_view value) {
    const LargeKeyRow row = parse_large_key_row(stored);
    return row.key.bytes != wanted.bytes || visit(row.position, value);
  });
}

bool LargeKeys::has_restored_rows() const { return restored_ != nullptr && !restored_->rows.empty(); }

void LargeKeys::for_each_restored(const VisitRestored& visit) const {
  if (restored_ == nullptr) return;
  for (const auto& [stored, value] : restored_->rows) {
    const LargeKeyRow row = parse_large_key_row(stored);
    visit(row.key, row.position, value);
  }
}

void LargeKeys::take_restored(const VisitRestored& visit) {
  while (has_restored_rows()) {
    const auto first = restored_->rows.extract(restored_->rows.begin());
    const LargeKeyRow row = parse_large_key_row(first.key());
    visit(row.key, row.position, first.mapped());
  }
}

}  // namespace weir::rows
