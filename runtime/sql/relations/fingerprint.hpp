// Fingerprints compare the relations of two plans. Equal fingerprints mean equal results over the same tables, whatever the aliases and the
// unused columns. Equal results may have different fingerprints. Both plans are made by the running release, and fingerprints are never
// stored, so a release may change them. Not thread-safe.
#pragma once

#include <map>
#include <set>

#include <weir/base/hash.hpp>
#include <weir/sql/relation.hpp>

namespace weir::sql {

using Fingerprint = std::uint64_t;
using Fingerprints = std::vector<Fingerprint>;

template <class Range>
Fingerprint combined_fingerprint(Fingerprint seed, const Range& fingerprints) {
  for (const Fingerprint one : fingerprints) seed = hash_join(seed, one);
  return seed;
}

struct RelationFingerprint {
  Fingerprint base = 0;                   // the rows before the filters
  std::set<Fingerprint> filters = {};     // conjuncts
  Fingerprints columns = {};              // meaningful only for equal bases
  std::set<Fingerprint> watermarks = {};  // of the tables that it reads

  Fingerprint rows() const { return combined_fingerprint(base, filters); }
};

/// Holds the fingerprints of one plan, and offers the parts from which Relation::fingerprint() builds them.
class Fingerprinter {
 public:
  struct Options {
    /// Exact fingerprints decide what has to be recomputed. Logical ones decide what needs consent: they omit TTLs, watermarks, the widths
    /// of types, and the options of tables and models.
    bool is_exact = true;
    bool changes_python = false;     // all Python steps count as changed; otherwise they are compared by name
    bool changes_functions = false;  // the same for all Java and Python functions
  };

  /// `functions` has the definitions of the script's Java and Python functions, by name.
  explicit Fingerprinter(Options options, std::map<std::string, Fingerprint> functions = {})
      : options_(options), functions_(std::move(functions)) {}

  const Options& options() const { return options_; }
  bool is_exact() const { return options_.is_exact; }

  /// Lets the caller add what only the job graph knows, before the relation's readers are fingerprinted.
  RelationFingerprint& amend(const Relation& relation);
  const RelationFingerprint& of(const Relation& relation) const;

  Fingerprint of(const Expression& expression, const Fingerprints& columns) const;
  Fingerprints of(const Expressions& values, const Fingerprints& columns) const;
  std::set<Fingerprint> of_conjuncts(const Expression& condition, const Fingerprints& columns) const;
  Fingerprint of_type(const rows::DataType& type) const;
  Fingerprint of_ttl(const std::optional<Duration>& time) const;
  Fingerprint of_identity(const std::string& identity) const;
  /// Returns those of the Java and Python functions that an identity calls. A string constant can look like such a call.
  Fingerprints of_functions_in(const std::string& identity) const;

  /// For a relation that turns each input row into any number of rows, by `rule`. It has the `kept` input columns, and then its own.
  RelationFingerprint per_row(const Relation& relation, Fingerprint rule, const ColumnList& kept) const;
  /// For a relation whose result may depend on all columns of its inputs. A logical fingerprint omits `identity`, which has column indexes
  /// and TTLs, and relies on the origins of the columns and on the name of the relation's state.
  RelationFingerprint of_whole_rows(const Relation& relation, const std::string& identity) const;

 private:
  Options options_;
  std::map<std::string, Fingerprint> functions_;
  mutable std::map<const Relation*, RelationFingerprint> known_;
};

}  // namespace weir::sql
