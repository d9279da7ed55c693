#include <weir/postgres/table_writer.hpp>

#include <algorithm>
#include <array>

#include <weir/connectors/json_writing.hpp>

namespace weir::postgres {
namespace {

constexpr std::string_view kCopyNull = "\\N";

/// Takes a field, and the tab after it, off a line.
std::string_view take_copy_field(std::string_view& line) {
  const std::string_view field = line.substr(0, line.find('\t'));
  line.remove_prefix(std::min(line.size(), field.size() + 1));
  return field;
}

/// For each name: left"name" = right"name".
std::string equations(const std::vector<std::string>& names, const char* left, const char* right, const char* separator = ", ") {
  return comma_list(names, [&](const std::string& name) { return left + quote_name(name) + " = " + right + quote_name(name); }, separator);
}

}  // namespace

std::string layout_text(const RowLayout& layout) {
  std::string text;
  append_json(text, value_type<RowLayout>(), &layout, TimeStyle::Iso);
  return text;
}

RowLayout layout_in(const std::string& text) {
  RowLayout layout;
  const ValueType& type = value_type<RowLayout>();
  if (make_message_parser("layout", type, {})->parse(message_row(text, 1), slot_of(type), &layout))
    throw PermanentFailure("the checkpoint has rows of another kind of sink; give this sink another name");
  return layout;
}

std::string describe_row(std::string_view rows, const RowLayout& layout) {
  std::string_view line = rows.substr(0, rows.find('\n'));
  std::string json = "{";
  for (const FieldShape& field : layout.fields) {
    if (json.size() > 1) json += ',';
    append_json_text(json, field.name);
    json += ':';
    if (const std::string_view text = take_copy_field(line); text == kCopyNull) json += "null";
    else append_json_text(json, copy_field_text(text));
  }
  return json + (line == "t" ? R"(,"weir_deleted":true})" : "}");
}

bool is_fault_of_rows(const ServerRefusal& refusal) {
  const ServerReport& report = refusal.report();
  if (report.state == "42501") return report.routine == "ExecWithCheckOptions";  // a policy, and not a privilege
  // A type may refuse a text with any SQLSTATE. In the server's language: COPY orders, line 1, column mail: "…".
  const std::string_view place = std::string_view(report.context).substr(0, report.context.find_first_of(":\n"));
  if (place.starts_with("COPY ") && std::ranges::count(place, ',') >= 2) return true;
  // By SQLSTATE: features, a sequence at its end, transactions, logins, names, the state of objects, settings, foreign servers, the
  // server's own errors.
  constexpr std::array kNotOfRows{"0A", "2200H", "25", "28", "3D", "3F", "42", "55", "F0", "HV", "XX"};
  return std::ranges::none_of(kNotOfRows, [&](const char* begin) { return report.state.starts_with(begin); });
}

TableWriter::TableWriter(Connection& server, TableWriting writing)
    : server_(server), writing_(std::move(writing)), direct_(writing_.key.empty() && writing_.found.takes_copy) {
  for (const FieldShape& shape : writing_.layout.fields) {
    const TableColumn* found = writing_.found.find(shape.name);  // the server names one that is missing
    Field& field = fields_.emplace_back(Field{shape, found != nullptr ? *found : TableColumn{shape.name}});
    field.is_key = std::ranges::count(writing_.key, shape.name) > 0;
    field.is_sent = field.is_key || (!field.column.is_generated && std::ranges::count(writing_.left_out, shape.name) == 0);
    field.is_converted = needs_conversion(field.column, shape);
    is_verbatim_ &= field.is_sent && !field.is_converted;
    if (field.is_sent && !can_hold(field.column, shape)) {
      throw PermanentFailure(server_.title() + ": column '" + shape.name + "' of '" + writing_.table + "' cannot hold its field; change " +
                             "the type of either: " + field.column.declared + " and " +
                             std::string(name_of(shape.lists > 0 ? Kind::List : shape.kind)));
    }
  }
  const std::string sent = quote_names(names([](const Field&) { return true; }));
  if (direct_) {
    copy_ = "COPY " + quote_table(writing_.table) + " (" + sent + ") FROM STDIN";
    return;
  }
  server_.run(create_statement());
  copy_ = "COPY " + staged() + " FROM STDIN";
  copy_keys_ = "COPY " + staged() + " (" + quote_names(names([](const Field& field) { return field.is_key; })) +
               ", weir_gone, weir_order) FROM STDIN";
  merge_ = merge_statements();
  if (writing_.defers_deletes) prepare_deferred_deletes();
}

/// Returns the names of the sent fields that satisfy `wanted`.
std::vector<std::string> TableWriter::names(const std::function<bool(const Field&)>& wanted) const {
  std::vector<std::string> all;
  for (const Field& field : fields_) {
    if (field.is_sent && wanted(field)) all.push_back(field.shape.name);
  }
  return all;
}

/// The table lives no longer than the transaction, since a pooler may give the next one another connection.
std::string TableWriter::create_statement() const {
  std::string columns;
  for (const Field& field : fields_) {
    if (!field.is_sent) continue;
    columns += quote_name(field.shape.name);
    if (writing_.key.empty()) columns.append(" ").append(field.column.declared);
    columns += ", ";
  }
  // Appending needs no right to SELECT. Keys are compared, so they need their collations.
  if (writing_.key.empty())
    return "CREATE TEMPORARY TABLE " + writing_.temporary + " (" + columns + "weir_gone boolean, weir_order bigint) ON COMMIT DROP";
  return "CREATE TEMPORARY TABLE " + writing_.temporary + " ON COMMIT DROP AS SELECT " + columns +
         "false AS weir_gone, 0::bigint AS weir_order FROM " + quote_table(writing_.table) + " WITH NO DATA";
}

std::string TableWriter::insert_from() const {
  const std::string inserted = quote_names(names([](const Field& field) { return !field.column.is_generated; }));
  return "INSERT INTO " + quote_table(writing_.table) + " (" + inserted + ") OVERRIDING SYSTEM VALUE SELECT " + inserted + " FROM ";
}

/// A subquery for the last staged row of each key, among those that satisfy the condition.
std::string TableWriter::last_rows(const std::string& condition) const {
  const std::string key = quote_names(writing_.key);
  return "(SELECT DISTINCT ON (" + key + ") * FROM " + staged() + " WHERE " + condition + " ORDER BY " + key +
         ", weir_order DESC) weir_last";
}

std::string TableWriter::same_key() const { return equations(writing_.key, "weir_old.", "weir_last.", " AND "); }

/// Returns the statements that move the staged rows into the table. With a key, they apply the last row of each key.
std::string TableWriter::merge_statements() const {
  if (writing_.key.empty()) return insert_from() + staged() + " ORDER BY weir_order; ";
  const std::string last = last_rows("true");
  return "DELETE FROM " + quote_table(writing_.table) + " weir_old USING " + last + " WHERE weir_gone AND " + same_key() + "; " +
         upsert_statement(last);
}

std::string TableWriter::upsert_statement(const std::string& last) const {
  const std::string table = quote_table(writing_.table);
  const auto updated = names([](const Field& field) { return !field.is_key && !field.column.is_identity; });
  std::string update;
  std::string is_new = "NOT weir_gone";
  // INSERT checks a row before it looks for a conflict, and would find columns without a field empty.
  const auto is_written = [&](const TableColumn& column) {
    return column.is_generated || std::ranges::any_of(fields_, [&](const Field& field) { return field.shape.name == column.name; });
  };
  const bool has_others = !std::ranges::all_of(writing_.found.columns, is_written);
  if (has_others && !updated.empty()) {
    update = "WITH weir_updated AS (UPDATE " + table + " weir_old SET " + equations(updated, "", "weir_last.") + " FROM " + last +
             " WHERE NOT weir_gone AND " + same_key() + " RETURNING weir_order) ";
    is_new += " AND weir_order NOT IN (TABLE weir_updated)";
  } else if (has_others) {
    is_new += " AND NOT EXISTS (SELECT FROM " + table + " weir_old WHERE " + same_key() + ")";
  }
  return update + insert_from() + last + " WHERE " + is_new + " ON CONFLICT (" + quote_names(writing_.key) + ") DO " +
         (updated.empty() ? "NOTHING" : "UPDATE SET " + equations(updated, "", "excluded.")) + "; ";
}

/// A second temporary table collects the deleted keys. Until they are applied, each keeps its last row, to which earlier versions of other
/// tables' rows may refer.
void TableWriter::prepare_deferred_deletes() {
  const std::string deleted = staged() + "_deleted";
  const std::string key = quote_names(writing_.key);
  server_.run("CREATE TEMPORARY TABLE " + deleted + " ON COMMIT DROP AS SELECT " + key + " FROM " + staged());
  deferring_merge_ = "DELETE FROM " + deleted + " weir_old USING " + staged() + " weir_last WHERE " + same_key() + "; INSERT INTO " +
                     deleted + " SELECT " + key + " FROM " + last_rows("true") + " WHERE weir_gone; " +
                     upsert_statement(last_rows("NOT weir_gone"));
  deferred_deletes_ = "DELETE FROM " + quote_table(writing_.table) + " weir_old USING " + deleted + " weir_last WHERE " + same_key() +
                      "; DELETE FROM " + deleted + "; ";
}

void TableWriter::apply_deletes() {
  if (writing_.defers_deletes) server_.run(deferred_deletes_);
}

void TableWriter::try_without_rows() {
  server_.copy_in(copy_, {});
  if (!direct_) server_.run(merge_);
}

/// Only the key of a deleted row is sent: the table may refuse its other values, and a domain may refuse NULL in their place.
void TableWriter::append_row(CopyData& data, std::string_view line, std::size_t number) const {
  const bool gone = !writing_.layout.key.empty() && line.ends_with('t');
  std::string& out = gone ? data.keys : data.rows;
  const std::size_t begin = out.size();
  if (!writing_.layout.key.empty()) line.remove_suffix(2);  // the field that says whether the row is gone
  if (is_verbatim_ && !gone) out.append(line) += '\t';
  else append_fields(out, line, gone);
  if (!direct_) out.append(gone ? "t\t" : "f\t").append(std::to_string(number));
  else if (out.size() > begin) out.pop_back();
  out += '\n';
}

void TableWriter::append_fields(std::string& out, std::string_view line, bool only_key) const {
  for (const Field& field : fields_) {
    const std::string_view text = take_copy_field(line);
    if (!field.is_sent || (only_key && !field.is_key)) continue;
    if (field.is_converted && text != kCopyNull) append_copy_field(out, text_for(field.column, field.shape, copy_field_text(text)));
    else out += text;
    out += '\t';
  }
}

/// If the server rejects the rows, they are retried in ever smaller groups, in their original order. That isolates the bad rows, and lets a
/// unique value move from one row to another.
std::vector<Refusal> TableWriter::write(const Parcel& parcel) {
  CopyData data;
  data.rows.reserve(parcel.rows.size());
  std::vector<std::size_t> offsets;  // in the parcel
  std::vector<std::size_t> in_rows{0};
  std::vector<std::size_t> in_keys{0};
  for (std::size_t at = 0; at < parcel.rows.size();) {
    const std::string_view line = std::string_view(parcel.rows).substr(at, parcel.rows.find('\n', at) - at);
    append_row(data, line, offsets.size());
    offsets.push_back(at);
    in_rows.push_back(data.rows.size());
    in_keys.push_back(data.keys.size());
    at += line.size() + 1;
  }
  std::vector<Refusal> refusals;
  bool tried = false;  // without rows
  const auto try_rows = [&](std::size_t first, std::size_t end) -> std::optional<RowFault> {
    const auto refusal = attempt(std::string_view(data.rows).substr(in_rows[first], in_rows[end] - in_rows[first]),
                                 std::string_view(data.keys).substr(in_keys[first], in_keys[end] - in_keys[first]));
    if (!refusal) return std::nullopt;
    if (!std::exchange(tried, true)) try_without_rows();
    return end - first == 1 ? fault_of(*refusal) : RowFault{};
  };
  sift_rows(offsets.size(), try_rows,
            [&](std::size_t row, RowFault fault) { refusals.push_back(leave_out(parcel, offsets[row], std::move(fault))); });
  return refusals;
}

/// Deletes cannot be deferred if another row takes over a unique value of a deleted one.
std::optional<ServerRefusal> TableWriter::attempt(std::string_view rows, std::string_view keys) {
  constexpr std::string_view kUniqueViolation = "23505";
  if (!writing_.defers_deletes) return attempt(rows, keys, merge_);
  std::optional<ServerRefusal> refusal = attempt(rows, keys, deferring_merge_);
  if (refusal && refusal->report().state == kUniqueViolation && !attempt(rows, keys, deferred_deletes_ + merge_)) return std::nullopt;
  return refusal;
}

/// Writes the rows under a savepoint, and rolls back to it if the server rejects them.
std::optional<ServerRefusal> TableWriter::attempt(std::string_view rows, std::string_view keys, const std::string& merge) {
  if (!direct_ && std::exchange(used_, true)) server_.run("TRUNCATE " + staged());
  try {
    server_.copy_in("SAVEPOINT weir; " + copy_, rows);
    if (!keys.empty()) server_.copy_in(copy_keys_, keys);
    server_.run(merge + "RELEASE weir");
    return std::nullopt;
  } catch (const ServerRefusal& refusal) {
    if (!is_fault_of_rows(refusal)) throw;
    server_.go_on();
    server_.run("ROLLBACK TO weir; RELEASE weir");
    return refusal;
  }
}

RowFault TableWriter::fault_of(const ServerRefusal& refusal) {
  const ServerReport& report = refusal.report();
  RowFault fault{report.column.empty() ? constrained_columns(refusal) : report.column, refusal.what()};
  // In the server's language: COPY orders, line 1, column mail: "…". Before that line may come others, of a value's own parser.
  const std::size_t copy = report.context.starts_with("COPY ") ? 0 : report.context.find("\nCOPY ");
  if (fault.column.empty() && copy != std::string::npos) {
    const std::size_t end = report.context.find(": ", copy);
    const std::string_view before = std::string_view(report.context).substr(0, end == std::string::npos ? 0 : end);
    for (const Field& field : fields_) {
      if (before.ends_with(" " + field.shape.name)) fault.column = field.shape.name;
    }
  }
  if (!fault.column.empty()) fault.reason.insert(server_.title().size(), ": column '" + fault.column + "'");
  else if (copy != 0 && !report.context.empty()) fault.reason += " (" + report.context.substr(0, report.context.find('\n')) + ")";
  return fault;
}

/// Returns the comma-separated columns of the violated constraint or unique index; empty if the error names none.
std::string TableWriter::constrained_columns(const ServerRefusal& refusal) {
  const ServerReport& report = refusal.report();
  if (report.constraint.empty() || report.table.empty()) return {};
  const auto [known, is_new] = constraints_.try_emplace(quote_names({report.schema, report.table, report.constraint}));
  if (!is_new) return known->second;
  const std::string name = quote_text(report.constraint);
  const auto found = server_.run(
      "SELECT string_agg(attname, ', ' ORDER BY attnum) FROM pg_attribute JOIN pg_class owner ON owner.oid = attrelid "
      "JOIN pg_namespace ON pg_namespace.oid = relnamespace WHERE nspname = " +
      quote_text(report.schema) + " AND relname = " + quote_text(report.table) +
      " AND attnum IN (SELECT unnest(conkey) FROM pg_constraint WHERE conrelid = attrelid AND conname = " + name +
      " UNION SELECT unnest(indkey) FROM pg_index JOIN pg_class own ON own.oid = indexrelid WHERE indrelid = attrelid AND own.relname = " +
      name + ")");
  return known->second = found.at(0).at(0).value_or("");
}

}  // namespace weir::postgres
