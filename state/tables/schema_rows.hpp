// Reads the rows of a chunk by their schema, for code that does not know their type. Each function takes the next value whose columns begin
// at `at`. Borrows the block, and throws Failure when that ends early. One thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <weir/record/columns.hpp>

namespace weir {

class SchemaRows {
 public:
  SchemaRows(const Columns& block, const Schema& schema) : SchemaRows(block, schema, schema) {}
  /// Of rows that were stored with narrower numbers. Only hash(), group_hash() and pack() widen them.
  SchemaRows(const Columns& block, const Schema& schema, const Schema& stored) : in_(block, bind(schema, stored).or_throw()) {}

  /// What group_hash() gives for the next key. StateKey and Scoped are the library's own records around users' keys.
  std::uint64_t group_hash(const Schema& key);
  /// What hash_of() gives.
  std::uint64_t hash(const Schema& schema, std::size_t at);
  void copy(const Schema& schema, std::size_t at, Columns& to);
  /// Appends it as bytes: numbers as they lie in columns, texts behind their length.
  void pack(const Schema& schema, std::size_t at, std::string& bytes);
  /// Takes what pack() wrote from the front of `bytes`.
  static void unpack(const Schema& schema, std::size_t at, std::string_view& bytes, Columns& to);

 private:
  template <class Number>
  Number next(const Schema& schema, std::size_t at) {
    return in_.next<Number>(at, schema.kind);
  }
  template <class Number>
  Number copy_number(const Schema& schema, std::size_t at, Columns& to);
  template <class Number>
  Number pack_number(const Schema& schema, std::size_t at, std::string& bytes);

  Cursors in_;
};

/// Seven bits to a byte, the lowest first.
void append_length(std::string& bytes, std::size_t length);
/// These two throw Failure when the bytes end first.
std::size_t take_length(std::string_view& bytes);
std::string_view take_bytes(std::string_view& bytes, std::size_t count);

}  // namespace weir
