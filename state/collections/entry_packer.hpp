// Converts the entries of large lists and maps between their three forms: objects, values of the store, and rows of a checkpoint.
//
//   value := column* deadline      the columns of the entry, as in packed_columns.hpp; the deadline has 8 bytes
//
// Values exist only in the local store. A checkpoint has the rows of an ordinary list or map, with their schema, so that schema evolution
// and changes of the time to live work alike for both. Single-threaded; functions throw Failure.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <weir/state/any_entry.hpp>
#include <weir/state/chunk_bindings.hpp>
#include <weir/state/state_key.hpp>

namespace weir {

class EntryPacker {
 public:
  /// `table` is the name of the state, for messages.
  EntryPacker(std::string table, const EntryType& type);

  std::unique_ptr<AnyEntry> make_entry() const { return type_.make(); }
  /// The result is valid until the next call.
  std::string_view pack(const AnyEntry& entry, std::int64_t expires_ms);
  void unpack(std::string_view value, AnyEntry& entry);
  static std::int64_t deadline_of(std::string_view value);

  const std::string& row_schema() const { return row_schema_; }
  StateChunk empty_chunk(const std::string& table) const;
  /// Appends a row to a block that empty_chunk() made.
  void append_row(Columns& rows, const StateKey& key, std::string_view value) const;
  /// Reads the rows of an entries chunk, which may have an earlier schema.
  void for_each_entry(const StateChunk& chunk, const std::function<void(const StateKey&, AnyEntry&, std::int64_t expires_ms)>& visit);

 private:
  void clear_row();

  std::string table_;
  EntryType type_;
  std::string row_schema_;
  std::vector<Binding> entry_bindings_;
  ChunkBindings chunk_bindings_;

  // Scratch space.
  Columns row_;
  std::string value_;
};

}  // namespace weir
