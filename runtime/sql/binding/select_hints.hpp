// The hints that follow the keyword SELECT. They refer to tables by alias or name. A value type.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <weir/sql/lookup_retry.hpp>
#include <weir/sql/syntax.hpp>

namespace weir::sql {

struct SelectHints {
  std::map<std::string, std::optional<std::chrono::milliseconds>> state_ttls;  // nullopt if state never expires
  std::map<std::string, LookupRetry> retries;
  std::set<std::string> broadcast;

  /// Adds a notice for each hint that only tunes Flink. Throws SqlError.
  static SelectHints of(const syntax::Query& query, std::vector<Notice>& notices);
};

}  // namespace weir::sql
