// Looks up a row of a table for each record, by key and with a cache, as a call for Stream::async:
//
//   const PostgresLookup<Customer> customers{.connection = "host=db dbname=shop", .table = "customers", .key = "id"};
//   orders.async<Sale>("customer", customers.join(&Order::customer, [](const Order& order, const Customer* customer) {
//     return Sale{order.amount, customer ? customer->country : "unknown"};
//   }));
//
// With several columns, `.key_columns = {"day", "shop"}`, a record's key is a tuple or record of as many values, in that order.
//
// Each task has a connection and a cache of its own, and asks for all keys that are waiting in one query. While the server is away, records
// wait. A record gets the row as it is at that moment, or was up to `cache_for` ago, so a replay may give another result.
#pragma once

#include <weir/connectors/row_finder.hpp>
#include <weir/postgres/columns.hpp>

namespace weir {
namespace postgres {

struct LookupOptions {
  Server server;
  std::string table;
  std::vector<std::string> key;
  std::size_t cache_rows = 0;
  Duration cache_for{0};
  const ValueType* row = nullptr;
  std::shared_ptr<void> (*make_row)() = nullptr;  // owned by the cache and by the calls that use the row
  /// In its place, where a key may have several rows: makes one answer of them all, on the finder's thread.
  std::function<Result<std::shared_ptr<const void>>(const std::vector<Tuple>& rows)> make_answer = {};
  bool caches_misses = true;
};

relational::LookupDialect lookup_dialect(const Server& server, const std::string& table, Rounding decimals = Rounding::Refuse);

/// Groups rows by their last column, which has the index of a key and is removed.
std::vector<std::vector<Tuple>> tuples_by_key(std::vector<Tuple> rows, std::size_t keys);

/// A lookup without its types.
class RowFinder : public relational::RowFinder {
 public:
  explicit RowFinder(const LookupOptions& options);
};

}  // namespace postgres

template <class T>
struct PostgresLookup {
  std::string connection = {};  // libpq's: "host=db dbname=shop user=weir", or a URI
  Secret password = {};
  std::string table = {};            // or "schema.table"; may be a view
  std::string key = {};              // a column whose values are unique
  std::size_t cache_rows = 100'000;  // per task, keys without a row included; the least recently used go first
  Duration cache_for{60'000};
  std::vector<std::string> key_columns = {};  // several, in place of `key`

  /// `key_of(record)` is the key, and `combine(record, const T* row)` the result; `row` is null if there is none. Each call of `combine` works
  /// on its own copy of it, on any thread.
  template <class KeyOf, class Combine>
  auto join(KeyOf key_of, Combine combine) const {
    return relational::lookup_call<T>({postgres::lookup_dialect({connection, password}, table), table,
                                       relational::key_columns_of(table, key, key_columns), cache_rows, cache_for},
                                      std::move(key_of), std::move(combine));
  }
};

}  // namespace weir
