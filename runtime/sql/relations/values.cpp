#include <weir/sql/values.hpp>

#include <weir/rows/listed_rows.hpp>
#include <weir/sql/fingerprint.hpp>
#include <weir/sql/graph_builder.hpp>

namespace weir::sql {
namespace {

Properties values_properties(const rows::Fields& fields, std::size_t rows) {
  Properties properties{.columns = {}, .bounded = true, .never_late = true};
  for (const rows::Field& field : fields) properties.columns.push_back({field.name, field.type});
  if (rows <= 1) properties.unique_keys.emplace_back();
  return properties;
}

class Values final : public Relation {
 public:
  Values(const rows::Fields& fields, std::vector<Expressions> rows, const Location& location)
      : Relation({}, values_properties(fields, rows.size()), location), rows_(std::move(rows)) {}

  std::size_t row_count() const { return rows_.size(); }

  std::string identity() const override {
    std::string text = "values";
    for (const Attribute& column : columns()) text += " " + rows::to_text(column.type);
    for (const Expressions& row : rows_) {
      text += ";";
      for (const Expression& value : row) text += rows::identity_of(value) + ",";
    }
    return text;
  }
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override {
    RelationFingerprint made{.base = hash_join(hash_bytes("values"), rows_.size())};
    for (std::size_t column = 0; column < width(); ++column) {
      Fingerprint values = plan.of_type(columns()[column].type);
      for (const Expressions& row : rows_) values = hash_join(values, plan.of(row[column], {}));
      made.columns.push_back(values);
    }
    return made;
  }

  std::vector<ColumnList> needs(const ColumnList&) const override { return {}; }

  Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>&) const override {
    rows::Fields kept;
    std::vector<Expressions> narrow(rows_.size());
    for (const std::uint32_t column : wanted) {
      kept.push_back({columns()[column].name, columns()[column].type});
      for (std::size_t row = 0; row < rows_.size(); ++row) narrow[row].push_back(rows_[row][column]);
    }
    return {listed_values(kept, std::move(narrow), location()), inverse_mapping(wanted, width())};
  }

  Description describe() const override {
    return {rows_.size() == 1 ? "values, 1 row" : "values, " + std::to_string(rows_.size()) + " rows"};
  }

  RowStream build(GraphBuilder& builder) const override {
    const rows::RowTypePtr type = row_type();
    GraphNode node = rows::listed_rows(rows_, type);
    node.name = builder.state_name("values");
    return builder.add(std::move(node), {}, type);
  }

 private:
  std::vector<Expressions> rows_;
};

}  // namespace

RelationPtr listed_values(const rows::Fields& fields, std::vector<Expressions> rows, const Location& location) {
  return std::make_shared<Values>(fields, std::move(rows), location);
}

RelationPtr one_row(const Location& location) { return listed_values({}, std::vector<Expressions>(1), location); }

std::size_t listed_row_count(const Relation& relation) {
  const auto* values = dynamic_cast<const Values*>(&relation);
  return values != nullptr ? values->row_count() : 0;
}

}  // namespace weir::sql
