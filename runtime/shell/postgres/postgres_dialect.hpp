// What PostgreSQL's clients send of their own accord. Their questions about pg_catalog are in a dialect that Weir does not speak, so they
// are recognised by their words, and asked of information_schema instead.
#pragma once

#include <string>

#include <weir/shell/postgres_settings.hpp>

namespace weir::shell {

/// The version whose clients' questions are known.
inline constexpr const char* kPostgresVersion = "15.0";

/// The query itself, respelled, unless it is a known one. Throws Failure for another one about pg_catalog.
std::string in_weir_sql(const std::string& query, const SessionSettings& settings);

}  // namespace weir::shell
