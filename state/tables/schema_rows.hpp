// Reads the rows of a chunk by interpreting their schema, for code that does not know their type. Each function consumes the next value
// whose columns start at index `at`. Borrows the block, and throws Failure if the block is truncated. Single-threaded.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <weir/record/columns.hpp>

namespace weir {

class SchemaRows {
 public:
  SchemaRows(const Columns& block, const Schema& schema) : SchemaRows(block, schema, schema) {}
  /// For rows that were stored with narrower numeric types. Only hash(), group_hash() and pack() widen them.
  SchemaRows(const Columns& block, const Schema& schema, const Schema& stored) : in_(block, bind(schema, stored).or_throw()) {}

  /// Computes group_hash() of the next key. StateKey and Scoped are Weir's wrappers around user keys.
  std::uint64_t group_hash(const Schema& key);
  /// Computes hash_of() of the next value.
  std::uint64_t hash(const Schema& schema, std::size_t at);
  void copy(const Schema& schema, std::size_t at, Columns& to);
  /// Appends the next value to `bytes`: numbers in their column representation, and strings with a length prefix.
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

/// Appends the length as a varint.
void append_length(std::string& bytes, std::size_t length);
/// These two functions throw Failure if the input is truncated.
std::size_t take_length(std::string_view& bytes);
std::string_view take_bytes(std::string_view& bytes, std::size_t count);

}  // namespace weir
