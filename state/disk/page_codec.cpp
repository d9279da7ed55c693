#include <weir/state/page_codec.hpp>

#include <weir/base/hash.hpp>
#include <weir/state/schema_rows.hpp>
#include <weir/state/slot_index.hpp>

namespace weir {
namespace {

/// The fast path for pages with one row. Returns nothing if the records have different keys.
std::optional<PageRecord> last_of_only_key(std::span<const std::string_view> oldest_first) {
  std::optional<PageRecord> last;
  for (std::string_view page : oldest_first) {
    while (!page.empty()) {
      const PageRecord record = take_record(page);
      if (last && last->key != record.key) return std::nullopt;
      last = record;
    }
  }
  return last;
}

}  // namespace

void append_record(std::string& page, std::string_view key, std::optional<std::string_view> value) {
  append_length(page, key.size());
  page += key;
  append_length(page, value ? value->size() + 1 : 0);
  if (value) page += *value;
}

PageRecord take_record(std::string_view& page) {
  const std::string_view before = page;
  PageRecord record;
  record.key = take_bytes(page, take_length(page));
  if (const std::size_t length = take_length(page); length > 0) record.value = take_bytes(page, length - 1);
  record.bytes = before.substr(0, before.size() - page.size());
  return record;
}

PageCodec::PageCodec(std::string table, std::string schema, PageBy by)
    : table_(std::move(table)),
      schema_text_(std::move(schema)),
      schema_(parse_schema(schema_text_).or_throw()),
      key_columns_(column_count(schema_.fields.at(0).second)),
      by_(by) {}

void PageCodec::for_each(const StateChunk& chunk, const std::function<void(const Record&)>& visit) const {
  const bool erases = chunk.kind == ChunkKind::Tombstones;
  const Schema& key_schema = schema_.fields[0].second;
  const Schema& own = erases ? key_schema : schema_;
  const Schema stored = erases ? parse_schema(chunk.schema).or_throw() : own;
  SchemaRows hashed(chunk.block, own, stored);
  SchemaRows packed(chunk.block, own, stored);
  std::string key;
  std::string value;
  std::string record;
  for (std::uint32_t row = 0; row < chunk.block.rows; ++row) {
    key.clear();
    value.clear();
    record.clear();
    packed.pack(key_schema, 0, key);
    if (!erases) packed.pack(schema_.fields[1].second, key_columns_, value);
    append_record(record, key, erases ? std::nullopt : std::optional<std::string_view>(value));
    visit({page_of(by_ == PageBy::Key ? hashed.hash(key_schema, 0) : hashed.group_hash(key_schema)), key, record});
  }
}

StateChunk PageCodec::empty_chunk(ChunkKind kind) const {
  if (kind == ChunkKind::Entries) return {table_, kind, schema_text_, Columns(column_count(schema_))};
  if (kind == ChunkKind::Tombstones) return {table_, kind, to_text(schema_.fields[0].second), Columns(key_columns_)};
  return {table_, kind, {}, Columns()};
}

std::optional<std::string_view> PageCodec::add_rows(std::string_view page, Columns& rows) const {
  std::optional<std::string_view> only;
  for (bool is_first = true; !page.empty(); is_first = false) {
    auto [key, value, bytes] = take_record(page);
    if (!value) throw Failure("a row of state '" + table_ + "' on disk is damaged");
    only = is_first ? std::optional(key) : std::nullopt;
    SchemaRows::unpack(schema_.fields[0].second, 0, key, rows);
    SchemaRows::unpack(schema_.fields[1].second, key_columns_, *value, rows);
    ++rows.rows;
  }
  return only;
}

std::string merge_pages(std::span<const std::string_view> oldest_first) {
  if (const auto last = last_of_only_key(oldest_first)) return last->value ? std::string(last->bytes) : std::string();
  std::vector<PageRecord> records;
  SlotIndex slots;
  for (std::string_view page : oldest_first) {
    while (!page.empty()) {
      const PageRecord record = take_record(page);
      const std::uint64_t hash = hash_bytes(record.key);
      const std::uint32_t slot = slots.find(hash, [&](std::uint32_t other) { return records[other].key == record.key; });
      if (slot != SlotIndex::kNone) {
        records[slot] = record;
        if (!record.value) slots.erase(hash, slot);
      } else if (record.value) {
        slots.insert(hash, static_cast<std::uint32_t>(records.size()));
        records.push_back(record);
      }
    }
  }
  std::string merged;
  for (const PageRecord& record : records) {
    if (record.value) merged += record.bytes;
  }
  return merged;
}

}  // namespace weir
