// Describes the objects of a cluster's catalog without SQL, so that the replicated state can track their dependencies. A stored table, view,
// function or secret has its links in a stored entry. A job has them in its bundle and in its plan, so they change atomically with
// its code. Values.
//
//   links  := job "," name "," ";" (("D" | "U") "," object ";")*              defined and used objects
//   object := kind "," name "," owner "," job "," definition "," (column "," type ",")*        the texts are percent-encoded
//   list   := (links "\n")*
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/base/sql_states.hpp>

namespace weir {

/// The kinds of the stored entries that hold links and the values of secrets. Both are named by CatalogObject::key().
inline constexpr const char* kCatalogEntries = "catalog";
inline constexpr const char* kSecretEntries = "secret";

struct CatalogObject {
  enum class Kind : std::uint8_t { Table, View, MaterializedView, Function, Secret };
  struct Column {
    std::string name;
    std::string type;  // in SQL

    friend bool operator==(const Column&, const Column&) = default;
  };

  Kind kind = Kind::Table;
  std::string name = {};
  std::string owner = {};
  std::uint64_t job = 0;             // the job that maintains a materialized view
  std::string definition = {};       // the CREATE statement; empty for a secret, and for a view that a submitted script defines
  std::vector<Column> columns = {};  // of a used object: those that its user needs

  bool is_relation() const { return kind != Kind::Function && kind != Kind::Secret; }
  bool is_of_script() const { return kind == Kind::MaterializedView && definition.empty(); }
  /// Identifies the object. Names are case-insensitive, and tables and views share a namespace.
  std::string key() const;
  /// The SQLSTATEs of the errors that the object does not exist, and that it already exists.
  SqlState undefined_state() const {
    return is_relation() ? sqlstate::kUndefinedTable : kind == Kind::Function ? sqlstate::kUndefinedFunction : sqlstate::kUndefinedObject;
  }
  SqlState duplicate_state() const {
    return is_relation() ? sqlstate::kDuplicateTable : kind == Kind::Function ? sqlstate::kDuplicateFunction : sqlstate::kDuplicateObject;
  }
  /// "materialized view"
  std::string noun() const;
  /// "materialized view 'by_shop'"
  std::string label() const { return noun() + " '" + name + "'"; }
};

struct CatalogLinks {
  std::uint64_t job = 0;  // 0 for a stored entry, and in a bundle
  std::string job_name = {};
  std::vector<CatalogObject> defines = {};
  std::vector<CatalogObject> uses = {};

  /// The object that a CREATE statement has stored. Null for the job of a script or of an INSERT.
  const CatalogObject* stored() const { return defines.size() == 1 && !defines[0].is_of_script() ? defines.data() : nullptr; }
  /// The label of that object, or else "job 7 'orders'".
  std::string label() const;
};

/// One line of ASCII. It is empty for empty links.
std::string links_text(const CatalogLinks& links);
Result<CatalogLinks> parse_links(std::string_view text);

std::string links_text(const std::vector<CatalogLinks>& list);
Result<std::vector<CatalogLinks>> parse_links_list(std::string_view text);

}  // namespace weir
