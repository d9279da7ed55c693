#include <weir/connectors/table_statements.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>
#include <weir/connectors/table_difference.hpp>
#include <weir/encoding/ascii.hpp>

namespace weir::databases {
namespace {

constexpr std::size_t kStatementRows = 1000;        // MySQL gives up on the index for much longer lists of keys
constexpr std::size_t kStatementBytes = 256 << 10;  // far below MySQL's max_allowed_packet

}  // namespace

TableStatements::TableStatements(const MirrorTarget& target, const TargetTable& table, std::string& out)
    : target_(target), source_(table.source.definition), out_(out), name_(target.database.dialect().quoted(table.stored_as)) {
  const TargetDialect& dialect = target.database.dialect();
  std::vector<std::string> added;
  for (std::uint32_t place = 0; place < table.definition.columns.size(); ++place) {
    const ColumnDefinition& definition = table.definition.columns[place];
    TargetColumn column = dialect.column_of(table.definition, place);
    if (const auto found = find_column(source_, definition)) {
      column.source = source_.columns[*found].type;
      fields_.push_back({std::move(column), *found, std::ranges::count(source_.key, *found) > 0});
      if (fields_.back().is_key) key_.push_back(fields_.back());
    } else if (definition.id >= table.source.next_column) {
      added.push_back(column.name);
      backfills_ += "," + target.literals.literal(name_, column, backfill_of(definition));
    }
  }
  const auto name_of_field = [](const Field& field) { return field.column.name; };
  std::vector<std::string> names = mapped(fields_, name_of_field);
  // An upsert fails or updates the wrong row when a unique value moves from one row to another.
  if (!key_.empty() && table.status != TargetTable::Status::Dropped && !target.database.has_unique_index(table.stored_as))
    on_conflict_ = dialect.on_conflict(mapped(key_, name_of_field), names);
  key_names_ = "(" + joined(mapped(key_, name_of_field), ", ") + ")";
  names.insert(names.end(), added.begin(), added.end());
  insert_ = "INSERT INTO " + name_ + " (" + joined(names, ", ") + ") VALUES ";
}

void TableStatements::add(const RowChange& change) {
  read(change.before, before_);
  read(change.after, after_);
  for (std::size_t place = 0; place < std::min(before_.size(), after_.size()); ++place) {
    if (after_[place].is_absent()) after_[place] = before_[place];
  }
  if (key_.empty()) {
    if (!before_.empty()) delete_one();
    if (!after_.empty()) put({}, list_of(fields_, after_) + backfills_);
  } else if (after_.empty()) {
    put(list_of(key_, before_), {});
  } else if (std::ranges::any_of(after_, &PackedValue::is_absent)) {
    update_in_place(list_of(key_, before_.empty() ? after_ : before_));
  } else {
    const auto has_changed = [&](const Field& field) { return before_[field.place] != after_[field.place]; };
    if (!before_.empty() && std::ranges::any_of(key_, has_changed)) put(list_of(key_, before_), {});
    put(list_of(key_, after_), list_of(fields_, after_) + backfills_);
  }
  if (pending_.size() >= kStatementRows || pending_bytes_ >= kStatementBytes) flush();
}

void TableStatements::read(std::string_view row, Values& values) const {
  values.clear();
  while (!row.empty()) values.push_back(take_value(row));
  if (values.empty() || values.size() == source_.columns.size()) return;
  throw PermanentFailure("a row of '" + source_.id() + "' has " + std::to_string(values.size()) + " values, but its definition has " +
                         std::to_string(source_.columns.size()) + " columns");
}

std::string TableStatements::list_of(const std::vector<Field>& fields, const Values& values) {
  std::string list;
  for (const Field& field : fields) {
    if (!list.empty()) list += ',';
    if (field.is_key) target_.literals.append_key(list, name_, field.column, values.at(field.place));
    else target_.literals.append(list, name_, field.column, values.at(field.place));
  }
  return list;
}

void TableStatements::put(const std::string& key, std::string values) {
  pending_bytes_ += key.size() + values.size();
  const std::size_t place = key.empty() ? pending_.size() : places_.try_emplace(key, pending_.size()).first->second;
  if (place == pending_.size()) pending_.push_back({key, std::move(values)});
  else pending_[place].values = std::move(values);
}

/// Deletions come first, because the target's collation may consider a deleted key equal to a new one.
void TableStatements::flush() {
  const std::string deletion = "DELETE FROM " + name_ + " WHERE " + key_names_;
  std::string keys;
  std::string rows;
  for (const Pending& row : pending_) {
    if (!row.values.empty()) rows.append(rows.empty() ? "(" : ",(").append(row.values) += ')';
    if (key_.empty() || (!row.values.empty() && !on_conflict_.empty())) continue;
    if (key_.size() == 1) keys.append(keys.empty() ? "" : ",").append(row.key);
    else out_.append(deletion).append(" = (").append(row.key) += ");";  // servers plan lists of composite keys badly
  }
  if (!keys.empty()) out_ += deletion + " IN (" + keys + ");";
  if (!rows.empty()) out_.append(insert_).append(rows).append(on_conflict_) += ';';
  pending_.clear();
  places_.clear();
  pending_bytes_ = 0;
}

void TableStatements::update_in_place(const std::string& key) {
  flush();
  std::vector<std::string> assignments;
  for (const Field& field : fields_) {
    if (!after_[field.place].is_absent()) assignments.push_back(field.column.name + " = " + list_of({field}, after_));
  }
  out_ += "UPDATE " + name_ + " SET " + joined(assignments, ", ") + " WHERE " + key_names_ + " = (" + key + ");";
}

void TableStatements::delete_one() {
  flush();
  const TargetDialect& dialect = target_.database.dialect();
  const auto conditions = mapped(fields_, [&](const Field& field) {
    const std::string literal = target_.literals.literal(name_, field.column, before_[field.place]);
    if (literal == "NULL") return field.column.name + " IS NULL";
    const bool is_indexed = std::ranges::count(source_.index, field.place) > 0;
    return (is_indexed ? field.column.name + " = " + literal + " AND " : "") + dialect.is_identical(field.column, literal);
  });
  out_ += dialect.delete_one(name_, joined(conditions, " AND ")) + ";";
}

const TargetColumn* TableStatements::find(const std::string& column) const {
  const auto has_name = [&](const Field& field) { return ascii::lowercase(source_.columns[field.place].name) == ascii::lowercase(column); };
  const auto found = std::ranges::find_if(fields_, has_name);
  return found == fields_.end() ? nullptr : &found->column;
}

std::map<std::string, std::string> TableStatements::literals_of(std::string_view row) {
  const Values values = unpack(row);
  std::map<std::string, std::string> literals;
  for (const Field& field : fields_) {
    const PackedValue& value = values.at(field.place);
    std::string literal = value.is_null() ? "NULL" : "";
    if (value.is_null() || (value.is_present() && append_value(literal, target_.database.dialect(), field.column, value.text)))
      literals[ascii::lowercase(source_.columns[field.place].name)] = std::move(literal);
  }
  return literals;
}

}  // namespace weir::databases
