#include <weir/state/entry_packer.hpp>

#include <cstring>
#include <span>
#include <utility>

#include <weir/state/packed_columns.hpp>
#include <weir/state/schema_rows.hpp>

namespace weir {
namespace {

constexpr std::size_t kStateKeyColumns = Codec<StateKey>::columns;

/// Returns the bindings that read an entry from its own columns.
std::vector<Binding> bindings_of_entry(const Schema& row) {
  const Schema& scope = row.fields.at(0).second.fields.at(1).second;
  const Schema& value = row.fields.at(1).second.fields.at(0).second;
  const Schema entry{Kind::Tuple, {}, {{"", scope}, {"", value}}};
  return bind(entry, entry).or_throw();
}

}  // namespace

EntryPacker::EntryPacker(std::string table, const EntryType& type)
    : table_(std::move(table)),
      type_(type),
      row_schema_(to_text(type.row_schema())),
      entry_bindings_(bindings_of_entry(type.row_schema())),
      row_(entry_bindings_.size()) {}

void EntryPacker::clear_row() {
  for (Column& column : row_.columns) {
    column.data.clear();
    column.ends.clear();
  }
}

std::string_view EntryPacker::pack(const AnyEntry& entry, std::int64_t expires_ms) {
  clear_row();
  entry.write(row_);
  value_.clear();
  for (const Column& column : row_.columns) pack_column(column, value_);
  return value_.append(reinterpret_cast<const char*>(&expires_ms), sizeof expires_ms);
}

void EntryPacker::unpack(std::string_view value, AnyEntry& entry) {
  clear_row();
  unpack_columns(value, row_.columns);
  Cursors in(row_, entry_bindings_);
  entry.read(in, 0);
}

std::int64_t EntryPacker::deadline_of(std::string_view value) {
  std::int64_t expires_ms = 0;
  if (value.size() < sizeof expires_ms) throw Failure("an entry of a large list or map on disk is damaged");
  std::memcpy(&expires_ms, value.data() + value.size() - sizeof expires_ms, sizeof expires_ms);
  return expires_ms;
}

StateChunk EntryPacker::empty_chunk(const std::string& table) const {
  return {table, ChunkKind::Entries, row_schema_, Columns(kStateKeyColumns + row_.columns.size() + 1)};
}

void EntryPacker::append_row(Columns& rows, const StateKey& key, std::string_view value) const {
  Codec<StateKey>::write(rows, 0, key);
  unpack_columns(value, std::span(rows.columns).subspan(kStateKeyColumns, row_.columns.size()));
  rows.columns.back().data.append(deadline_of(value));
  ++rows.rows;
}

void EntryPacker::for_each_entry(const StateChunk& chunk, const std::function<void(const StateKey&, AnyEntry&, std::int64_t)>& visit) {
  Cursors in(chunk.block, chunk_bindings_.of(table_, chunk, type_.row_schema));
  StateKey key;
  for (std::uint32_t row = 0; row < chunk.block.rows; ++row) {
    const std::unique_ptr<AnyEntry> entry = make_entry();
    Codec<StateKey>::read(in, 0, key);
    entry->read(in, kStateKeyColumns);
    visit(key, *entry, in.next<std::int64_t>(kStateKeyColumns + row_.columns.size(), Kind::Int64));
  }
}

}  // namespace weir
