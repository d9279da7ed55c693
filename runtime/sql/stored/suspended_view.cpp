#include <weir/sql/suspended_view.hpp>

#include <sstream>

#include <weir/base/parse_whole.hpp>
#include <weir/dataflow/drift_gauges.hpp>
#include <weir/sql/fingerprint.hpp>
#include <weir/sql/graph_builder.hpp>
#include <weir/sql/sink.hpp>
#include <weir/sql/stored_catalog.hpp>

namespace weir::sql {
namespace {

/// It never ends, since the view's tasks would end with it. The job's health shows why it waits.
class SuspendedSource final : public SourceOperator {
 public:
  explicit SuspendedSource(std::string reason) : reason_(std::move(reason)) {}

  bool opens_ahead() const override { return true; }
  void open(OperatorContext& context) override { drift::show_suspension(context.metrics(), reason_); }

  Poll poll(std::size_t /*max_records*/) override { return {Poll::State::Wait, {}}; }

 private:
  std::string reason_;
};

class SuspendedRows final : public Relation {
 public:
  struct Spec {
    std::string view;
    std::string failure;
    ViewLayout layout;
  };

  SuspendedRows(Properties properties, Spec spec, const Location& location)
      : Relation({}, std::move(properties), location), spec_(std::move(spec)) {}

  const ViewLayout& layout() const { return spec_.layout; }

  std::string identity() const override { return "suspended " + spec_.view; }
  RelationFingerprint fingerprint(const Fingerprinter& /*plan*/) const override {
    RelationFingerprint made{.base = hash_bytes(identity())};
    for (std::size_t column = 0; column < width(); ++column) made.columns.push_back(hash_join(made.base, column));
    return made;
  }
  std::vector<ColumnList> needs(const ColumnList& /*wanted*/) const override { return {}; }
  Rebuilt rebuilt(const ColumnList& /*wanted*/, const std::vector<Rebuilt>& /*inputs*/) const override {
    return {shared_from_this(), first_columns(width())};
  }
  Description describe() const override { return {"suspended"}; }

  RowStream build(GraphBuilder& builder) const override {
    GraphNode node;
    node.name = spec_.view + "/suspended";
    node.kind = GraphNode::Kind::Source;
    node.times = GraphNode::Times::None;
    node.parallelism = node.most_parallelism = 1;
    node.make = [reason = suspension_reason(spec_.view, spec_.failure)] { return std::make_unique<SuspendedSource>(reason); };
    return builder.add(std::move(node), {}, row_type());
  }

 private:
  Spec spec_;
};

ViewLayout layout_of_suspended(const CatalogObject& view, const Location& location) {
  const std::size_t end = view.suspension.layout.find(';');
  ViewLayout layout{{}, view.suspension.layout.substr(end + 1)};
  std::istringstream numbers(view.suspension.layout.substr(0, end));
  for (std::string number; std::getline(numbers, number, ',');) {
    layout.partitioned_by.push_back(parse_whole<std::uint32_t>(number).value_or(kNoColumn));
    if (layout.partitioned_by.back() >= view.columns.size()) throw SqlError(location, "the layout of " + view.label() + " is damaged");
  }
  return layout;
}

}  // namespace

std::string suspension_reason(const std::string& view, const std::string& failure) {
  return "materialized view '" + view + "' is suspended until it is altered: " + failure;
}

RelationPtr suspended_rows(const CatalogObject& view, const Location& location) {
  Properties properties{.columns = {}, .changes = Changes::Retracts};
  for (const auto& [name, type] : fields_of_object(view)) properties.columns.push_back({name, type});
  SuspendedRows::Spec spec{view.name, view.suspension.failure, layout_of_suspended(view, location)};
  return std::make_shared<SuspendedRows>(std::move(properties), std::move(spec), location);
}

const ViewLayout* suspended_layout(const Relation& relation) {
  const auto* rows = dynamic_cast<const SuspendedRows*>(dynamic_cast<const Sink*>(&relation) != nullptr ? &relation.input() : &relation);
  return rows == nullptr ? nullptr : &rows->layout();
}

}  // namespace weir::sql
