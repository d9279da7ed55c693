// What PostgreSQL's clients send of their own accord. Their questions about pg_catalog are in a dialect that Weir does not speak, so they
// are recognised by their words, and asked of information_schema instead.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace weir::shell {

/// The version whose clients' questions are known.
inline constexpr const char* kPostgresVersion = "15.0";

/// Without their semicolons and leading comments; empty ones are left out.
std::vector<std::string> statements_in(std::string_view text);

/// The highest n of `$n`.
std::size_t parameter_count(std::string_view statement);
/// Throws Failure for a `$n` without a literal.
std::string with_parameters(std::string_view statement, const std::vector<std::string>& literals);

/// The tag of BEGIN, SET and others that change nothing here; empty for a query. Throws Failure for a SET that would change rows.
std::optional<std::string> session_tag(const std::string& statement);

/// The query itself, unless it is a known one. Throws Failure for another one about pg_catalog.
std::string in_weir_sql(const std::string& query);

}  // namespace weir::shell
