// Reads the result of a query from MySQL or MariaDB, each field from the column of its name, and ends:
//
//   pipeline.source("shops", MySqlQuery<Shop>{.server = shop, .query = "SELECT * FROM shops ORDER BY id"})
//
// Guarantee: exactly once, or the job fails; see connectors/query_rows.hpp. The query runs as it is written, and the server returns only
// six digits of a FLOAT; select `column * 1e0` for all of them.
#pragma once

#include <weir/connectors/query_rows.hpp>
#include <weir/mysql/field_text.hpp>
#include <weir/mysql/mysql_server.hpp>

namespace weir {
namespace mysql {

struct QueryOptions {
  MySqlServer server;
  std::string query = {};
  std::string from = {};  // instead of `query`: what follows FROM in a query for the record's fields
  ValueRules rules = {};
};

/// The type must outlive the result.
std::unique_ptr<relational::Query> make_query(QueryOptions options, const ValueType& row);

}  // namespace mysql

template <class T>
struct MySqlQuery {
  using Record = T;
  using Rejected = BadRow;
  static constexpr bool has_event_time = false;
  static constexpr bool rereadable = true;

  MySqlServer server = {};
  std::string query = {};
  BadRowOptions errors = {};

  std::unique_ptr<Source<T>> make() const {
    auto rows = relational::query_rows(mysql::make_query({server, query}, value_type<T>()), errors);
    return std::make_unique<relational::QueryResultSource<T>>(std::move(rows));
  }
  bool emits_rejected() const { return errors.rows == BadRows::Collect; }
};

}  // namespace weir
