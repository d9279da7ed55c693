#include <weir/sql/view_tables.hpp>

#include <utility>

#include <weir/base/hex.hpp>
#include <weir/rows/packed_rows.hpp>
#include <weir/rows/value_text.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::sql {
namespace {

constexpr std::size_t kMostResultRows = 100'000;
constexpr std::size_t kMostResultBytes = std::size_t{64} << 20;

struct PagedView {
  const QueriedView* view;
  rows::ReadPlan plan;
};

std::string filter_of(const PagedView& paged) {
  std::string filter;
  for (const auto& [path, values] : paged.plan.restrictions) {
    if (path.size() > 1) continue;
    rows::pack_integer(path.front(), filter);
    rows::pack_integer(static_cast<Int128>(values.size()), filter);
    for (const rows::Datum& value : values) rows::pack_value(value.repeated(paged.view->fields[path.front()].type, 1), 0, filter);
  }
  return filter;
}

/// Holds one page at a time.
class PageReader final : public AnySplitReader {
 public:
  explicit PageReader(const PagedView& paged) : paged_(paged), next_page_(paged.view->pages(filter_of(paged))) {}

  ReadResult read_any(AnyBatch& batch, std::size_t max_records) override {
    while (!has_row()) {
      std::optional<std::string> page = next_page_();
      if (!page) break;
      page_ = std::move(*page);
      rest_ = page_;
    }
    std::vector<std::string_view> packed;
    for (; packed.size() < max_records && has_row(); --copies_) packed.push_back(row_);
    const rows::Vectors all = rows::columns_of_packed(paged_.view->fields, packed);
    rows::Vectors wanted;
    for (const rows::FieldPath& path : paged_.plan.columns) wanted.push_back(rows::field_at(all[path.front()], path));
    rows::fill_batch(batch, std::move(wanted), packed.size());
    read_ += static_cast<std::int64_t>(packed.size());
    return packed.empty() ? ReadResult::end() : ReadResult::more();
  }

  SplitPosition position() const override { return {read_, read_ + 1}; }

 private:
  /// Returns true if the current page has another row.
  bool has_row() {
    if (copies_ > 0) return true;
    if (rest_.empty()) return false;
    copies_ = static_cast<std::int64_t>(rows::unpack_integer(rest_));
    row_ = rest_;
    for (const rows::Field& field : paged_.view->fields) rows::take_value(rest_, field.type);
    row_.remove_suffix(rest_.size());
    return true;
  }

  const PagedView& paged_;
  NextPage next_page_;
  std::string page_;
  std::string_view rest_;
  std::string_view row_;
  std::int64_t copies_ = 0;  // how many copies of row_ remain to be read
  std::int64_t read_ = 0;
};

class PageSource final : public AnySource {
 public:
  explicit PageSource(PagedView view) : view_(std::move(view)) {}

  std::vector<std::string> discover() override { return {"view"}; }
  const RecordType& any_type() const override { return *view_.plan.type; }
  std::unique_ptr<AnySplitReader> open_any(const std::string& /*split*/, const SplitPosition& /*from*/,
                                           OperatorContext& /*context*/) override {
    return std::make_unique<PageReader>(view_);
  }

 private:
  PagedView view_;
};

class PageConnector final : public rows::TableConnector {
 public:
  explicit PageConnector(QueryTables& tables) : tables_(tables) {}

  rows::SourceProperties reading(const rows::TableSpec& table) const override {
    const std::string& refusal = tables_.views.at(table.name).refusal;
    if (!refusal.empty()) throw rows::TableError({}, refusal);
    return {.bounded = true};
  }
  GraphNode source(const rows::TableSpec& table, const rows::ReadPlan& plan) const override {
    const PagedView view{&tables_.views.at(table.name), plan};
    return rows::source_node([view] { return std::make_unique<PageSource>(view); });
  }

 private:
  QueryTables& tables_;
};

class ResultWriter final : public rows::RowWriter {
 public:
  explicit ResultWriter(QueryTables& tables) : tables_(tables) {}

  void write(rows::RowBatch& batch) override {
    const rows::Fields& fields = batch.row_type->fields();
    for (std::size_t row = 0; row < batch.size(); ++row) {
      TextRow& texts = tables_.result.emplace_back(fields.size());
      for (std::size_t i = 0; i < fields.size(); ++i) {
        tables_.result_bytes += sizeof(texts[i]);
        if (batch.column(i).is_null(row)) continue;
        std::string& text = texts[i].emplace();
        if (fields[i].type.id == rows::TypeId::Bytes) text = "\\x" + hex_text(batch.column(i).values<Text>()[row].view());
        else rows::append_value(text, batch.column(i), row, fields[i].type, rows::TimeZone());
        tables_.result_bytes += text.size();
      }
      if (tables_.result.size() > kMostResultRows || tables_.result_bytes > kMostResultBytes) {
        throw Failure("the result exceeds 100,000 rows or 64 MiB; narrow it with WHERE or LIMIT");
      }
    }
  }

 private:
  QueryTables& tables_;
};

class ResultConnector final : public rows::TableConnector {
 public:
  explicit ResultConnector(QueryTables& tables) : tables_(tables) {}

  rows::SinkProperties writing(const rows::TableSpec& /*table*/) const override { return {.only_final = true}; }
  GraphNode sink(const rows::TableSpec& /*table*/, const rows::WritePlan& plan) const override {
    tables_.result_fields = plan.type->fields();
    return rows::sink_node(plan.name, [&tables = tables_] { return std::make_unique<ResultWriter>(tables); });
  }

 private:
  QueryTables& tables_;
};

}  // namespace

rows::TableConnectors query_connectors(QueryTables& tables) {
  return {{{"view", std::make_shared<PageConnector>(tables)}, {"print", std::make_shared<ResultConnector>(tables)}}};
}

}  // namespace weir::sql
