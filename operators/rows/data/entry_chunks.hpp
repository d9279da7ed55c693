// Splits the entries of a snapshot into chunks as ChunkWriter does, for tables whose entries are already bytes. Each entry is copied once,
// from the table into a column. A chunk that follows a full one is preallocated to the same size. Not thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <weir/state/table.hpp>

namespace weir::rows {

class EntryChunks {
 public:
  /// LMDB writes large values fastest from this size on.
  static constexpr std::size_t kChunkBytes = 512 * 1024;

  /// `schema` is the text of a schema that has `columns` columns.
  EntryChunks(std::string table, std::string schema, std::size_t columns);

  /// Takes a number or a std::string_view for each column.
  template <class... Parts>
  void add(Parts... parts) {
    Column* column = open_.columns.data();
    (put(*column++, parts), ...);
    open_bytes_ += (size_of(parts) + ...);
    ++open_.rows;
    if (open_bytes_ >= kChunkBytes) [[unlikely]]
      begin_next();
  }

  /// Returns true if a full chunk is ready to be sent.
  bool ready() const { return !closed_.empty(); }
  void send_full(const ChunkSink& sink);
  void send_all(const ChunkSink& sink);
  void clear();

 private:
  template <class Number>
  static void put(Column& column, Number number) {
    column.data.append(number);
  }
  static void put(Column& column, std::string_view text) {
    column.data.append(text);
    column.ends.append(static_cast<std::uint32_t>(column.data.size()));
  }
  template <class Number>
  static std::size_t size_of(Number) {
    return sizeof(Number);
  }
  static std::size_t size_of(std::string_view text) { return text.size() + sizeof(std::uint32_t); }

  void close();
  void begin_next();

  std::string table_;
  std::string schema_;
  Columns open_;
  std::size_t open_bytes_ = 0;
  std::vector<Columns> closed_;
};

}  // namespace weir::rows
