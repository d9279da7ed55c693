#include <weir/sql/view_tables.hpp>

#include <algorithm>
#include <utility>

#include <weir/rows/view_filter.hpp>
#include <weir/sql/view_pushdown.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::sql {
namespace {

constexpr std::size_t kMostResultRows = 100'000;
constexpr std::size_t kMostResultBytes = std::size_t{64} << 20;
constexpr std::size_t kResultValueBytes = 36;  // the memory that a value takes in an HTTP response besides its bytes
constexpr std::size_t kResultPageBytes = 1 << 20;

struct PagedView {
  const QueriedView* view;
  rows::ReadPlan plan;
};

/// Holds one page at a time.
class PageReader final : public AnySplitReader {
 public:
  explicit PageReader(const PagedView& paged) : paged_(paged) {}

  ReadResult read_any(AnyBatch& batch, std::size_t max_records) override {
    while (entry_ == entries_.rows.size()) {
      std::optional<std::string> page = next_page_();
      if (!page) break;
      page_ = std::move(*page);
      entries_ = rows::entries_of_page(page_, fields_);
      entry_ = 0;
    }
    std::vector<std::string_view> packed;
    while (packed.size() < max_records && entry_ < entries_.rows.size()) {
      packed.push_back(entries_.rows[entry_]);
      if (--entries_.counts[entry_] == 0) ++entry_;
    }
    const rows::Vectors all = fields_.empty() ? rows::Vectors() : rows::columns_of_packed(fields_, packed);
    rows::Vectors wanted;
    for (const rows::FieldPath& path : paged_.plan.columns)
      wanted.push_back(rows::field_at(all[std::ranges::lower_bound(scan_.columns, path.front()) - scan_.columns.begin()], path));
    rows::fill_batch(batch, std::move(wanted), packed.size());
    read_ += static_cast<std::int64_t>(packed.size());
    return packed.empty() ? ReadResult::end() : ReadResult::more();
  }

  SplitPosition position() const override { return {read_, read_ + 1}; }

 private:
  const PagedView& paged_;
  const rows::ViewScan scan_ = view_scan_of(paged_.plan);
  const rows::Fields fields_ = items_at(paged_.view->fields, scan_.columns);
  NextPage next_page_ = paged_.view->pages(scan_);
  std::string page_;
  rows::PageEntries entries_;  // the counts are of the copies that remain to be read
  std::size_t entry_ = 0;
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
    const QueriedView& view = tables_.views.at(table.name);
    if (!view.refusal.empty()) throw rows::TableError({}, view.refusal, ErrorCode{view.refusal_code});
    if (std::ranges::count(tables_.read, &view) == 0) tables_.read.push_back(&view);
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
    ResultValues values(tables_.result, tables_.options.format);
    for (std::size_t row = 0; row < batch.size(); ++row) {
      if (tables_.options.on_page && tables_.result.size() >= kResultPageBytes) tables_.options.on_page(std::exchange(tables_.result, {}));
      for (std::size_t i = 0; i < fields.size(); ++i) values.add(batch.column(i), row, fields[i].type);
      const std::size_t count = ++tables_.result_rows;
      if (tables_.options.on_page) {
        if (tables_.result.size() > kMostResultBytes) throw SqlFailure(sqlstate::kLimitExceeded, "a row of the result exceeds 64 MiB");
      } else if (count > kMostResultRows || tables_.result.size() + count * fields.size() * kResultValueBytes > kMostResultBytes) {
        throw SqlFailure(sqlstate::kLimitExceeded, "the result exceeds 100,000 rows or 64 MiB; narrow it with WHERE or LIMIT");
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

std::string scanned_page(std::string_view page, const rows::ViewScan& scan, const rows::Fields& fields) {
  rows::ViewFilter filter(scan, fields);
  const rows::PageEntries entries = rows::entries_of_page(page, fields);
  std::string scanned;
  for (std::size_t i = 0; i < entries.rows.size(); ++i) {
    if (!filter.passes(entries.rows[i])) continue;
    rows::pack_integer(entries.counts[i], scanned);
    filter.project(entries.rows[i], scanned);
  }
  return scanned;
}

rows::TableConnectors query_connectors(QueryTables& tables) {
  return {{{"view", std::make_shared<PageConnector>(tables)}, {"print", std::make_shared<ResultConnector>(tables)}}};
}

}  // namespace weir::sql
