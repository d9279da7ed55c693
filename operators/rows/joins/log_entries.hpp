// The two forms in which a JoinLog is stored: that of row_log.hpp, and as the entries of a RowTable.
//
//   row  := number -> time key-bytes 0 key row      number and time of 8 bytes, key-bytes and the 0 of 4; partitioned like the row's key
//   mark := number "m" -> nothing
//
// Numbers are in arrival order among the rows with the same partitioning hash.
#pragma once

#include <cstring>
#include <functional>
#include <string>
#include <tuple>

#include <weir/rows/row_table.hpp>

namespace weir::rows {

/// For one task: its first and its end key group, and the time up to which their rows have been removed.
using GoneUntil = std::tuple<std::uint32_t, std::uint32_t, std::int64_t>;

/// An entry in the format of row_log.hpp. It borrows its bytes.
struct LogEntry {
  enum State : std::uint8_t { UnmarkedRow, MarkedRow, LaterMark };
  static constexpr std::size_t kColumns = 6;

  static std::string schema();
  /// Throws Failure if the chunk has another schema.
  static void read_all(const StateChunk& chunk, const std::function<void(const LogEntry&)>& visit);

  RowKey key;
  std::uint64_t number = 0;
  std::int64_t time = 0;
  State state = UnmarkedRow;
  std::string_view row;
};

/// The value of a row's entry. Borrows its bytes.
struct PagedRow {
  static PagedRow of(std::string_view value);
  void write(std::string& value) const;

  std::int64_t time = 0;
  std::string_view key;
  std::string_view row;
};

/// The keys of a row's entry and of the entry for its mark.
class PagedKeys {
 public:
  PagedKeys(std::uint64_t partitioning_hash, std::uint64_t number) : partitioning_hash_(partitioning_hash) {
    std::memcpy(bytes_.data(), &number, sizeof number);
  }
  explicit PagedKeys(const RowKey& entry) : PagedKeys(entry.hash, number_of(entry.bytes)) {}

  static bool is_mark(std::string_view key) { return key.size() != sizeof(std::uint64_t); }
  static std::uint64_t number_of(std::string_view key) {
    std::uint64_t number = 0;
    key.copy(reinterpret_cast<char*>(&number), sizeof number);
    return number;
  }

  RowKey row() const { return key_of(sizeof(std::uint64_t)); }
  RowKey mark() const { return key_of(bytes_.size()); }

 private:
  /// Row numbers repeat across join keys, and a table locates entries by the lower half of the hash, so the upper half is mixed in.
  RowKey key_of(std::size_t size) const {
    RowKey key = key_in(partitioning_hash_, {bytes_.data(), size});
    key.hash ^= partitioning_hash_ >> 32;
    return key;
  }

  std::uint64_t partitioning_hash_;
  std::array<char, sizeof(std::uint64_t) + 1> bytes_ = {0, 0, 0, 0, 0, 0, 0, 0, 'm'};
};

}  // namespace weir::rows
