#include <weir/connectors/compared_table.hpp>

#include <algorithm>

#include <weir/base/hex.hpp>
#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>
#include <weir/connectors/comparable_text.hpp>
#include <weir/connectors/table_difference.hpp>
#include <weir/connectors/value_literals.hpp>
#include <weir/encoding/ascii.hpp>

namespace weir::databases {
namespace {

std::uint64_t wrapped_number(const std::optional<std::string>& digits) {
  std::uint64_t number = 0;
  for (const char digit : digits.value_or("")) number = number * 10 + static_cast<std::uint64_t>(digit - '0');
  return number;
}

/// MariaDB sorts its type UUID by another order of the groups, and a decimal with too many digits is stored as text.
bool is_sorted_alike(const TargetColumn& column) {
  using enum TypeKind;
  const TypeKind kind = column.source.kind;
  if (kind == Decimal) return column.declared.starts_with("numeric") || column.declared.starts_with("decimal");
  if (kind == Uuid) return !column.name.ends_with('`') || column.declared != "uuid";
  return kind == Integer || kind == Unsigned || kind == Date || kind == Timestamp || kind == Instant || kind == Binary;
}

/// MySQL sorts an ENUM by its numbers, but compares it by its labels.
bool is_sorted(const TargetColumn& column) {
  const TypeKind kind = column.source.kind;
  return is_sorted_alike(column) || kind == TypeKind::Uuid ||
         ((kind == TypeKind::Char || kind == TypeKind::String) && column.source.labels.empty());
}

bool append_text_literal(std::string& out, const TargetDialect& dialect, const TargetColumn& column,
                         const std::optional<std::string>& text) {
  if (!text) return false;
  return append_value(out, dialect, column, column.source.kind == TypeKind::Binary ? parse_hex(*text).value_or("") : *text);
}

}  // namespace

void Checksum::add(const std::optional<std::string>& count, const std::optional<std::string>& hashes) {
  rows += wrapped_number(count);
  sum += wrapped_number(hashes);
}

std::string packed_texts(const TableDefinition& table, const std::vector<std::uint32_t>& columns, const RowTexts& texts) {
  std::string row;
  for (std::uint32_t column = 0; column < table.columns.size(); ++column) {
    const auto place = static_cast<std::size_t>(std::ranges::find(columns, column) - columns.begin());
    if (place == columns.size()) pack_absent(row);
    else if (const std::optional<std::string>& text = texts.at(place); !text) pack_null(row);
    else pack_text(row, table.columns[column].type.kind == TypeKind::Binary ? parse_hex(*text).value_or("") : *text);
  }
  return row;
}

ComparedTable::ComparedTable(VerifySession& session, VerifySession::Side side, const TargetTable& table)
    : session_(session), side_(side), source_(table.source.definition), sql_(session.reader(side).sql()) {
  const bool is_source = side == VerifySession::Side::Source;
  const TableDefinition& stored = is_source ? source_ : table.definition;
  rows_ = session.reader(side).rows_of(is_source ? TargetName{source_.schema, source_.name} : table.stored_as);
  for (const ColumnDefinition& column : source_.columns) {
    const auto place = find_column(stored, column);
    if (!place) throw TableDisturbed("its schema was being changed during each attempt");
    columns_.push_back(session.reader(side).dialect().column_of(stored, *place));
    columns_.back().name.insert(0, std::string(kComparedAlias) + ".");
  }
  for (const std::uint32_t column : identifying_columns(source_)) key_.push_back(columns_[column]);
  identity_ = sql_.bytes_of(mapped(key_, [&](const TargetColumn& column) { return sql_.comparable_text_of(column); }));
  row_hash_ = hash_of_row();
}

/// In MySQL, the concatenation of a row must not exceed max_allowed_packet, so the values that can be very large are hashed first.
std::string ComparedTable::hash_of_row() const {
  constexpr std::uint32_t kLargeValueSize = 1 << 16;
  std::vector<std::string> texts;
  for (const ColumnDefinition& column : source_.columns) {
    const std::string text = sql_.comparable_text_of(columns_[texts.size()]);
    const TypeKind kind = column.type.kind;
    const bool is_unlimited = column.type.size >= kLargeValueSize || (column.type.size == 0 && column.type.labels.empty());
    const bool is_large = is_unlimited && (kind == TypeKind::Binary || kind == TypeKind::Json ||
                                           (kind == TypeKind::String && source_.product != Product::Postgres));
    texts.push_back(is_large ? "CONCAT(" + sql_.hash_of(sql_.bytes_of({text})) + ")" : text);
  }
  return sql_.hash_of(sql_.bytes_of(texts));
}

bool ComparedTable::has_ordered_key() const { return !source_.key.empty() && std::ranges::all_of(key_, is_sorted); }

bool ComparedTable::has_portable_order() const { return !source_.key.empty() && std::ranges::all_of(key_, is_sorted_alike); }

std::optional<std::vector<std::string>> ComparedTable::literals_of(const RowTexts& key) const {
  std::vector<std::string> literals(key_.size());
  for (std::size_t place = 0; place < key_.size(); ++place) {
    if (!append_text_literal(literals[place], session_.reader(side_).dialect(), key_[place], key.at(place))) return std::nullopt;
  }
  return literals;
}

RowTexts ComparedTable::key_at(const KeyRange& range, std::uint64_t offset) {
  const std::string order = " ORDER BY " + joined(mapped(key_, &TargetColumn::name), ", ") + " LIMIT 1 OFFSET " + std::to_string(offset);
  TargetDatabase::Rows rows = select(key_texts(), within(range), order);
  return rows.empty() ? RowTexts() : std::move(rows.front());
}

std::string ComparedTable::within(const KeyRange& range) const {
  const std::vector<std::string> names = mapped(key_, &TargetColumn::name);
  std::string condition = "true";
  if (!range.after.empty()) condition += " AND " + sql_.compare(names, ">", literals_of(range.after).value());
  if (!range.last.empty()) condition += " AND " + sql_.compare(names, "<=", literals_of(range.last).value());
  return condition;
}

std::string ComparedTable::has_identity(const std::vector<std::string_view>& identities) const {
  if (identities.empty()) return "false";
  return identity_ + " IN (" + joined(mapped(identities, [&](std::string_view bytes) { return sql_.bytes_literal(bytes); }), ",") + ")";
}

std::string ComparedTable::may_have_key(const std::vector<const RowTexts*>& keys) const {
  if (source_.key.empty() || !is_sorted(key_.front())) return "true";
  std::set<std::string> literals;
  for (const RowTexts* key : keys) {
    std::string literal;
    if (!append_text_literal(literal, session_.reader(side_).dialect(), key_.front(), key->front())) return "true";
    literals.insert(std::move(literal));
  }
  return key_.front().name + " IN (" + joined({literals.begin(), literals.end()}, ",") + ")";
}

std::string ComparedTable::bucket(std::uint64_t buckets) const { return sql_.hash_of(identity_) + " % " + std::to_string(buckets); }

const TargetColumn* ComparedTable::find(const std::string& column) const {
  const auto has_name = [&](const ColumnDefinition& other) { return ascii::lowercase(other.name) == ascii::lowercase(column); };
  const auto found = std::ranges::find_if(source_.columns, has_name);
  return found == source_.columns.end() ? nullptr : &columns_[static_cast<std::size_t>(found - source_.columns.begin())];
}

std::string ComparedTable::texts_of(const std::vector<TargetColumn>& columns) const {
  return joined(mapped(columns, [&](const TargetColumn& column) { return sql_.text_of(column); }), ", ");
}

TargetDatabase::Rows ComparedTable::select(const std::string& expressions, const std::string& condition, const std::string& clauses) {
  return session_.query(side_, "SELECT " + expressions + " FROM " + rows_.from + " " + kComparedAlias + " WHERE (" + rows_.condition +
                                   ") AND " + condition + clauses);
}

}  // namespace weir::databases
