#include <weir/sql/stored_results.hpp>

#include <utility>

#include <weir/rows/newest_rows.hpp>
#include <weir/sql/fingerprint.hpp>
#include <weir/sql/graph_builder.hpp>
#include <weir/sql/partitions.hpp>

namespace weir::sql {
namespace {

class StoredResults final : public Relation {
 public:
  StoredResults(const RelationPtr& input, ColumnList key, std::string name)
      : Relation({input}, input->properties(), input->location()), key_(std::move(key)), name_(std::move(name)) {}

  std::string identity() const override { return "stored results " + identity_of(key_); }
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override { return plan.of_whole_rows(*this, identity()); }
  /// Whole rows are stored, so that an edit of later steps does not change the state.
  std::vector<ColumnList> needs(const ColumnList&) const override { return {first_columns(width())}; }
  Rebuilt rebuilt(const ColumnList&, const std::vector<Rebuilt>& inputs) const override {
    const auto& [relation, mapping] = inputs.front();
    return {std::make_shared<StoredResults>(relation, renumbered(key_, mapping), name_), mapping};
  }
  Description describe() const override { return {"results of " + name_, {{"all current rows"}}}; }

  RowStream build(GraphBuilder& builder) const override {
    const RowInput in = grouped_by(builder.stream_of(input()), key_);
    const rows::RowTypePtr type = row_type();
    const std::string stored = describe().text + " (" + stored_columns(*this, first_columns(width())) + ")";
    return builder.add({.name = builder.state_name(stored, input(), key_),
                        .make = rows::rows_as_they_came(type, {key_, in.partitioned_by}),
                        .inputs = {in},
                        .type = type});
  }

 private:
  ColumnList key_;  // identifies the row that a retraction refers to
  std::string name_;
};

}  // namespace

RelationPtr with_stored_results(const RelationPtr& computed, std::string function_name) {
  const Properties& known = computed->input().properties();
  ColumnList key = !known.unique_keys.empty() && known.keys_in_order ? known.unique_keys.front() : first_columns(known.columns.size());
  return std::make_shared<StoredResults>(computed, std::move(key), std::move(function_name));
}

}  // namespace weir::sql
