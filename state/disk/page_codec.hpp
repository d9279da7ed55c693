// Between the chunks that tables write and read, and pages as a store keeps them. It goes by the schema, so jobs compile none of it.
//
//   page   := record*
//   record := length key (length + 1) value | length key 0        the second erases; key and value as SchemaRows packs them
//
// What is merged into a page is a page too. Of records with one key the last counts. One thread; functions throw Failure.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>

#include <weir/state/hot_table.hpp>

namespace weir {

class PageCodec {
 public:
  /// Valid during the call that it is given to.
  struct Record {
    PageId page = 0;
    std::string_view key;
    std::string_view bytes;  // all of it
  };

  /// `schema` is that of the table's entries: a pair of key and value.
  PageCodec(std::string table, std::string schema, PageBy by);

  PageId page_of(std::uint64_t hash) const { return by_ == PageBy::GroupHalf ? hash >> 32 : hash; }
  /// Of entries in the table's own schema, or of tombstones in any that it can read.
  void for_each(const StateChunk& chunk, const std::function<void(const Record&)>& visit) const;

  StateChunk empty_chunk(ChunkKind kind) const;
  /// Adds the rows of a page that was read from a store. Returns the key of its row if it has just one.
  std::optional<std::string_view> add_rows(std::string_view page, Columns& rows) const;

 private:
  std::string table_;
  std::string schema_text_;
  Schema schema_;
  std::size_t key_columns_;
  PageBy by_;
};

/// A page after merges into it. The result has each key once, in the order in which they came, and no record that erases. Any thread.
std::string merge_pages(std::span<const std::string_view> oldest_first);

}  // namespace weir
