// A node of the logical plan: rows that are made of the rows of its inputs. A relation is never changed, so views, statements and plans
// share it. It works out its facts when it is made; the optimiser makes new relations by asking the old ones.
//
//   binding      WHERE offers its conjuncts to absorb()
//   optimiser    equal identity() and inputs: one relation;  filters_below() and absorb();  needs() and rebuilt();  as_upserts()
//   afterwards   describe() for EXPLAIN, build() for the job
//
// Each of these asks one relation about itself and does not recurse, unless its comment says so: that keeps planning polynomial where
// views are shared. What cannot run is an SqlError, from binding if possible, else from build().
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/base/text.hpp>
#include <weir/sql/place.hpp>
#include <weir/sql/relation_facts.hpp>

namespace weir::sql {

class GraphBuilder;
struct RowStream;
class Relation;
using RelationPtr = std::shared_ptr<const Relation>;  // owned by the relations that read it, and by the binder's views
using Relations = std::vector<RelationPtr>;

/// A relation that takes the place of another one.
struct Rebuilt {
  RelationPtr relation;
  ColumnList places;  // for each column of the old one, its number in the new one, or kNoColumn
};

/// A relation that has taken some conjuncts of a filter into itself.
struct Absorbed {
  RelationPtr relation;  // with the same columns
  Expressions rest;      // to be applied above it
};

/// A condition over the columns of one input.
struct InputFilter {
  std::size_t input = 0;
  Expression condition;
};

struct StateNote {
  std::string grows_by;    // "a row per category"
  std::string until = {};  // "until the watermark is at expires"; empty: for ever
};

/// Something other than the input that can change a relation's final rows.
struct Dependency {
  enum class Kind : std::uint8_t { Idleness, TimeToLive, ProcessingTime, ArrivalOrder, Function };
  Kind kind = Kind::ArrivalOrder;
  std::string cause;  // "LAST_VALUE(price)"
};

/// A line of EXPLAIN.
struct Description {
  std::string text;  // "max(price) by auction.id"
  std::vector<StateNote> states = {};
  std::vector<Dependency> dependencies = {};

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
  const Facts& facts() const { return facts_; }
  const Attributes& columns() const { return facts_.columns; }
  std::size_t width() const { return facts_.columns.size(); }
  /// The words that it was made of.
  const Place& place() const { return place_; }
  /// Relations on the longest way down from it.
  std::size_t depth() const { return depth_; }

  rows::Fields fields() const;
  /// With signs unless it appends. A new object each time.
  rows::RowTypePtr row_type() const;
  Expression column(std::uint32_t index) const;
  Expressions all_columns() const;
  /// In the words of the columns' origins: "sales.shop, sales.item", "sales.price > 3".
  std::string text_of(const ColumnList& columns) const;
  std::string text_of(const Expression& expression) const;

  /// Its kind and all that it does, without its inputs and without names: two relations with equal texts and the same inputs are
  /// computed once. rows::identity_of() gives the texts of expressions.
  virtual std::string identity() const = 0;

  /// For each input the columns that it must read to give the `wanted` ones, in any order and also twice. The columns whose facts it
  /// relies on belong to them. `wanted` ascends, and may be empty.
  virtual std::vector<ColumnList> needs(const ColumnList& wanted) const = 0;
  /// The same relation over other inputs, which have at least the columns that needs(wanted) named, in their old order, and perhaps better
  /// facts. The result has at least the wanted columns. If all are wanted and no input's column has moved, none of its own does.
  virtual Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const = 0;

  /// Takes the conjuncts that change what the relation is: the condition of a join, the limit of a ROW_NUMBER. Empty if there are none. It
  /// is asked while binding, so that the facts are right for what comes above, and again when filters come down. May call filtered().
  virtual std::optional<Absorbed> absorb(const Expressions& /*conjuncts*/) const { return std::nullopt; }
  /// Filters of its inputs that do all that a deterministic conjunct above it does. None: the conjunct stays.
  virtual std::vector<InputFilter> filters_below(const Expression& /*conjunct*/) const { return {}; }
  /// For a reader that needs only the newest row of each `key`, which is one of the unique keys: the same rows as Upserts, without the
  /// -old of an update. Null if it cannot, or appends. May ask its inputs. rebuilt() keeps this form.
  virtual RelationPtr as_upserts(const ColumnList& /*key*/) const { return nullptr; }

  virtual Description describe() const = 0;
  /// Adds its operators, and gets its inputs from builder.stream_of(). Called once.
  virtual RowStream build(GraphBuilder& builder) const = 0;

 protected:
  /// Gives a column without an origin its name for one. Throws SqlError if the plan gets too deep.
  Relation(Relations inputs, Facts facts, const Place& place);

 private:
  Relations inputs_;
  Facts facts_;
  Place place_;
  std::size_t depth_ = 1;
};

/// The same relation over inputs with the same columns.
RelationPtr with_inputs(const Relation& relation, const Relations& inputs);

/// A text of up to `most` bytes; one that is longer ends in a hash of the whole.
std::string shortened(std::string text, std::size_t most);

/// "1,0,4", for identity().
std::string identity_of(const ColumnList& columns);

}  // namespace weir::sql
