// Converts between the chunks of a table and the pages of a store. It interprets the schema at run time, so jobs instantiate no templates.
//
//   page   := record*
//   record := length key (length + 1) value | length key 0        the second form is a tombstone; key and value as SchemaRows packs them
//
// A merge operand is a page too. If several records have the same key, the last one wins. Single-threaded; functions throw Failure.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include <weir/state/hot_table.hpp>

namespace weir {

class PageCodec {
 public:
  /// Valid only during the callback that receives it.
  struct Record {
    PageId page = 0;
    std::string_view key;
    std::string_view bytes;  // the whole record
  };

  /// `schema` describes the table's entries, which are pairs of key and value.
  PageCodec(std::string table, std::string schema, PageBy by);

  PageId page_of(std::uint64_t hash) const { return by_ == PageBy::GroupHalf ? hash >> 32 : hash; }
  /// The chunk must hold entries in the table's own schema, or tombstones in any compatible schema.
  void for_each(const StateChunk& chunk, const std::function<void(const Record&)>& visit) const;

  StateChunk empty_chunk(ChunkKind kind) const;
  /// Appends the rows of a stored page to `rows`. Returns the row's key if the page has exactly one row.
  std::optional<std::string_view> add_rows(std::string_view page, Columns& rows) const;

 private:
  std::string table_;
  std::string schema_text_;
  Schema schema_;
  std::size_t key_columns_;
  PageBy by_;
};

/// Borrows its bytes.
struct PageRecord {
  std::string_view key;
  std::optional<std::string_view> value;  // empty for a tombstone
  std::string_view bytes;                 // the whole record
};

void append_record(std::string& page, std::string_view key, std::optional<std::string_view> value);
/// Removes the first record from a page that is not empty.
PageRecord take_record(std::string_view& page);

/// Applies merge operands to a page. The result has each key once, in insertion order, and no tombstones. Thread-safe.
std::string merge_pages(std::span<const std::string_view> oldest_first);

}  // namespace weir
