#include <weir/mysql/table_writer.hpp>

#include <algorithm>
#include <ranges>
#include <unordered_set>

#include <mysqld_error.h>

#include <weir/base/text.hpp>
#include <weir/connectors/connector_terms.hpp>
#include <weir/connectors/format.hpp>

namespace weir::mysql {
namespace {

constexpr std::size_t kInsertBytes = 256 << 10;  // of one statement, after which the round trip no longer matters
constexpr std::size_t kKeysPerDelete = 64;       // the server compares each row with each key

/// An expression that compares by its characters, whatever its collation is.
std::string exact_text(const std::string& expression) { return "CAST(CONVERT(" + expression + " USING utf8mb4) AS BINARY)"; }

}  // namespace

TableWriter::TableWriter(Connection& server, TableWriting writing) : server_(server), writing_(std::move(writing)) {
  const std::vector<ColumnMetadata> columns = describe_columns(server_, writing_.table);
  require_transactions(server_, writing_.table);
  std::vector<std::string> written;
  for (const StagedField& staged : writing_.layout) {
    Field& field = fields_.emplace_back(Field{{}, quote_name(staged.name), staged.is_key});
    if (const ColumnMetadata* column = column_named(columns, staged.name)) {
      field.literal = {*column, staged.form, ColumnLiteral::Precision::Stored, &writing_.rules, writing_.session_offset};
      field.name = quote_name(column->name);
      if (field.is_written()) written.push_back(field.name);
      continue;
    }
    const std::string missing = server_.title() + ": " + writing_.table.quoted() + " has no column '" + staged.name + "'";
    if (staged.is_key || std::ranges::count(writing_.optional_fields, staged.name) == 0)
      throw PermanentFailure(missing + "; add the column, or " + term::kRemoveColumn.text(), term::kRemoveColumn);
    warnings_.push_back(missing + "; restored rows are written without it");
  }
  insert_ = "INSERT INTO " + writing_.table.quoted() + " (" + joined(written, ", ") + ") ";
  if (std::ranges::any_of(fields_, &Field::is_key)) prepare_upserts();
  const std::size_t limit = server_.max_statement_bytes();
  max_row_bytes_ = limit - std::min(limit, insert_.size() + on_duplicate_.size() + delete_.size());
}

void TableWriter::prepare_upserts() {
  std::vector<std::string> key;
  for (const Field& field : fields_ | std::views::filter(&Field::is_key)) key.push_back(field.literal->column.name);
  const auto is_within_key = [&](const UniqueIndex& index) {
    return std::ranges::all_of(index.columns, [&](const std::string& column) { return std::ranges::count(key, column) > 0; });
  };
  const std::string table = writing_.table.quoted();
  std::vector<UniqueIndex> indexes = unique_indexes(server_, writing_.table);
  const auto own = std::ranges::find_if(indexes, is_within_key);
  if (own == indexes.end()) {
    throw PermanentFailure(server_.title() + ": upserts need a primary key or a unique index on the sink's key; run ALTER TABLE " + table +
                           " ADD UNIQUE (" + quote_names(key) + ")");
  }
  // Without the hint, the server scans a small table, and waits for the rows that other tasks have locked.
  delete_ = "DELETE " + table + " FROM " + table + " FORCE INDEX (" + quote_name(own->name) + ") WHERE ";
  if (!own->is_partial && own->columns.size() == key.size()) indexes.erase(own);
  for (const UniqueIndex& index : indexes) other_indexes_.append(other_indexes_.empty() ? "'" : " or '").append(index.name) += "'";

  // The guard is part of the first assignment, which still sees the old key.
  std::vector<std::string> assignments;
  const std::string guard = upsert_guard();
  for (const Field& field : fields_ | std::views::filter(&Field::is_written)) {
    assignments.push_back(field.name + " = VALUES(" + field.name + ")");
  }
  auto carrier = std::ranges::find_if(fields_, [](const Field& field) { return field.is_key && field.is_written(); });
  if (carrier == fields_.end()) carrier = std::ranges::find_if(fields_, &Field::is_written);
  if (!guard.empty() && carrier != fields_.end())
    assignments.insert(assignments.begin(), carrier->name + " = IF(" + guard + " IS NULL, NULL, " + carrier->name + ")");
  on_duplicate_ = " ON DUPLICATE KEY UPDATE " + joined(assignments, ", ");
}

/// An expression that fails if the row to update has another key, and notes a key that only its collation considers equal.
std::string TableWriter::upsert_guard() const {
  std::vector<std::string> same_key;
  std::vector<std::string> checks;
  for (const Field& field : fields_ | std::views::filter(&Field::is_key)) {
    const std::string incoming = "VALUES(" + field.name + ")";
    same_key.push_back(field.name + " <=> " + incoming);
    if (field.literal->column.is_string())
      checks.push_back("IF(" + exact_text(field.name) + " = " + exact_text(incoming) + ", 0, @weir_merged := 1)");
  }
  if (!other_indexes_.empty()) checks.insert(checks.begin(), "EXP(IF(" + joined(same_key, " AND ") + ", 0, 1000))");
  return checks.empty() ? "" : "NULLIF(" + joined(checks, " + ") + ", -1)";
}

void TableWriter::try_without_rows() {
  const std::vector<std::string> nulls(static_cast<std::size_t>(std::ranges::count_if(fields_, &Field::is_written)), "NULL");
  server_.run(insert_ + "SELECT " + joined(nulls, ", ") + " FROM DUAL WHERE FALSE" + on_duplicate_);
}

std::vector<Refusal> TableWriter::write(const Parcel& parcel) {
  const std::vector<StagedRow> rows = split_rows(parcel.rows, writing_.layout);
  std::vector<Refusal> refusals;
  // Compaction can violate a constraint that the rows satisfy in their original order.
  if (on_duplicate_.empty() || attempt(compacted(rows))) {
    sift_rows(
        rows.size(), [&](std::size_t first, std::size_t end) { return attempt(std::span(rows).subspan(first, end - first)); },
        [&](std::size_t row, RowFault fault) { refusals.push_back(leave_out(parcel, rows[row].offset, std::move(fault))); });
  }
  return refusals;
}

/// The last change of each key, deletes first.
std::vector<StagedRow> TableWriter::compacted(const std::vector<StagedRow>& rows) const {
  std::unordered_set<std::string> seen;
  std::vector<StagedRow> last;
  std::string key;
  for (const StagedRow& row : std::views::reverse(rows)) {
    key.clear();
    std::string_view values = row.values;
    for (const Field& field : fields_) {
      if (const databases::PackedValue value = databases::take_value(values); field.is_key) databases::pack(key, value);
    }
    if (seen.insert(key).second) last.push_back(row);
  }
  std::ranges::reverse(last);
  std::ranges::stable_partition(last, [](const StagedRow& row) { return row.action == StagedAction::Delete; });
  return last;
}

/// Applies all of the rows or none.
std::optional<RowFault> TableWriter::attempt(std::span<const StagedRow> rows) {
  server_.run("SAVEPOINT weir_rows; SET @weir_merged = 0");
  std::optional<RowFault> fault;
  try {
    fault = send(rows);
  } catch (const ServerError& error) {
    if (!is_caused_by_values(error)) throw;
    fault = fault_of(error);
  }
  if (fault) server_.run("ROLLBACK TO weir_rows");
  else check_merged_keys();
  return fault;
}

/// Sends consecutive rows with the same action in one statement.
std::optional<RowFault> TableWriter::send(std::span<const StagedRow> rows) {
  std::string list;
  std::string item;
  while (!rows.empty()) {
    const StagedAction action = rows.front().action;
    const bool deletes = action == StagedAction::Delete;
    list.clear();
    for (std::size_t count = 0; !rows.empty() && rows.front().action == action && !(deletes && count == kKeysPerDelete); ++count) {
      item = count == 0 ? "" : deletes ? " OR " : ",";
      if (auto fault = append_row(item, rows.front())) return fault;
      if (count > 0 && list.size() + item.size() > std::min(kInsertBytes, max_row_bytes_)) break;
      list += item;
      rows = rows.subspan(1);
    }
    if (list.size() > max_row_bytes_)
      return RowFault{"", server_.title() + ": the row is too large for the server's max_allowed_packet: " + bytes_text(list.size())};
    server_.run(deletes ? delete_ + list : insert_ + "VALUES " + list + on_duplicate_);
  }
  return std::nullopt;
}

/// Appends the values of a row to write, or the condition for a row to delete.
std::optional<RowFault> TableWriter::append_row(std::string& out, const StagedRow& row) const {
  const bool deletes = row.action == StagedAction::Delete;
  std::string_view values = row.values;
  const char* separator = "(";
  for (const Field& field : fields_) {
    const databases::PackedValue value = databases::take_value(values);
    if (deletes ? !field.is_key : !field.is_written()) continue;
    const ColumnMetadata& column = field.literal->column;
    out += std::exchange(separator, deletes ? " AND " : ",");
    if (deletes) out.append(field.name) += '=';
    const std::size_t begin = out.size();
    if (!value.is_present()) out += "NULL";
    else if (!field.literal->append(out, value.text))
      return RowFault{column.name, server_.title() + ": a column of type " + column.type + " cannot hold " + quoted_excerpt(value.text)};
    if (deletes && column.is_string()) out += " AND " + exact_text(field.name) + "=" + out.substr(begin);
  }
  out += ')';
  return std::nullopt;
}

RowFault TableWriter::fault_of(const ServerError& error) const {
  std::string reason = error.what();
  if (error.code() == ER_DATA_OUT_OF_RANGE && reason.find("'exp(") != std::string::npos)
    return {"", server_.title() + ": a row with another key has the same value in the unique index " + other_indexes_};
  if (constexpr std::string_view kFirstRow = " at row 1"; reason.ends_with(kFirstRow)) reason.resize(reason.size() - kFirstRow.size());
  for (const Field& field : fields_ | std::views::filter(&Field::is_written)) {
    const std::string& name = field.literal->column.name;
    if (reason.find("olumn '" + name + "'") != std::string::npos || reason.ends_with("." + field.name)) return {name, reason};
  }
  return {"", reason};
}

void TableWriter::check_merged_keys() {
  if (on_duplicate_.find("@weir_merged") == std::string::npos || server_.value("SELECT @weir_merged") == "0") return;
  warnings_.push_back(server_.title() + ": a row of " + writing_.table.quoted() +
                      " was replaced by one whose key differs only in case, accents or trailing spaces; to keep both, give the key's "
                      "columns the collation " +
                      (server_.is_mariadb() ? "utf8mb4_nopad_bin" : "utf8mb4_0900_bin"));
}

}  // namespace weir::mysql
