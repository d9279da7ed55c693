#include <weir/state/overflow_rows.hpp>

#include <weir/state/big_endian.hpp>
#include <weir/state/snapshot_rows.hpp>

namespace weir {

std::string OverflowRows::schema() { return SnapshotRows<StateKey, std::string>::schema(); }

void OverflowRows::append(Columns& rows, std::string_view key, std::string_view value) {
  std::string_view upper_half = key;
  rows.columns[0].data.append(std::uint64_t{take_big_endian<std::uint32_t>(upper_half)} << 32U);
  rows.columns[1].append_text(key);
  if (!value.empty()) rows.columns[2].append_text(value);
  ++rows.rows;
}

void OverflowRows::read(const StateChunk& chunk, const KeyOwnership& ownership, const Visit& visit) {
  const auto put = [&](const StateKey& key, const std::string& value) {
    if (key.bytes.size() < sizeof(std::uint32_t)) throw Failure("a row of state '" + chunk.table + "' is corrupt");
    if (ownership.owns(key.group)) visit(key.bytes, value);
  };
  SnapshotRows<StateKey, std::string>(chunk.table).read(chunk, put, [&](const StateKey& key) { put(key, {}); });
}

void RestoredOverflow::restore(const StateChunk& chunk) {
  OverflowRows::read(chunk, ownership_, [this](std::string_view key, std::string_view value) {
    if (value.empty()) rows.erase(std::string(key));
    else rows.insert_or_assign(std::string(key), value);
  });
}

}  // namespace weir
