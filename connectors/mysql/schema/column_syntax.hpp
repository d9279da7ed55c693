// Parses the definition of a column in CREATE TABLE and ALTER TABLE, and resolves synonyms and defaults as the server does. The functions
// throw UnknownSyntax.
#pragma once

#include <map>

#include <weir/mysql/statement_tokens.hpp>
#include <weir/mysql/table_schema.hpp>

namespace weir::mysql::cdc {

/// The properties of a server that affect the meaning of statements.
struct ServerDialect {
  struct CharacterSetTraits {
    std::string default_collation;
    std::uint32_t max_bytes = 1;
  };

  bool is_mariadb = false;
  bool has_inline_references = false;  // before version 9, MySQL ignores REFERENCES in the definition of a column
  bool folds_names = false;            // lower_case_table_names
  std::map<std::string, CharacterSetTraits> character_sets = {};
  std::string default_engine = "InnoDB";

  std::string folded(const std::string& name) const;
  const CharacterSetTraits& character_set(const std::string& name) const;
};

struct StatementContext {
  const ServerDialect& server;
  std::string database = {};  // for names without one
  std::uint64_t sql_mode = 0;

  TableName take_table(TokenCursor& in) const;
};

/// The clauses CHARACTER SET and COLLATE of a column, table or database.
struct CollationClauses {
  std::string character_set;
  std::string collation;

  /// Finds them among other options.
  static CollationClauses among(TokenCursor options);
  bool take(TokenCursor& in);
  std::string resolve(const ServerDialect& server, const std::string& inherited) const;
};

struct ColumnSyntax {
  Column column;
  bool is_key = false;
  bool knows_backfill = true;
  std::optional<std::string> after;  // an empty name for FIRST
  std::optional<TokenCursor> references;
};

ColumnSyntax parse_column(TokenCursor in, const StatementContext& context, const std::string& table_collation);

/// CONVERT TO CHARACTER SET, which keeps the number of characters that a column can hold.
void convert_column(Column& column, const std::string& collation, const ServerDialect& server);

}  // namespace weir::mysql::cdc
