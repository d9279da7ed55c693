#include <weir/postgres/late_changes.hpp>

#include <algorithm>

namespace weir::postgres {
namespace {

bool has_absent_values(std::string_view row) { return std::ranges::any_of(databases::unpack(row), &databases::PackedValue::is_absent); }

std::string with_values_of(std::string_view older, std::string_view newer) {
  std::string row;
  while (!newer.empty()) {
    const databases::PackedValue old = databases::take_value(older);
    const databases::PackedValue value = databases::take_value(newer);
    databases::pack(row, value.is_absent() ? old : value);
  }
  return row;
}

}  // namespace

void LateChanges::add(const RowKey& old_key, const RowKey& new_key, std::string_view row) {
  count_bytes(row.size());
  if (!old_key.empty() && has_absent_values(row)) is_incomplete_ = true;  // they are in the snapshot under another key
  if (is_incomplete_) return;
  if (!old_key.empty()) rows_[old_key].clear();
  if (new_key.empty()) return;
  std::string& known = rows_[new_key];
  known = known.empty() ? std::string(row) : with_values_of(known, row);
}

void LateChanges::add(DatabaseChange change) {
  count_bytes(change.before.size() + change.after.size());
  if (!is_incomplete_) keyless_.push_back(std::move(change));
}

void LateChanges::count_bytes(std::size_t bytes) {
  constexpr std::size_t kMostBytes = 64 << 20;
  constexpr std::size_t kEntryBytes = 150;
  bytes_ += kEntryBytes + bytes;
  is_incomplete_ = is_incomplete_ || bytes_ > kMostBytes;
}

std::vector<std::string> LateChanges::complete_rows() const {
  std::vector<std::string> rows;
  for (const auto& [key, row] : rows_) {
    if (!row.empty() && !has_absent_values(row)) rows.push_back(row);
  }
  return rows;
}

std::string LateChanges::overlay(const RowKey& key, std::string row) const {
  const auto late = rows_.find(key);
  if (late == rows_.end()) return row;
  return has_absent_values(late->second) ? with_values_of(row, late->second) : std::string();
}

}  // namespace weir::postgres
