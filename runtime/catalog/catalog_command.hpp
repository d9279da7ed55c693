// Recognizes the statements on the catalog. This parser runs in the node, so it does not recurse: of a definition it reads only the kind and
// the name, and a child process parses the rest (sql/definition_plan.hpp).
//
//   command := (CREATE [OR REPLACE] | ALTER) kind [IF [NOT] EXISTS] name ...           for a secret: AS 'value'
//            | DROP kind [IF EXISTS] name ("," name)* [CASCADE | RESTRICT]
//            | INSERT ...
//            | SHOW (TABLES | MATERIALIZED VIEWS | [USER] FUNCTIONS | SECRETS | DEPENDENCIES) [LIKE 'pattern']
//            | SHOW CREATE kind name | (DESCRIBE | DESC | SHOW COLUMNS FROM) name
//   kind    := TABLE | VIEW | MATERIALIZED VIEW | FUNCTION | SECRET
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <weir/graph/catalog_links.hpp>

namespace weir::shell {

struct CatalogCommand {
  enum class Verb : std::uint8_t { Create, Alter, Drop, Insert, List, ListDependencies, ShowCreate, Describe };

  Verb verb = Verb::List;
  CatalogObject::Kind kind = CatalogObject::Kind::Table;
  std::vector<std::string> names = {};  // only DROP has several
  std::string value = {};               // of a secret, or the pattern of a listing
  bool or_replace = false;
  bool if_exists = false;  // or IF NOT EXISTS
  bool cascade = false;

  CatalogObject object() const { return {kind, names.at(0)}; }
  /// PostgreSQL's command tag, such as "CREATE TABLE".
  std::string tag() const;
};

/// Judges by the first words. Returns nullopt for a query, or any other statement.
std::optional<CatalogCommand::Verb> catalog_verb_of(std::string_view statement);

/// Throws Failure, whose message never contains the value of a secret.
CatalogCommand parse_catalog_command(std::string_view statement);

/// Splits a text at its semicolons, and omits empty statements.
std::vector<std::string> catalog_statements_in(const std::string& text);

}  // namespace weir::shell
