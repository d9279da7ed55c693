#include <weir/connectors/change_writer.hpp>

#include <algorithm>
#include <array>

namespace weir::databases {

void ChangeWriter::add(const StagedChange& change) {
  if (!change.event) return run_.push_back({change.table, change.row});
  flush();
  if (change.event->removes_rows() && with_letters_.erase(change.table) > 0) {
    letters_.remove_all(change.table);
    has_touched_letters_ = true;
  }
  attribute_faults(change.table, [&] { applier_.apply(*change.event); });
}

void ChangeWriter::flush() {
  if (!run_.empty()) write(run_);
  run_.clear();
}

void ChangeWriter::write(std::span<const Row> rows) {
  const std::optional<Rejection> rejection = try_to_write([&] {
    for (const Row& row : rows) apply_row(row);
  });
  if (rejection && rows.size() == 1) return reject(rows.front(), *rejection);
  if (rejection) {
    write(rows.first(rows.size() / 2));
    return write(rows.subspan(rows.size() / 2));
  }
  std::map<SchemaVersion, const SourceTable*> sources;
  for (const auto& [table, change] : rows) {
    if (!with_letters_.contains(table)) continue;
    const SourceTable*& source = sources[table];
    if (source == nullptr) source = &source_of(table);
    letters_.resolve(*source, change);
    has_touched_letters_ = true;
  }
  letters_.flush();
}

void ChangeWriter::apply_row(const Row& row) {
  if (!removes_letter(row)) return applier_.apply(row.table, row.change);
  applier_.apply(row.table, {row.change.action, true, {}, row.change.after});
  applier_.apply_cascades(row.table, row.change);
}

/// Of identical keyless rows, a change takes one that is a dead letter, and leaves those in the target. A letter proves no such row if a
/// cascade may have removed it from the source; it then stays.
bool ChangeWriter::removes_letter(const Row& row) {
  if (row.change.before.empty() || !with_letters_.contains(row.table)) return false;
  const SourceTable& source = source_of(row.table);
  return source.definition.key.empty() && source.definition.cascades.empty() &&
         std::ranges::none_of(unpack(row.change.after), &PackedValue::is_absent) && letters_.remove_copy(source, row.change.before);
}

std::optional<Rejection> ChangeWriter::try_to_write(const std::function<void()>& apply) {
  target_.database.run("SAVEPOINT weir_rows");
  try {
    apply();
    applier_.flush();
  } catch (const Rejection& rejection) {
    applier_.discard();
    target_.database.run("ROLLBACK TO SAVEPOINT weir_rows; RELEASE SAVEPOINT weir_rows");
    return rejection;
  }
  target_.database.run("RELEASE SAVEPOINT weir_rows");
  return std::nullopt;
}

/// A rejected update leaves the old row, unless that has another key or no key. The two halves of such an update are tried separately.
/// Its cascades take effect in any case, unless they are the fault; the change then becomes a letter as a whole.
void ChangeWriter::reject(const Row& row, const Rejection& rejection) {
  if (rejection.subject == Rejection::Of::Table) throw TableFault(row.table, rejection.what());
  if (target_.policy.invalid_values == InvalidValues::Fail) throw PermanentFailure(rejection.what());
  const SourceTable& source = source_of(row.table);
  const RowChange& change = row.change;
  const bool may_cascade = !change.before.empty() && !change.skips_cascades && source.definition.product != Product::Postgres;
  const bool has_failed_cascade = may_cascade && try_to_write([&] { applier_.apply_cascades(row.table, change); });
  if (!change.before.empty() && !change.after.empty() && !has_failed_cascade) {
    const std::vector<PackedValue> before = unpack(change.before);
    const std::vector<PackedValue> after = unpack(change.after);
    const auto has_changed = [&](std::uint32_t column) { return before.at(column) != after.at(column); };
    const std::vector<std::uint32_t>& key = source.definition.key;
    if (key.empty() || std::ranges::any_of(key, has_changed)) {
      write(std::array{Row{row.table, {DatabaseAction::Delete, true, change.before, {}}}});
      if (std::ranges::none_of(after, &PackedValue::is_absent))
        return write(std::array{Row{row.table, {DatabaseAction::Update, true, {}, change.after}}});
    }
  }
  has_touched_letters_ = true;
  if (change.after.empty() && rejection.subject == Rejection::Of::Value) {  // the row has never reached the target
    if (with_letters_.contains(row.table)) letters_.remove_copy(source, change.before);
    return;
  }
  letters_.add(source, change, rejection.what());
  with_letters_.insert(row.table);
  rejections_.try_emplace(row.table, rejection.what());
}

const SourceTable& ChangeWriter::source_of(SchemaVersion table) {
  const std::vector<TargetTable*> tables = target_.catalog.tables_of(table);
  if (tables.empty()) fail_for_lost_table(target_.database);
  return tables.front()->source;
}

}  // namespace weir::databases
