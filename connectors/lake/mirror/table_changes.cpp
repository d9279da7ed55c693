#include <weir/lake/table_changes.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/base/operator_warning.hpp>
#include <weir/connectors/table_difference.hpp>

namespace weir::lake {
namespace {

std::size_t place_in(const TableField& schema, const std::string& name) {
  const auto found = std::ranges::find(schema.children, name, &TableField::name);
  if (found != schema.children.end()) return found - schema.children.begin();
  throw PermanentFailure("its column '" + name +
                         "' was dropped or renamed by another program; undo that, or start the job without its state");
}

}  // namespace

std::string MirrorRow::packed(const std::vector<std::uint32_t>& columns) const {
  std::string bytes;
  for (const std::uint32_t column : columns) pack_scalar(bytes, values[column]);
  return bytes;
}

TableChanges::TableChanges(MirrorTable& table, InvalidValues invalid_values, std::string sink)
    : table_(table), source_(table.source().value().definition), invalid_values_(invalid_values), sink_(std::move(sink)) {
  for (const databases::ColumnDefinition& column : source_.columns) {
    all_.push_back(static_cast<std::uint32_t>(places_.size()));
    places_.push_back(place_in(table.description().schema, column.name));
    columns_.children.push_back(table.description().schema.children[places_.back()]);
  }
}

Scalar TableChanges::value_of(std::string_view text, std::size_t column) {
  const TableField& field = columns_.children[column];
  if (auto value = mirrored_value(text, source_.columns[column].type, field)) return *std::move(value);
  const std::string problem = unstorable_value(source_, field, text);
  if (std::ranges::count(source_.key, column) > 0) throw PermanentFailure(problem + "; it is part of the key, so exclude the table");
  if (invalid_values_ != InvalidValues::Null) throw PermanentFailure(problem + "; to write NULL, set 'sink.invalid-values' = 'null'");
  if (warned_.insert(column).second) warn(sink_, problem + "; such values are written as NULL");
  return {};
}

MirrorRow TableChanges::row_of(std::string_view packed) {
  if (packed.empty()) return {};
  MirrorRow row{std::vector<Scalar>(all_.size())};
  for (const std::uint32_t column : all_) {
    const databases::PackedValue value = databases::take_value(packed);
    if (value.is_present()) row.values[column] = value_of(value.text, column);
    if (value.is_absent()) row.absent.push_back(column);
  }
  return row;
}

void TableChanges::add(const MirrorChange& change) {
  std::int64_t& position = positions_[change.position.writer];
  position = std::max(position, change.position.number);
  const MirrorRow& before = change.before;
  MirrorRow after = change.after;
  std::erase_if(after.absent, [&](std::uint32_t column) {
    const bool is_known = before.exists() && std::ranges::count(before.absent, column) == 0;
    if (is_known) after.values[column] = before.values[column];
    return is_known;
  });
  if (!source_.key.empty()) return add_by_key(before, std::move(after));
  const auto count = [&](const std::string& row, int sign) { pending_.try_emplace(row, Pending{row}).first->second.count += sign; };
  if (before.exists()) count(before.packed(all_), -1);
  if (after.exists()) count(after.packed(all_), 1);
}

void TableChanges::add_by_key(const MirrorRow& before, MirrorRow after) {
  const std::string old_key = (before.exists() ? before : after).packed(source_.key);
  std::string origin = after.absent.empty() ? "" : old_key;
  if (const auto earlier = pending_.find(origin); earlier != pending_.end()) {
    const std::vector<Scalar> values = unpack_scalars(earlier->second.row);
    for (const std::uint32_t column : after.absent) after.values[column] = values[column];
    std::erase_if(after.absent, [&](std::uint32_t column) { return std::ranges::count(earlier->second.absent, column) == 0; });
    origin = earlier->second.origin;
  }
  if (before.exists()) pending_[old_key] = {before.packed(all_), -1};
  if (after.exists()) pending_[after.packed(source_.key)] = {after.packed(all_), 1, after.absent, std::move(origin)};
}

MirrorRow TableChanges::row_at(const ParquetColumn& rows, std::size_t row, const std::vector<std::uint32_t>& columns) const {
  MirrorRow found{std::vector<Scalar>(all_.size())};
  for (const std::uint32_t column : columns) found.values[column] = scalar_at(rows.children[places_[column]], row);
  return found;
}

std::vector<MirrorRow> TableChanges::committed_rows(const std::vector<std::uint32_t>& columns, const std::set<std::string>& wanted) {
  std::vector<MirrorRow> found;
  if (wanted.empty()) return found;
  const auto first = mapped(wanted, [](const std::string& values) { return unpack_scalars(values).front(); });
  const MirrorTable::Range range{source_.columns[columns.front()].name, std::ranges::min(first), std::ranges::max(first)};
  table_.read(range, [&](const ParquetColumn& rows, std::span<const std::uint32_t> live) {
    for (const std::uint32_t row : live) {
      if (wanted.contains(row_at(rows, row, columns).packed(columns))) found.push_back(row_at(rows, row, all_));
    }
  });
  return found;
}

std::vector<MirrorRow> TableChanges::rows_with(const std::vector<std::uint32_t>& columns, const std::set<std::string>& wanted) {
  std::map<std::string, std::int64_t> counts;
  for (const MirrorRow& row : committed_rows(columns, wanted)) {
    if (source_.key.empty() || !pending_.contains(row.packed(source_.key))) ++counts[row.packed(all_)];
  }
  for (const auto& [identity, change] : pending_) {
    if (wanted.contains(MirrorRow{unpack_scalars(change.row)}.packed(columns))) counts[change.row] += change.count;
  }
  std::vector<MirrorRow> rows;
  for (const auto& [row, count] : counts) rows.insert(rows.end(), std::max<std::int64_t>(count, 0), MirrorRow{unpack_scalars(row)});
  return rows;
}

void TableChanges::fill_absent_values() {
  std::set<std::string> origins;
  for (const auto& [key, change] : pending_) {
    if (!change.absent.empty()) origins.insert(change.origin);
  }
  std::map<std::string, MirrorRow> committed;
  for (const MirrorRow& row : committed_rows(source_.key, origins)) committed[row.packed(source_.key)] = row;
  for (auto& [key, change] : pending_) {
    if (change.absent.empty() || !committed.contains(change.origin)) continue;  // a copy in progress delivers a missing row later
    MirrorRow row{unpack_scalars(change.row)};
    for (const std::uint32_t column : change.absent) row.values[column] = committed.at(change.origin).values[column];
    change.row = row.packed(all_);
  }
}

/// The rows of a copy mostly arrive in the order of their keys, and then need no equality deletes.
bool TableChanges::has_only_new_keys() {
  if (!highest_key_) return false;
  const std::vector<Scalar> committed = *highest_key_;
  bool are_new = true;
  for (const auto& [packed, change] : pending_) {
    std::vector<Scalar> key = unpack_scalars(packed);
    are_new = are_new && committed < key;
    if (*highest_key_ < key) highest_key_ = std::move(key);
  }
  return are_new;
}

FileSet TableChanges::write_pending_rows() {
  constexpr std::size_t kBatchRows = 4096;
  const bool upserts = !source_.key.empty() && !has_only_new_keys();
  const auto writer = table_.writer(columns_, upserts ? mirrored_table(source_).primary_key : std::vector<std::string>());
  const ParquetField schema = stored_field(columns_);
  ParquetColumn rows(schema);
  std::vector<std::int8_t> signs;
  const auto write_batch = [&] { writer->write(std::exchange(rows, ParquetColumn(schema)), std::exchange(signs, {})); };
  for (const auto& [identity, change] : pending_) {
    const std::vector<Scalar> values = unpack_scalars(change.row);
    for (std::int64_t copies = upserts ? 1 : change.count; copies > 0; --copies) {
      for (const std::uint32_t column : all_) append_scalar(rows.children[column], schema.children[column], values[column]);
      rows.nulls.push_back(0);
      signs.push_back(change.count > 0 ? 1 : -1);
      if (rows.size() == kBatchRows) write_batch();
    }
  }
  if (rows.size() > 0) write_batch();
  return writer->flush();
}

/// An equality delete would remove all copies of a row.
FileSet TableChanges::write_remaining_rows() {
  const auto writer = table_.writer(table_.description().schema);
  const ParquetField schema = stored_field(table_.description().schema);
  table_.read({}, [&](const ParquetColumn& rows, std::span<const std::uint32_t> live) {
    ParquetColumn remaining(schema);
    for (const std::uint32_t row : live) {
      const auto change = pending_.find(row_at(rows, row, all_).packed(all_));
      if (change != pending_.end() && change->second.count < 0) ++change->second.count;
      else remaining.add(rows, row);
    }
    writer->write(std::move(remaining));
  });
  return writer->flush();
}

std::string TableChanges::packed() const {
  std::string bytes;
  databases::pack_number(bytes, positions_.size());
  const auto add_entry = [&](const std::string& text, std::int64_t number) {
    databases::pack_text(bytes, text);
    databases::pack_number(bytes, static_cast<std::uint64_t>(number));
  };
  for (const auto& [writer, number] : positions_) add_entry(writer, number);
  for (const auto& [identity, change] : pending_) add_entry(change.row, change.count);
  return bytes;
}

void TableChanges::recover(std::string_view packed) {
  Markers positions;
  for (std::uint64_t count = databases::take_number(packed); count > 0; --count) {
    const ChangePosition position{std::string(databases::take_value(packed).text),
                                  static_cast<std::int64_t>(databases::take_number(packed))};
    if (table_.has(position)) return;
    positions[position.writer] = position.number;
  }
  positions_ = std::move(positions);
  while (!packed.empty()) {
    const Pending change{std::string(databases::take_value(packed).text), static_cast<std::int64_t>(databases::take_number(packed))};
    const MirrorRow row{unpack_scalars(change.row)};
    if (row.values.size() != all_.size()) throw PermanentFailure("its journal in the table weir_mirror is corrupt");
    pending_[row.packed(source_.key.empty() ? all_ : source_.key)] = change;
  }
  commit();
}

void TableChanges::commit() {
  if (positions_.empty()) return;
  fill_absent_values();
  const auto loses_rows = [&] { return std::ranges::any_of(pending_, [](const auto& entry) { return entry.second.count < 0; }); };
  const bool rewrites = source_.key.empty() && loses_rows();
  std::vector<FileSet> files{write_pending_rows()};
  if (rewrites) files.push_back(write_remaining_rows());
  table_.commit(files, std::exchange(positions_, {}), rewrites ? MirrorTable::OldRows::Go : MirrorTable::OldRows::Stay);
  if (rewrites && loses_rows()) warn(sink_, "the source has deleted rows of " + source_.id() + " that the target does not have");
  pending_ = decltype(pending_)();
}

void TableChanges::clear(const ChangePosition& position) {
  if (!table_.is_empty()) table_.commit({}, {{position.writer, position.number}}, MirrorTable::OldRows::Go);
  highest_key_.emplace();
}

void TableChanges::refill(MirrorTable& from, const databases::TableDefinition& before, const ChangePosition& position) {
  const TableField old_schema = from.description().schema;
  const ParquetField schema = stored_field(table_.description().schema);
  const auto writer = table_.writer(table_.description().schema);
  const auto fill = [&](ParquetColumn& filled, std::size_t place, const ParquetColumn& rows, std::span<const std::uint32_t> live) {
    const ParquetField& field = schema.children[place];
    const auto index = static_cast<std::size_t>(std::ranges::find(places_, place) - places_.begin());
    if (index < places_.size() && !find_column(before, source_.columns[index])) {
      const auto& backfill = source_.columns[index].backfill;
      const Scalar value = backfill ? value_of(*backfill, index) : Scalar();
      while (filled.size() < live.size()) append_scalar(filled, field, value);
      return;
    }
    const std::size_t old =
        &from == &table_ ? place : place_in(old_schema, before.columns[*find_column(before, source_.columns.at(index))].name);
    const TableField& old_field = old_schema.children[old];
    const bool converts = (old_field.type == ParquetType::Integer || old_field.type == ParquetType::Decimal) && &from != &table_;
    for (const std::uint32_t row : live) {
      if (rows.children[old].nulls[row] != 0) filled.add_null(field);
      else if (converts) append_scalar(filled, field, value_of(source_text(scalar_at(rows.children[old], row), {}, old_field), index));
      else filled.add(rows.children[old], row);
    }
  };
  from.read({}, [&](const ParquetColumn& rows, std::span<const std::uint32_t> live) {
    ParquetColumn filled(schema);
    filled.nulls.resize(live.size());
    for (std::size_t place = 0; place < schema.children.size(); ++place) fill(filled.children[place], place, rows, live);
    writer->write(std::move(filled));
  });
  table_.commit({writer->flush()}, {{position.writer, position.number}}, MirrorTable::OldRows::Go);
}

}  // namespace weir::lake
