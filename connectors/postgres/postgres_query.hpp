// Reads the result of a query, each field from the column of its name, and ends:
//
//   pipeline.source("shops", PostgresQuery<Shop>{.connection = "host=db dbname=shop", .query = "SELECT * FROM shops ORDER BY id"})
//
// Guarantee: exactly once, or the job fails. After an interruption the query runs again, and the rows that were read before are passed
// over. A checkpoint has their number and their hash, so a result that now begins with other rows is noticed. For a table that changes
// meanwhile use PostgresChanges.
#pragma once

#include <weir/connectors/query_rows.hpp>
#include <weir/postgres/row_source.hpp>

namespace weir {
namespace postgres {

struct QueryOptions {
  Server server;
  std::string query;
  BadRowOptions errors;
  Rounding decimals = Rounding::Refuse;
  /// Gives the query that runs in the place of `query`, with the same columns. Called by the reading thread, for each connection.
  std::function<std::string(Connection& server)> adapt = {};
};

using relational::kQuerySplit;

std::unique_ptr<Rows> query_rows(QueryOptions options, const ValueType& row);

}  // namespace postgres

template <class T>
struct PostgresQuery {
  using Record = T;
  using Rejected = BadRow;
  static constexpr bool has_event_time = false;
  static constexpr bool rereadable = true;

  std::string connection = {};  // libpq's: "host=db dbname=shop user=weir", or a URI
  Secret password = {};
  std::string query = {};
  BadRowOptions errors = {};

  std::unique_ptr<Source<T>> make() const {
    auto rows = postgres::query_rows({{connection, password}, query, errors}, value_type<T>());
    return std::make_unique<relational::QueryResultSource<T>>(std::move(rows));
  }
  bool emits_rejected() const { return errors.rows == BadRows::Collect; }
};

}  // namespace weir
