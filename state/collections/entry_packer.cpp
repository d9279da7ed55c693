#include <weir/state/entry_packer.hpp>

#include <cstring>
#include <span>
#include <utility>

#include <weir/state/schema_rows.hpp>

namespace weir {
namespace {

constexpr std::size_t kStateKeyColumns = Codec<StateKey>::columns;

void pack_column(const Column& column, std::string& value) {
  const std::string_view data(reinterpret_cast<const char*>(column.data.data()), column.data.size());
  const std::size_t texts = column.ends.size() / sizeof(std::uint32_t);
  append_length(value, texts == 0 ? 2 * data.size() : 2 * texts + 1);
  if (texts == 0) value += data;
  for (std::size_t text = 0, begin = 0; text < texts; ++text) {
    std::uint32_t end = 0;
    std::memcpy(&end, column.ends.data() + text * sizeof end, sizeof end);
    append_length(value, end - begin);
    value += data.substr(begin, end - begin);
    begin = end;
  }
}

void unpack_columns(std::string_view value, std::span<Column> columns) {
  for (Column& column : columns) {
    const std::size_t tag = take_length(value);
    if (tag % 2 == 0) column.data.append(take_bytes(value, tag / 2));
    for (std::size_t texts = tag % 2 == 0 ? 0 : tag / 2; texts > 0; --texts) column.append_text(take_bytes(value, take_length(value)));
  }
}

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
