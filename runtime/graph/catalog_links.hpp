// Describes the objects of a cluster's catalog without SQL, so that the replicated state can track their dependencies. A stored table, view,
// function or secret has its links in a stored entry. A job has them in its bundle and in its plan, so they change atomically with
// its code. Values.
//
//   links  := job "," name "," ";" (("D" | "U") "," object ";" detail*)* ("R," job "," digest ",;")*     defined, used and replaced
//   object := kind "," name "," owner "," job "," definition "," (column "," type ",")*        the texts are percent-encoded
//   detail := "A," ("reads" | "source" | "failure" | "layout" | "partial" | "follows" | "pause") "," value ",;"
//           | "A,reader," number " " table ",;"
//   list   := (links "\n")*
//
// Only a dataflow has details and replaced links, which releases before 0.22 cannot read. A dataflow is a job that maintains stored
// materialized views, and that further views can join.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/base/sql_states.hpp>
#include <weir/dataflow/own_readers.hpp>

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

  /// A suspended view keeps its rows, but no longer changes. It has either a layout or a pause group.
  struct Suspension {
    std::string failure = {};       // the error that has caused it
    std::string layout = {};        // of its rows, if its other state was dropped; see sql/suspended_view.hpp
    std::uint64_t pause_group = 0;  // if it keeps all its state: the number of the views that resume together; see sql/paused_views.hpp
    bool is_partial = false;        // it began at a checkpoint that queries must not see
    bool follows_failure = false;   // the view waits only for another suspended view
  };

  Kind kind = Kind::Table;
  std::string name = {};
  std::string owner = {};
  std::uint64_t job = 0;             // the job that maintains a materialized view
  std::string definition = {};       // the CREATE statement; empty for a secret, and for a view that a submitted script defines
  std::vector<Column> columns = {};  // of a used object: those that its user needs

  // The remaining fields are set only for a view of a dataflow.
  std::vector<std::string> reads = {};    // the keys of the objects that it uses, other than through a materialized view
  std::vector<std::string> sources = {};  // identify the sources of the tables among those
  Suspension suspension = {};
  OwnReaders own_readers = {};  // see sql/paused_views.hpp

  bool is_suspended() const { return !suspension.failure.empty(); }
  bool is_relation() const { return kind != Kind::Function && kind != Kind::Secret; }
  bool is_of_script() const { return kind == Kind::MaterializedView && definition.empty(); }
  /// In the plan of a dataflow: a view that the job itself computes.
  bool is_local_view() const { return kind == Kind::MaterializedView && job == 0; }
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

/// Begins a source that only one job can read, such as a named replication slot.
inline constexpr char kExclusiveSource = '!';
/// Begins a source that is a directory. Only the state of its reader shows whether files were removed.
inline constexpr const char* kFileSource = "files ";

struct CatalogLinks {
  /// The links of a job at some time.
  struct Version {
    std::uint64_t job = 0;
    std::uint64_t digest = 0;

    friend bool operator==(const Version&, const Version&) = default;
  };

  std::uint64_t job = 0;  // 0 for a stored entry, and in a bundle
  std::string job_name = {};
  std::vector<CatalogObject> defines = {};
  std::vector<CatalogObject> uses = {};
  /// What the links of a dataflow were derived from: its previous links, and those of the jobs whose views it takes over.
  std::vector<Version> replaces = {};
  /// For a new dataflow: jobs from this number on did not exist when the statement found no job for its views to join.
  std::uint64_t first_unseen_job = 0;

  /// False for the job of a script or of an INSERT.
  bool is_stored() const { return !defines.empty() && !defines[0].is_of_script(); }
  bool is_dataflow() const { return is_stored() && !defines[0].reads.empty(); }
  /// The object that a CREATE statement has stored. Null unless there is exactly one.
  const CatalogObject* stored() const { return defines.size() == 1 && is_stored() ? defines.data() : nullptr; }
  /// Returns null if no defined object has this key.
  const CatalogObject* defined(const std::string& key) const;
  Version version() const;
  /// Whether all views of the other job have moved to this one.
  bool supersedes(const CatalogLinks& other) const;
  /// Returns separate links for each view of a dataflow, which use one another. Other links are returned as they are.
  std::vector<CatalogLinks> by_object() const;
  /// The label of that object, or else "job 7 'orders'".
  std::string label() const;
};

/// One line of ASCII. It is empty for empty links.
std::string links_text(const CatalogLinks& links);
Result<CatalogLinks> parse_links(std::string_view text);

std::string links_text(const std::vector<CatalogLinks>& list);
Result<std::vector<CatalogLinks>> parse_links_list(std::string_view text);

}  // namespace weir
