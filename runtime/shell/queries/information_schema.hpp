// The standard information_schema views, which list the materialized views and use PostgreSQL's type names.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <weir/sql/view_tables.hpp>

namespace weir::shell {

inline constexpr const char* kCatalogName = "weir";
inline constexpr const char* kPublicSchema = "public";

struct ListedView {
  std::string schema;  // `public`, unless several jobs have a view of its name
  std::string name;
  std::uint64_t job = 0;
  rows::Fields fields;
};

/// `schemata`, `tables`, `views` and `columns`.
std::vector<sql::QueriedView> information_schema(const std::vector<ListedView>& views);

/// The PostgreSQL type that corresponds to a Weir type. Nested types, and types that PostgreSQL lacks, map to text.
struct PostgresType {
  std::uint32_t oid = 0;
  std::int16_t bytes = -1;  // -1 for variable length
  const char* name = "";
  const char* long_name = "";
  std::int32_t modifier = -1;
};
PostgresType postgres_type(const rows::DataType& type);

}  // namespace weir::shell
