// The three formats of COPY TO STDOUT.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <weir/shell/postgres_rows.hpp>
#include <weir/sql/token_cursor.hpp>

namespace weir::shell {

struct CopyOptions {
  enum class Format : std::uint8_t { Text, Csv, Binary };
  Format format = Format::Text;
  bool has_header = false;
  char delimiter = '\t';
  char quote = '"';
  char escape = '"';
  std::string null = {};
  std::vector<std::string> force_quote = {};  // names of columns, or `*`
};

/// Accepts the options in parentheses, and the older form without. Throws SqlError and PostgresFailure.
CopyOptions parse_copy_options(sql::TokenCursor& cursor);

/// Sends all messages of a COPY but its command tag, and returns the number of rows.
std::int64_t send_copy(PostgresChannel& channel, PostgresRows& rows, const CopyOptions& options);

}  // namespace weir::shell
