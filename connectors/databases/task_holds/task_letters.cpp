#include <weir/connectors/task_letters.hpp>

#include <algorithm>
#include <bit>

#include <weir/base/operator_warning.hpp>
#include <weir/connectors/connector_terms.hpp>
#include <weir/connectors/letter_fields.hpp>
#include <weir/connectors/target_dialect.hpp>
#include <weir/dataflow/operator_clock.hpp>
#include <weir/encoding/text_scan.hpp>
#include <weir/encoding/utf8.hpp>
#include <weir/record/calendar.hpp>

namespace weir::databases {
namespace {

/// All other values are absent.
std::string key_only(const TableDefinition& table, std::string_view row) {
  std::string reduced;
  for (std::uint32_t column = 0; !row.empty(); ++column) {
    const PackedValue value = take_value(row);
    if (std::ranges::count(table.key, column) > 0) pack(reduced, value);
    else pack_absent(reduced);
  }
  return reduced;
}

/// Takes the unchanged large values from the old row, if it has them.
DatabaseChange with_whole_after(DatabaseChange change) {
  if (change.before.empty() || change.after.empty()) return change;
  std::string after;
  for (std::string_view old = change.before.view(); const PackedValue& value : unpack(change.after.view())) {
    const PackedValue was = take_value(old);
    pack(after, value.is_absent() ? was : value);
  }
  change.after = after;
  return change;
}

bool lacks_values(const DatabaseChange& change) {
  const DatabaseChange whole = with_whole_after(change);
  return std::ranges::any_of(unpack(whole.after.view()), &PackedValue::is_absent);
}

DatabaseChange deletion_in(DatabaseChange change) {
  change.action = DatabaseAction::Delete;
  change.after = {};
  return change;
}

/// The letters of identical rows have consecutive IDs from `first` on. A binary search finds their number.
std::uint64_t count_copies(const std::set<std::uint64_t>& ids, std::uint64_t first) {
  if (!ids.contains(first)) return 0;
  std::uint64_t copies = 1;
  for (std::uint64_t step = std::bit_floor(ids.size()); step > 0; step /= 2) {
    if (ids.contains(first + copies + step - 1)) copies += step;
  }
  return copies;
}

/// Mirrors of several databases may share a target, so the name has that of the source.
TableDefinition letter_table(const TableDefinition& source) {
  TableDefinition table{.server = source.server, .database = source.database, .name = "weir_mirror_dead_letters_" + source.database};
  table.columns.push_back({"id", {.kind = TypeKind::Integer, .size = 64, .native = "bigint"}, false});
  for (const char* name : {"table_name", "action", "row_text", "error"})
    table.columns.push_back({name, {.kind = TypeKind::String, .native = "text"}});
  table.columns.push_back({"rejected_at", {.kind = TypeKind::Instant, .scale = 3, .native = "timestamptz"}});
  for (std::uint32_t id = 0; ColumnDefinition& column : table.columns) column.id = ++id;
  table.key = {0};
  return table;
}

}  // namespace

TaskLetters::TaskLetters(OperatorContext& context, StagedSink& sink, InvalidValues invalid_values, LetterOptions options)
    : context_(context),
      sink_(sink),
      invalid_values_(invalid_values),
      options_(options),
      stored_letters_(context.state().list<StoredLetter>("dead letters", ChunkKind::Union)),
      stored_table_(context.state().list<std::string>("dead letter table", ChunkKind::Union)) {
  for (const StoredLetter& letter : stored_letters_) letters_[letter.table].insert(letter.id);
  if (!stored_table_.empty()) own_ = SourceTable::unpacked(stored_table_.front());
}

void TaskLetters::stage(const SourceTable& table, const DatabaseChange& row) {
  if (is_keyless_repair(row)) remove_copy(table, row.after.view());
  if (table.definition.key.empty() && !row.before.empty() && has_letter(table, row)) {  // the target may have an identical row
    remove_copy(table, row.before.view());
    if (!row.after.empty()) stage(table, {DatabaseAction::Insert, row.table, {}, with_whole_after(row).after, row.committed});
    return;
  }
  if (has_letter(table, row) && lacks_values(row)) {
    return reject_by_key(table, row,
                         {.message = "an earlier change of the row was refused, and the log omits its large values; to correct "
                                     "the row, repair or copy its table"});
  }
  std::optional<RefusedRow> refusal = try_to_stage(table, row);
  if (!refusal) return;
  if (invalid_values_ == InvalidValues::Fail) {
    constexpr std::size_t kShownBytes = 200;
    const std::string text = dead_letter_json(table.definition, (row.after.empty() ? row.before : row.after).view());
    throw PermanentFailure(refusal->message + "; the row of " + table.definition.id() + ": " + quoted_excerpt(text, kShownBytes) +
                               "; to set such rows aside, set 'sink.invalid-values' = 'dead-letter'",
                           term::any_of({term::kMessageSize}));
  }
  if (table.definition.key.empty()) reject_keyless(table, with_whole_after(row));
  else retry_by_key(table, with_whole_after(row), *std::move(refusal));
}

std::optional<RefusedRow> TaskLetters::try_to_stage(const SourceTable& table, const DatabaseChange& row) {
  const MirroredChange change{table, &row, nullptr};
  std::optional<RefusedRow> refusal = sink_.try_add(&change);
  if (!refusal) resolve(table, row);
  return refusal;
}

/// The old values may be the fault, as in the update that corrects them, and the key suffices to replace or delete the row.
void TaskLetters::retry_by_key(const SourceTable& table, const DatabaseChange& row, RefusedRow refusal) {
  DatabaseChange reduced = row;
  reduced.before = key_only(table.definition, row.before.view());
  if (reduced.before != row.before) {
    std::optional<RefusedRow> again = try_to_stage(table, reduced);
    if (!again) return;
    refusal = *std::move(again);
  }
  reject_by_key(table, reduced, refusal);
}

/// A row that has left its key is deleted there, and inserted under the new one if that is possible.
void TaskLetters::reject_by_key(const SourceTable& table, const DatabaseChange& row, const RefusedRow& refusal) {
  if (!row.before.empty() && key_only(table.definition, row.before.view()) != key_only(table.definition, row.after.view())) {
    if (try_to_stage(table, deletion_in(row))) resolve(table, deletion_in(row));  // such a key has never reached the target
    if (row.after.empty()) return;
    if (!lacks_values(row) && !try_to_stage(table, {DatabaseAction::Insert, row.table, {}, row.after, row.committed})) return;
  }
  add(table, row, refusal);
}

void TaskLetters::reject_keyless(const SourceTable& table, const DatabaseChange& row) {
  if (!row.before.empty() && try_to_stage(table, deletion_in(row))) resolve(table, deletion_in(row));
  if (row.after.empty()) return;
  const DatabaseChange insertion{row.before.empty() ? row.action : DatabaseAction::Insert, row.table, {}, row.after, row.committed};
  if (const std::optional<RefusedRow> refusal = try_to_stage(table, insertion)) add(table, insertion, *refusal);
}

/// The text of a very wide row is cut off, so that the target takes its letter.
void TaskLetters::add(const SourceTable& table, const DatabaseChange& row, const RefusedRow& refusal) {
  if (!own_) define_table(table.definition);
  if (!letters_.contains(table.id))
    warn(context_.name(), refusal.message + "; such rows of " + table.definition.id() + " are set aside in " + own_->definition.name);
  std::uint64_t id = dead_letter_id(table, row.after.view());
  if (table.definition.key.empty()) id += count_copies(letters_[table.id], id);
  const Timestamp now(EventTime{wall_time(context_).ms});
  const std::string json = storable_text(dead_letter_json(table.definition, row.after.view()));
  for (std::size_t bytes = std::min(json.size(), options_.most_row_bytes);; bytes /= 2) {
    bytes = truncated_utf8(json, bytes).size();
    std::string packed;
    for (const std::string& text :
         {std::to_string(id), storable_text(table.definition.id()), std::string(dead_letter_action(row.action)), json.substr(0, bytes),
          storable_text(refusal.message), to_text(now.date()) + " " + to_text(now.time_of_day())})
      pack_text(packed, text);
    const DatabaseChange letter{DatabaseAction::Insert, own_->definition.id(), {}, packed, row.committed};
    const MirroredChange change{*own_, &letter, nullptr};
    if (!sink_.try_add(&change)) break;
    if (bytes == 0) throw PermanentFailure(refusal.message + "; the row of " + table.definition.id() + " cannot become a dead letter");
  }
  letters_[table.id].insert(id);
  has_changed_ = true;
}

bool TaskLetters::has_letter(const SourceTable& table, const DatabaseChange& row) const {
  const auto letters = letters_.find(table.id);
  return letters != letters_.end() && letters->second.contains(dead_letter_id(table, (row.before.empty() ? row.after : row.before).view()));
}

void TaskLetters::resolve(const SourceTable& table, const DatabaseChange& row) {
  if (!letters_.contains(table.id)) return;
  if (!row.before.empty()) remove_copy(table, row.before.view());
  if (!row.after.empty() && !table.definition.key.empty()) remove_copy(table, row.after.view());
}

void TaskLetters::remove_copy(const SourceTable& table, std::string_view row) {
  const auto letters = letters_.find(table.id);
  if (letters == letters_.end()) return;
  const std::uint64_t first = dead_letter_id(table, row);
  if (const std::uint64_t copies = count_copies(letters->second, first); copies > 0) remove(table.id, first + copies - 1);
}

void TaskLetters::remove(SchemaVersion table, std::uint64_t id) {
  const auto letters = letters_.find(table);
  if (letters == letters_.end() || letters->second.erase(id) == 0) return;
  if (letters->second.empty()) letters_.erase(letters);
  has_changed_ = true;
  if (!own_) return;
  std::string packed;
  pack_number(packed, id);
  for (std::size_t column = 1; column < own_->definition.columns.size(); ++column) pack_null(packed);
  const DatabaseChange deletion{DatabaseAction::Delete, own_->definition.id(), packed, {}, {wall_time(context_).ms}};
  const MirroredChange change{*own_, &deletion, nullptr};
  sink_.add(&change);
}

void TaskLetters::remove_all(SchemaVersion table) {
  while (letters_.contains(table)) remove(table, *letters_.at(table).begin());
}

void TaskLetters::define_table(const TableDefinition& source) {
  const SchemaVersion version = schema_version_now();
  TableDefinition definition = letter_table(source);
  if (options_.has_unique_name) definition.name = hashed_name(definition.name, std::to_string(version));
  own_ = {version, version, version, static_cast<std::uint32_t>(definition.columns.size() + 1), definition};
  const SchemaEvent event{DatabaseAction::Define, *own_};
  const MirroredChange change{event.table, nullptr, &event};
  sink_.add(&change);
}

std::map<SchemaVersion, std::uint64_t> TaskLetters::count() const {
  std::map<SchemaVersion, std::uint64_t> counts;
  for (const auto& [table, ids] : letters_) counts[table] = ids.size();
  return counts;
}

void TaskLetters::before_snapshot() {
  stored_table_.clear();
  if (own_) stored_table_.push_back(own_->packed());
  if (!std::exchange(has_changed_, false)) return;
  stored_letters_.clear();
  for (const auto& [table, ids] : letters_) {
    for (const std::uint64_t id : ids) stored_letters_.push_back({table, id});
  }
}

}  // namespace weir::databases
