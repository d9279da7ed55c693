// A table whose rows lie in Redis under their primary keys, each as a hash or as a string in a format. It is written as upserts, and read
// by lookups.
#pragma once

#include <weir/redis/connection.hpp>
#include <weir/redis_tables/named_texts.hpp>
#include <weir/tables/message_side.hpp>

namespace weir::rows {

/// A value.
struct RedisKeyTable {
  TableSpec table;
  redis::Database database;
  std::string prefix;
  MessageSide value;
  std::string expiry_ms = {};  // empty: never

  bool has_hashes() const { return !table.options.has("format"); }
};

/// The prefix and the values of the primary key, with colons between them. One thread.
class RedisKeyMaker {
 public:
  explicit RedisKeyMaker(const RedisKeyTable& keys);

  /// `columns`: those of the primary key, in its order. None if a value is NULL.
  std::optional<std::string> key_of(const Vectors& columns, std::size_t row);

 private:
  std::string prefix_;
  std::vector<FieldWriter> writers_;
};

GraphNode redis_key_sink(const RedisKeyTable& keys, const WritePlan& plan);
/// Throws TableError unless the plan has the whole primary key.
LookupFactory redis_lookup(const RedisKeyTable& keys, const LookupPlan& plan);

}  // namespace weir::rows
