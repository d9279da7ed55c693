#include <weir/state/operator_state.hpp>

#include <algorithm>

#include <weir/base/operator_warning.hpp>
#include <weir/record/enum_schema.hpp>
#include <weir/state/annotations.hpp>
#include <weir/state/large_tables.hpp>
#include <weir/state/overflow_rows.hpp>
#include <weir/state/stored_time_to_live.hpp>

namespace weir {
namespace {

void finish_restore_of(Table* table) {
  if (table != nullptr) table->finish_restore();
}

bool is_only_on_disk(const std::string& table) { return (is_overflow(table) ? owner_of_overflow(table) : table).starts_with(kOnlyOnDisk); }

/// Null for a table that has not declared one.
StoredTimeToLive* time_to_live_among(const std::map<std::string, std::unique_ptr<Table>>& tables, const std::string& table) {
  const auto found = tables.find(StoredTimeToLive::name_for(table));
  return found == tables.end() ? nullptr : dynamic_cast<StoredTimeToLive*>(found->second.get());
}

}  // namespace

OperatorState::OperatorState(StateScope scope, std::vector<StateChunk> restored)
    : scope_(std::move(scope)), restored_(std::move(restored)), has_restored_(!restored_.empty()) {
  if (scope_.disk != nullptr) large_ = std::make_unique<LargeTables>(scope_);
  std::erase_if(restored_, [this](const StateChunk& chunk) { return is_passed_over(chunk); });
}

OperatorState::~OperatorState() = default;
OperatorState::OperatorState(OperatorState&&) noexcept = default;

bool OperatorState::is_passed_over(const StateChunk& chunk) {
  if (large_ && chunk.table == kStoreCopies) large_->note_copies(chunk);
  const bool needs_disk = is_only_on_disk(chunk.table) && !is_annotation(chunk.table);
  return is_chain_mark(chunk.kind) || chunk.table == kStoreCopies || (!large_ && needs_disk);
}

void OperatorState::insert_large(const std::string& name, std::unique_ptr<Table> table) {
  if (!large_ || tables_.contains(name)) return insert(name, std::move(table));
  std::unique_ptr<HotTable> hot(static_cast<HotTable*>(table.release()));
  if (const StoredTimeToLive* life = time_to_live_among(tables_, name)) {
    hot->paging.form += life->form();
    if (life->has_changed()) hot->note_rewritten();
  }
  auto paged = large_->add(name, std::move(hot));
  PagedTable& added = *paged;
  insert(name, std::move(paged));
  added.allow_spilling();
}

void OperatorState::insert(const std::string& name, std::unique_ptr<Table> table) {
  if (name.empty()) throw Failure("operator '" + scope_.operator_name + "' declares state without a name; name it");
  if (tables_.contains(name)) {
    const std::string prefix = StoredTimeToLive::name_for("");  // a table's time to live is declared before the table
    const std::string taken = name.starts_with(prefix) ? name.substr(prefix.size()) : name;
    throw Failure("operator '" + scope_.operator_name + "' declares state '" + taken + "' twice; rename one");
  }
  if (large_) large_->watch(name, *table);
  tables_.emplace(name, std::move(table));
  for (StateChunk& chunk : std::exchange(restored_, {})) restore(std::move(chunk));
  finish_restore_of(std::exchange(restoring_, nullptr));
}

std::optional<std::string> OperatorState::label(const std::string& name, const std::string& text) {
  const std::vector<std::string> stored = std::exchange(list<std::string>(name, ChunkKind::Union), {text});
  labels_.insert(name);
  if (!is_annotation(name)) declared_.labels[name] = text;
  const auto other = std::ranges::find_if(stored, [&](const std::string& before) { return before != text; });
  return other == stored.end() ? std::nullopt : std::optional(*other);
}

void OperatorState::setting(const std::string& name, std::string value, std::string effect) {
  declared_.settings[name] = {std::move(value), std::move(effect)};
}

void OperatorState::setting(const std::string& name, StateSetting setting) { declared_.settings[name] = std::move(setting); }

StateOutline OperatorState::outline() const {
  StateOutline outline = declared_;
  for (const auto& [name, table] : tables_) {
    if (!labels_.contains(name) && !name.starts_with(kOnlyOnDisk) && !is_overflow(name)) outline.tables[name] = table->row_schema();
  }
  return outline;
}

void OperatorState::begin_round() {
  if (large_) large_->end_first_round();
  std::erase_if(restored_, [](const StateChunk& chunk) { return !is_keyed(chunk.kind); });
  for (auto& [name, table] : tables_) {
    if (!labels_.contains(name)) table->forget_items();
  }
}

void OperatorState::restore(StateChunk chunk) {
  has_restored_ = true;
  if (is_passed_over(chunk)) return;
  const bool is_beside = !is_keyed(chunk.kind) && tables_.contains(name_beside(chunk.table));
  const auto found = tables_.find(is_beside ? name_beside(chunk.table) : chunk.table);
  if (found == tables_.end()) return restored_.push_back(std::move(chunk));
  if (labels_.contains(chunk.table)) return;
  StoredTimeToLive* const life = time_to_live_among(tables_, chunk.table);
  if (life != nullptr && life->convert(chunk, [this](StateChunk converted) { restore(std::move(converted)); })) return;
  if (restoring_ != found->second.get()) finish_restore_of(restoring_);  // tables share rows: one at a time may have some half made
  restoring_ = found->second.get();
  try {
    restoring_->restore(chunk);
  } catch (const Failure& failure) {
    throw Failure(failure.with_context("operator '" + scope_.operator_name + "': "));
  }
  warn_of_dropped_fields(chunk);
}

void OperatorState::warn_of_dropped_fields(const StateChunk& chunk) {
  const std::string table = is_overflow(chunk.table) ? owner_of_overflow(chunk.table) : chunk.table;
  if (chunk.block.rows == 0 || chunk.kind == ChunkKind::Tombstones || warned_.contains(table)) return;
  if (chunk.kind == ChunkKind::Union && scope_.task != 0) return;  // every task has these rows
  const std::string schema = restoring_->row_schema();
  const std::string prefix = "state '" + table + "' has a field ";
  for (const std::string& field : changed_fields(chunk.schema, schema).dropped) {
    warned_.insert(table);
    warn(scope_.operator_name, prefix + field + " that the code no longer has; its values are dropped");
  }
  if (chunk.schema == schema) return;
  const auto stored = parse_schema(chunk.schema);
  const auto mine = parse_schema(schema);
  if (!stored || !mine) return;
  for (const std::string& renamed : renamed_symbols(*mine, *stored)) {
    warned_.insert(table);
    warn(scope_.operator_name, ("in state '" + table + "', ").append(renamed));
  }
}

void OperatorState::end_round() {
  finish_restore_of(std::exchange(restoring_, nullptr));
  if (large_) large_->end_round();
}

std::vector<std::string> OperatorState::unclaimed() const {
  std::vector<std::string> names;
  for (const StateChunk& chunk : restored_) {
    if (is_only_on_disk(chunk.table)) continue;
    const bool goes_with_owner = is_overflow(chunk.table) && !tables_.contains(owner_of_overflow(chunk.table));
    names.push_back(goes_with_owner ? owner_of_overflow(chunk.table) : chunk.table);
  }
  std::sort(names.begin(), names.end());
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

void OperatorState::freeze(SnapshotMode mode, const SnapshotTerms& terms) {
  if (large_) large_->set_terms(terms);
  for (auto& [name, table] : tables_) table->freeze(mode);
}

bool OperatorState::write_some(std::size_t budget, const ChunkSink& sink) {
  for (auto& [name, table] : tables_) {
    if (!table->write_some(budget, sink)) return false;
  }
  return true;
}

void OperatorState::discard() {
  for (auto& [name, table] : tables_) table->discard();
}

std::size_t OperatorState::memory_bytes() const {
  std::size_t bytes = 0;
  for (const auto& [name, table] : tables_) bytes += table->memory_bytes();
  return bytes;
}

}  // namespace weir
