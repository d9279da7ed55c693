#include <weir/coordination/deal_rows.hpp>

#include <weir/base/check.hpp>
#include <weir/state/schema_rows.hpp>

namespace weir {
namespace {

/// share_of(hash) is below `shares`.
template <class ShareOf>
std::vector<StateChunk> deal_by_hash(const StateChunk& chunk, std::uint32_t shares, ShareOf share_of) {
  const Schema schema = parse_schema(chunk.schema).or_throw();
  const bool entries = chunk.kind == ChunkKind::Entries;
  if (entries && (schema.kind != Kind::Tuple || schema.fields.size() != 2)) return {};
  const Schema& key = entries ? schema.fields.front().second : schema;

  std::vector<StateChunk> dealt;
  dealt.reserve(shares);
  for (std::uint32_t share = 0; share < shares; ++share) {
    dealt.push_back({chunk.table, chunk.kind, chunk.schema, Columns(chunk.block.columns.size())});
  }
  SchemaRows keys(chunk.block, schema);
  SchemaRows rows(chunk.block, schema);
  for (std::uint32_t row = 0; row < chunk.block.rows; ++row) {
    Columns& owned = dealt[share_of(keys.group_hash(key))].block;
    rows.copy(schema, 0, owned);
    ++owned.rows;
  }
  return dealt;
}

}  // namespace

std::vector<StateChunk> deal_rows(const StateChunk& chunk, const KeyRanges& ranges) {
  return deal_by_hash(chunk, ranges.tasks, [&](std::uint64_t hash) { return ranges.task_of(key_group_of(hash, ranges.groups)); });
}

StateChunk owned_rows(const StateChunk& chunk, const KeyOwnership& ownership) {
  std::vector<StateChunk> dealt = deal_by_hash(chunk, 2, [&](std::uint64_t hash) { return ownership.owns(hash) ? 0U : 1U; });
  WEIR_CHECK(!dealt.empty(), "rows without keys were inherited:", chunk.table);
  return std::move(dealt.front());
}

}  // namespace weir
