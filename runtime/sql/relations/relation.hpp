// A node of the logical plan, which derives its rows from those of its inputs. A relation is immutable, so views, statements and plans can
// share it. It derives its properties when it is constructed, and the optimiser creates new relations by calling the old ones:
//
//   binding      WHERE offers its conjuncts to absorb()
//   optimiser    relations with equal identity() and inputs are shared; filters_below() and absorb(); needs() and rebuilt(); as_upserts()
//   afterwards   describe() for EXPLAIN, build() for the job, fingerprint() for the comparison with an earlier plan
//
// Each of these functions concerns one relation and does not recurse, unless its comment says so. That keeps planning polynomial when views
// are shared. A query that cannot run raises an SqlError, during binding if possible and otherwise in build().
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/base/text.hpp>
#include <weir/sql/location.hpp>
#include <weir/sql/relation_properties.hpp>

namespace weir::sql {

class Fingerprinter;
class GraphBuilder;
struct RelationFingerprint;
struct RowStream;
class Relation;
using RelationPtr = std::shared_ptr<const Relation>;  // shared by the relations that read it and by the binder's views
using Relations = std::vector<RelationPtr>;

/// The replacement of a relation, with the mapping from the old columns to the new ones.
struct Rebuilt {
  RelationPtr relation;
  ColumnList mapping;  // for each old column, its new index or kNoColumn
};

/// A relation that has incorporated some conjuncts of a filter.
struct Absorbed {
  RelationPtr relation;  // with the same columns
  Expressions rest;      // the conjuncts that must still be applied above it
};

/// A condition over the columns of one input.
struct InputFilter {
  std::size_t input = 0;
  Expression condition;
};

struct StateNote {
  std::string grows_by;    // "a row per category"
  std::string until = {};  // "until the watermark reaches expires"; empty if it never expires
};

/// Something other than the input that can change a relation's final rows.
struct Dependency {
  enum class Kind : std::uint8_t { Idleness, TimeToLive, ProcessingTime, ArrivalOrder, Function };
  Kind kind = Kind::ArrivalOrder;
  std::string cause;  // "LAST_VALUE(price)"
};

/// A line of EXPLAIN.
struct Description {
  std::string text;  // "aggregate MAX(bid.price) by bid.auction"
  std::vector<StateNote> states = {};
  std::vector<Dependency> dependencies = {};
  bool forwards_late_rows = false;  // it accepts some late rows, and which of them the next operator drops depends on timing

  void depends_on(Dependency::Kind kind, std::string cause) { dependencies.push_back({kind, std::move(cause)}); }
  /// Does nothing without a time to live.
  void expires_after(const std::optional<Duration>& time_to_live) {
    if (time_to_live) depends_on(Dependency::Kind::TimeToLive, weir::to_text(*time_to_live));
  }
};

class Relation : public std::enable_shared_from_this<Relation> {
 public:
  Relation(const Relation&) = delete;
  Relation& operator=(const Relation&) = delete;
  virtual ~Relation() = default;

  const Relations& inputs() const { return inputs_; }
  const Relation& input(std::size_t index = 0) const { return *inputs_[index]; }
  const Properties& properties() const { return properties_; }
  const Attributes& columns() const { return properties_.columns; }
  std::size_t width() const { return properties_.columns.size(); }
  /// The location in the script of the clause that produced it.
  const Location& location() const { return location_; }
  /// The number of relations on the longest path down from it.
  std::size_t depth() const { return depth_; }

  rows::Fields fields() const;
  /// Returns a new row type, which has signs unless the relation is append-only.
  rows::RowTypePtr row_type() const;
  Expression column(std::uint32_t index) const;
  Expressions all_columns() const;
  /// Throws an SqlError that names `reader` and the cause of updates, unless the relation is append-only.
  void require_append_only(const std::string& reader, const Location& location) const;
  /// Formats columns or an expression by the columns' origins: "sales.shop, sales.item", "sales.price > 3".
  std::string text_of(const ColumnList& columns) const;
  std::string text_of(const Expression& expression) const;

  /// Returns a text that determines what the relation computes, apart from its inputs and its column names. Two relations with equal
  /// identities and the same inputs are computed once. Use rows::identity_of() for expressions.
  virtual std::string identity() const = 0;
  /// Returns what the relation computes, including its inputs, in a form that can be compared across scripts. See fingerprint.hpp.
  virtual RelationFingerprint fingerprint(const Fingerprinter& plan) const = 0;

  /// For projection pushdown: returns, for each input, the columns that are needed to produce the `wanted` ones, in any order and possibly
  /// with duplicates. They include the columns whose properties the relation relies on. `wanted` is ascending, and may be empty.
  virtual std::vector<ColumnList> needs(const ColumnList& wanted) const = 0;
  /// Returns the same relation over other inputs. These have at least the columns that needs(wanted) named, in their old order, and
  /// possibly stronger properties. The result has at least the wanted columns. If all columns are wanted and no input column has moved,
  /// none of its own moves.
  virtual Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const = 0;

  /// Incorporates the conjuncts that change what kind of relation this is, such as a join condition or the limit of a ROW_NUMBER. Returns
  /// nullopt if there are none. It is called during binding, so that the relations above see the right properties, and again during filter
  /// pushdown. May call filtered().
  virtual std::optional<Absorbed> absorb(const Expressions& /*conjuncts*/) const { return std::nullopt; }
  /// For filter pushdown: returns filters on the inputs that are equivalent to a deterministic conjunct above this relation. An empty
  /// result means that the conjunct stays above.
  virtual std::vector<InputFilter> filters_below(const Expression& /*conjunct*/) const { return {}; }
  /// For a reader that needs only the newest row of each `key`, which must be a unique key: returns the same rows as upserts, without the
  /// retraction that precedes an update. Returns null if that is not possible, or if the relation is append-only. May recurse into the
  /// inputs. rebuilt() preserves this form.
  virtual RelationPtr as_upserts(const ColumnList& /*key*/) const { return nullptr; }

  virtual Description describe() const = 0;
  /// Whether it needs the earlier rows of its input to handle a change; see missing_snapshots.hpp.
  virtual bool needs_earlier_rows() const { return !describe().states.empty(); }
  /// Adds the relation's operators, taking its inputs from builder.stream_of(). Called once.
  virtual RowStream build(GraphBuilder& builder) const = 0;

 protected:
  /// A column without an origin gets its name as its origin. Throws SqlError if the plan becomes too deep.
  Relation(Relations inputs, Properties properties, const Location& location);
  /// For needs() of a relation whose first columns are those of its input: appends the wanted ones among them.
  ColumnList with_input_columns(ColumnList needed, const ColumnList& wanted) const;

 private:
  Relations inputs_;
  Properties properties_;
  Location location_;
  std::size_t depth_ = 1;
};

/// Returns the same relation over other inputs that have the same columns.
RelationPtr with_inputs(const Relation& relation, const Relations& inputs);

/// Returns the column mapping of a rebuilt relation that has its input's columns followed by `added` more, none of which is pruned.
ColumnList mapping_with_added(const Rebuilt& input, std::size_t added);

/// Truncates a text to at most `most` bytes. A truncated text ends in a hash of the whole, so that it stays unique.
std::string shortened(std::string text, std::size_t most);

/// Returns a text such as "1,0,4", for identity().
std::string identity_of(const ColumnList& columns);

}  // namespace weir::sql
