#include <weir/mysql/capture_state.hpp>

#include <algorithm>

#include <weir/mysql/capture_options.hpp>

namespace weir::mysql::cdc {
namespace {

void fill_entries(auto& changes, const auto& entries) {
  for (auto& [key, value] : changes) {
    if (const auto found = entries.find(key); found != entries.end()) value = found->second;
  }
}

void apply_entries(const auto& changes, auto& entries) {
  for (const auto& [key, value] : changes) {
    if (value) entries[key] = *value;
    else entries.erase(key);
  }
}

}  // namespace

bool TrackedTable::is_kept() const {
  return std::ranges::any_of(scans, [](const auto& scan) { return scan.second.keeps_rows; });
}

bool TrackedTable::has_emitted_rows() const {
  return std::ranges::any_of(scans, [](const auto& scan) { return scan.first != kParentScan && scan.second.has_rows(); });
}

bool CaptureState::is_copying() const {
  for (const auto& [name, table] : tables) {
    for (const auto& [scan, progress] : table.scans) {
      if (table.exists && progress.is_copying && !progress.in_background) return true;
    }
  }
  return false;
}

void StateUpdate::fill_from(const CaptureState& state) {
  position = state.position;
  fill_entries(tables, state.tables);
  fill_entries(collations, state.collations);
  fill_entries(prepared, state.prepared);
}

void StateUpdate::apply_to(CaptureState& state) const {
  state.position = position;
  apply_entries(tables, state.tables);
  apply_entries(collations, state.collations);
  apply_entries(prepared, state.prepared);
}

}  // namespace weir::mysql::cdc
