#include <algorithm>
#include <atomic>
#include <utility>

#include <weir/base/text.hpp>
#include <weir/connectors/warning.hpp>
#include <weir/postgres/postgres_query.hpp>
#include <weir/postgres_tables/postgres_connectors.hpp>
#include <weir/tables/jdbc_splits.hpp>
#include <weir/tables/picked_columns.hpp>
#include <weir/tables/row_layout.hpp>

namespace weir::rows {
namespace {

struct JdbcScan {
  postgres::Server server;
  std::string from;
  Fields fields;  // under the server's names
  PickedColumns picked;
  RowLayoutPtr layout;
  ReadPlan plan;
  std::shared_ptr<std::atomic<bool>> has_warned = std::make_shared<std::atomic<bool>>();  // owned by the copies that tasks have
};

std::string server_column_of(const TableSpec& table, std::string_view name) {
  return table.options.enabled("columns.case-sensitive") ? std::string(name) : server_name_of(name);
}

/// PostgreSQL pads the values of char(n) with spaces, and ignores these in comparisons. Weir compares texts exactly, so a scan has to know
/// which of its columns are padded. Returns the indexes of the string fields whose columns in `from` are char(n), or a domain over it.
ColumnList find_padded_columns(postgres::Connection& server, const std::string& from, const Fields& fields) {
  const auto name = [](const Field& field) { return postgres::quote_name(field.name); };
  const auto test = [&](const Field& field) {  // coalesce() gives the base type of a domain
    return field.type.is_text() ? "pg_typeof(coalesce(weir_none." + name(field) + ", NULL)) = 'bpchar'::regtype" : "false";
  };
  const std::string no_rows = "(SELECT " + postgres::comma_list(fields, name) + " FROM " + from + "\nLIMIT 0) weir_none";
  const postgres::Tuple answer =
      server.run("SELECT " + postgres::comma_list(fields, test) + " FROM (SELECT) weir_one LEFT JOIN " + no_rows + " ON true").at(0);
  ColumnList padded;
  for (std::uint32_t place = 0; place < answer.size(); ++place) {
    if (answer[place] == "t") padded.push_back(place);
  }
  return padded;
}

/// Selects a padded column for a filter that keeps only the texts in `wanted`. A value that the server finds equal to one of them is
/// given in that spelling, so that the filter agrees with the server.
std::string select_as_wanted(const std::string& column, const std::vector<Datum>& wanted) {
  std::vector<std::string> constants;
  for (const Datum& value : wanted) {
    const std::string_view text = value.text();
    if (text.find('\0') == std::string_view::npos) constants.push_back(postgres::quote_text(text));
  }
  const std::string name = postgres::quote_name(column);
  const std::string list = "ARRAY[" + joined(constants, ", ") + "]";
  const std::string padded = "concat(" + name + ")";  // a cast to text would drop the spaces
  const std::string equal = "(" + list + "::text[])[array_position(" + list + "::bpchar[], " + name + "::bpchar)]";
  return "CASE WHEN " + name + " IS NULL THEN NULL WHEN " + padded + " = ANY (" + list + "::text[]) THEN " + padded + " ELSE coalesce(" +
         equal + ", " + padded + ") END AS " + name;
}

/// Null unless all readers filter the field at this place.
const Restriction* restriction_at(const JdbcScan& scan, std::uint32_t place) {
  const auto found = std::ranges::find(scan.plan.restrictions, FieldPath{scan.picked.columns()[place]}, &Restriction::column);
  return found == scan.plan.restrictions.end() ? nullptr : &*found;
}

/// Flink rounds a number to its column's scale.
std::string query_of(const JdbcScan& scan, const std::string& condition, const ColumnList& padded) {
  std::vector<std::string> items;
  for (const Field& field : scan.fields) {
    const std::string name = postgres::quote_name(field.name);
    const std::string scale = std::to_string(field.type.scale);
    const std::string rounded = std::string("round(").append(name).append("::numeric, ").append(scale).append(") AS ").append(name);
    items.push_back(field.type.id == TypeId::Decimal ? rounded : name);
  }
  for (const std::uint32_t place : padded) {
    if (const Restriction* filter = restriction_at(scan, place)) items[place] = select_as_wanted(scan.fields[place].name, filter->values);
  }
  return "SELECT " + joined(items, ", ") + " FROM " + scan.from + "\nWHERE " + condition;
}

class QueryBatches final : public AnySplitReader {
 public:
  QueryBatches(const JdbcScan& scan, const std::string& condition, const SplitPosition& from, OperatorContext& context)
      : scan_(scan), source_(context.name()), records_(scan.layout) {
    postgres::QueryOptions options{scan.server, query_of(scan, condition, {}), {}, Rounding::HalfAwayFromZero};
    options.adapt = [this, condition](postgres::Connection& server) {
      if (!padded_) padded_ = find_padded_columns(server, scan_.from, scan_.fields);
      return query_of(scan_, condition, *padded_);
    };
    rows_ = postgres::query_rows(std::move(options), scan.layout->record());
    rows_->open(postgres::kQuerySplit, from, context);
  }

  ReadResult read_any(AnyBatch& batch, std::size_t max_records) override {
    const ReadResult result = rows_->read(scan_.layout->list(), records_.list(), max_records);
    const std::size_t size = records_.size();
    const Vectors columns = records_.take();
    if (size > 0) warn_of_padding(columns);
    fill_batch(batch, scan_.picked.pick(columns), size);
    return result;
  }
  SplitPosition position() const override { return rows_->position(); }

 private:
  void warn_of_padding(const Vectors& columns) {
    if (!padded_ || *scan_.has_warned) return;
    const auto is_padded = [](const Text& value) { return value.view().ends_with(' '); };
    for (const std::uint32_t place : *padded_) {
      if (restriction_at(scan_, place) != nullptr || std::ranges::none_of(columns[place]->values<Text>(), is_padded)) continue;
      if (scan_.has_warned->exchange(true)) return;
      warn(
          source_,
          "column '" + scan_.fields[place].name +
              "' is char(n), so its values are padded with spaces. Unlike PostgreSQL, Weir does not ignore them in comparisons; use RTRIM");
    }
  }

  const JdbcScan& scan_;
  const std::string source_;
  RowRecords records_;
  std::optional<ColumnList> padded_;      // the reading thread sets it once, before its first row
  std::unique_ptr<postgres::Rows> rows_;  // its thread uses the members above
};

}  // namespace

Fields server_fields_of(const TableSpec& table, const ColumnList& columns) {
  Fields fields = fields_of(table, columns);
  for (Field& field : fields) field.name = server_column_of(table, field.name);
  return fields;
}

GraphNode jdbc_scan(const TableSpec& table, const ReadPlan& plan) {
  const PostgresAddress address = jdbc_address(table.options);
  const PickedColumns picked(plan.columns, {}, 0);
  const Fields fields = server_fields_of(table, picked.columns());
  const JdbcScan scan{address.server, address.from, fields, picked, std::make_shared<RowLayout>(fields), plan};
  const auto quote = [&](std::string_view column) { return postgres::quote_name(server_column_of(table, column)); };
  const auto open = [scan](const std::string& condition, const SplitPosition& from, OperatorContext& context) {
    return std::make_unique<QueryBatches>(scan, condition, from, context);
  };
  const auto check = [address] {
    const StopSignal stop;
    postgres::Connection server(address.server, stop);
    if (!address.table.empty()) server.run("SELECT FROM " + address.from + " LIMIT 0");
  };
  return jdbc_scan_node(table, plan, {quote, open, check});
}

}  // namespace weir::rows
