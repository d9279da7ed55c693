#include <weir/state/chunk_bindings.hpp>

#include <weir/state/state_key.hpp>

namespace weir {

const std::vector<Binding>& ChunkBindings::of(const std::string& table, const StateChunk& chunk, Schema (*own)()) {
  if (chunk.kind == kind_ && chunk.schema == schema_) return bindings_;
  const Schema stored = parse_schema(chunk.schema).or_throw();
  const Schema mine = own();
  auto bound = bind(mine, stored);
  if (!bound) throw Failure("state '" + table + "' cannot be restored: " + bound.error().message);
  if (chunk.kind == ChunkKind::Tombstones) require_same_key(table, stored, mine);
  else require_same_key(table, stored.fields.front().second, mine.fields.front().second);
  kind_ = chunk.kind;
  schema_ = chunk.schema;
  return bindings_ = std::move(bound).or_throw();
}

}  // namespace weir
