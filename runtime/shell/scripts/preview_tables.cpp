#include <weir/shell/preview_tables.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/hex.hpp>
#include <weir/dataflow/kept_view.hpp>
#include <weir/rows/characters.hpp>
#include <weir/rows/value_text.hpp>
#include <weir/rows/view_rows.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::shell {
namespace {

constexpr std::size_t kLongestPreviewValue = 4096;  // bytes

struct PreviewedSink {
  api::PreviewOutput output;
  rows::Fields fields;
  rows::ColumnList key;  // distinguishes an update from a deletion followed by an insertion
  rows::TimeZone zone;
};

std::string cut_for_preview(std::string text) {
  if (text.size() <= kLongestPreviewValue) return text;
  return text.substr(0, rows::characters::previous(text, kLongestPreviewValue + 1)) + "…";
}

/// Labels rows with their kind as the connector 'print' does. A retraction is held briefly, in case it is the first half of an update.
class PreviewWriter final : public rows::RowWriter {
 public:
  PreviewWriter(PreviewedSink sink, PreviewRows& shown) : sink_(std::move(sink)), shown_(shown) {}

  void open(OperatorContext& context) override {
    context_ = &context;
    shown_.open(sink_.output);
  }
  void write(rows::RowBatch& batch) override {
    for (std::size_t number = 0; number < batch.size() && !full_; ++number) take(row_at(batch, number), batch.sign(number));
    if (retracted_) context_->wake_at(context_->now() + kWait);
  }
  void on_processing_time(ProcessingTime /*now*/) override { finish(); }
  void finish() override {
    if (retracted_) show({*std::exchange(retracted_, std::nullopt)});
  }

 private:
  static constexpr Duration kWait{200};

  api::PreviewRow row_at(const rows::RowBatch& batch, std::size_t number) const {
    api::PreviewRow row{sink_.output.id, batch.sign(number) < 0 ? "-D" : "+I"};
    for (std::size_t i = 0; i < sink_.fields.size(); ++i) {
      std::optional<std::string>& value = row.values.emplace_back();
      if (batch.column(i).is_null(number)) continue;
      std::string text;
      if (sink_.fields[i].type.id == rows::TypeId::Bytes) text = "\\x" + hex_text(batch.column(i).values<Text>()[number].view());
      else rows::append_value(text, batch.column(i), number, sink_.fields[i].type, sink_.zone);
      value = cut_for_preview(std::move(text));
    }
    return row;
  }

  void take(api::PreviewRow row, rows::Sign sign) {
    const auto is_same = [&](std::uint32_t column) { return retracted_->values[column] == row.values[column]; };
    if (retracted_ && sign > 0 && std::ranges::all_of(sink_.key, is_same)) {
      retracted_->kind = "-U";
      row.kind = "+U";
      return show({*std::exchange(retracted_, std::nullopt), std::move(row)});
    }
    finish();
    if (sign < 0) retracted_ = std::move(row);
    else show({std::move(row)});
  }

  void show(std::vector<api::PreviewRow> change) { full_ = !shown_.add(std::move(change)); }

  const PreviewedSink sink_;
  PreviewRows& shown_;
  OperatorContext* context_ = nullptr;
  std::optional<api::PreviewRow> retracted_;
  bool full_ = false;
};

GraphNode preview_node(const std::string& name, PreviewedSink sink, PreviewRows& shown) {
  sink.output.id = shown.next_id();
  for (const auto& [column, type] : sink.fields) sink.output.columns.push_back({column, rows::to_text(type.or_null())});
  return rows::sink_node(name, [sink = std::move(sink), &shown] { return std::make_unique<PreviewWriter>(sink, shown); });
}

}  // namespace

rows::Trial preview_trial(PreviewRows& shown) {
  return {[&shown](const rows::TableSpec& table, const rows::WritePlan& plan) {
    GraphNode node = preview_node(plan.name, {{.name = plan.name}, plan.type->fields(), plan.key, table.zone}, shown);
    node.parallelism = 1;
    return node;
  }};
}

void preview_views(JobGraph& graph, PreviewRows& shown) {
  for (GraphNode& node : graph.nodes) {
    if (node.kind != GraphNode::Kind::Sink || !node.name.starts_with(kViewPrefix)) continue;
    const std::unique_ptr<Operator> made = node.make();
    auto* wrapper = dynamic_cast<OperatorWrapper*>(made.get());
    const auto* view = dynamic_cast<KeptView*>(wrapper != nullptr ? &wrapper->wrapped() : made.get());
    if (view == nullptr) continue;  // an ordinary table with such a name
    node.make = preview_node(node.name, {{.name = view->view_name()}, rows::unpacked_columns(view->view_columns()), {}, {}}, shown).make;
  }
}

}  // namespace weir::shell
