#include <weir/tables/saved_function.hpp>

#include <ranges>

#include <weir/rows/cached_state.hpp>
#include <weir/rows/record_types.hpp>
#include <weir/rows/view_rows.hpp>
#include <weir/state/annotations.hpp>
#include <weir/state/overflow_entries.hpp>
#include <weir/state/overflow_rows.hpp>
#include <weir/state/stored_scalars.hpp>
#include <weir/tables/stored_values.hpp>

namespace weir::rows {
namespace {

Manifest newest_manifest(const SavepointReader& reader) {
  std::optional<Manifest> manifest = reader.newest([](const Manifest&) { return Result<void>(); }).or_throw().manifest;
  if (!manifest) throw PermanentFailure(reader.place() + " holds no complete checkpoint");
  return *std::move(manifest);
}

}  // namespace

std::string owning_table(const PartReference& part) { return is_overflow(part.table) ? owner_of_overflow(part.table) : part.table; }

OpenSavepoint::OpenSavepoint(const std::string& location) : reader(StorageLocation(location)), manifest(newest_manifest(reader)) {}

DataType SavedState::column_type() const {
  if (!scope) return value;
  return is_numbered() ? DataType::array(value) : DataType::map(stored_type_of(*scope), value);
}

SavedFunction::SavedFunction(const OpenSavepoint& savepoint, const OperatorParts& stored)
    : savepoint_(savepoint), stored_(stored), key_shape_(label("~key")), key_schema_(label(annotation_name("key"))) {
  if (const auto description = label(kPythonStateTypes)) find_python_states(*description);
  for (const PartReference& part : std::views::reverse(stored.parts)) {  // the newest schema counts
    const std::string table = owning_table(part);
    if (!key_shape_ || part.kind != ChunkKind::Entries || table.starts_with(kOnlyOnDisk) ||
        std::ranges::count(states_, table, &SavedState::table) > 0)
      continue;
    const Schema row = parse_schema(part.schema).or_throw();
    if (row.fields.size() != 2 || row.fields[1].second.name != "Kept") continue;
    const Schema& key = row.fields[0].second;
    states_.push_back({table, table, stored_type_of(row.fields[1].second.fields.at(0).second),
                       key.name == "Scoped" ? std::optional(key.fields.at(1).second) : std::nullopt, row});
  }
  std::ranges::sort(states_, {}, &SavedState::name);
}

void SavedFunction::find_python_states(std::string_view description) {
  const Fields described = unpacked_columns(description);
  python_key_ = described.at(0).type.fields;
  for (const auto& [table, state] : std::span(described).subspan(1))
    states_.push_back({state.fields.at(0).name, table, state.fields[0].type});
}

Columns SavedFunction::read(const PartReference& part) const { return unpack(savepoint_.reader.read(part.chunk).or_throw()).or_throw(); }

std::optional<std::string> SavedFunction::label(const std::string& table) const {
  const auto part = std::ranges::find_if(stored_.parts, [&](const PartReference& one) { return one.table == table && one.rows > 0; });
  if (part == stored_.parts.end()) return std::nullopt;
  const Columns block = read(*part);
  return std::string(Cursors(block, {{0, Kind::Text}}).next_text(0));
}

Schema SavedFunction::key_schema(const DataType& declared) const {
  if (key_schema_) return parse_schema(*key_schema_).or_throw();
  using enum Kind;
  std::optional<Schema> chosen;
  for (const Kind kind :
       {Int64, Int32, Int16, Int8, UInt64, Bool, Time, Duration, Float64, Float32, Text, Decimal128, Date, TimeOfDay, Timestamp}) {
    const Schema schema{kind, {}, {}, {kMaxPrecision, declared.id == TypeId::Decimal ? declared.scale : kMaxShortPrecision}};
    const DataType type = scalar_type_of(kind, schema.digits);
    if (key_shape(schema) == key_shape_ && (!chosen || type.id == declared.id || (type.is_timestamp() && declared.is_timestamp())))
      chosen = schema;
  }
  if (key_shape_ == "()") return {};
  if (!chosen)
    throw PermanentFailure("the savepoint is too old to describe the key of '" + stored_.name + "'; restore it and take a new one");
  return *chosen;
}

DataType SavedFunction::key_type(const DataType& declared) const {
  if (!is_python()) return stored_type_of(key_schema(declared));
  return python_key_.size() == 1 ? python_key_.front().type : DataType::row(python_key_);
}

Vector SavedFunction::keys(std::span<const std::string> stored, const DataType& declared) const {
  std::vector<std::string_view> unread(stored.begin(), stored.end());
  if (is_python()) {
    const Vectors columns = columns_of_packed(python_key_, unread);
    return columns.size() == 1 ? columns.front()->copy() : Vector::rows_of(columns, stored.size());
  }
  const Schema schema = key_schema(declared);
  Vector decoded(stored_type_of(schema));
  for (std::string_view& bytes : unread) append_stored_key(schema, bytes, decoded);
  return decoded;
}

/// A key moves between the ordinary table and that of large keys, so a tombstone in one must not erase an entry of the other.
SavedEntries SavedFunction::entries(const SavedState& state, KeyGroupRange groups) const {
  SavedEntries ordinary;
  SavedEntries large;
  for (const PartReference& part : stored_.parts) {
    const KeyGroupRange common{std::max(groups.first, part.groups.first), std::min(groups.end, part.groups.end)};
    if (is_keyed(part.kind) && owning_table(part) == state.table && common.first < common.end)
      apply(state, part, common, is_overflow(part.table) ? large : ordinary);
  }
  ordinary.merge(large);
  return ordinary;
}

void SavedFunction::apply(const SavedState& state, const PartReference& part, KeyGroupRange groups, SavedEntries& entries) const {
  const KeyOwnership owned{groups, savepoint_.manifest.key_groups};
  const StateChunk chunk{part.table, part.kind, part.schema, read(part)};
  const bool erases = part.kind == ChunkKind::Tombstones;
  if (erases && is_overflow(part.table)) {
    return OverflowRows::read(chunk, owned, [&](std::string_view stored, std::string_view /*value*/) {
      const StoredEntryKey found = parse_entry_key(stored);
      entries.erase({std::string(found.key), std::string(found.position)});
    });
  }
  const Schema schema = parse_schema(part.schema).or_throw();
  if (state.row && !erases && schema != *state.row)
    throw PermanentFailure("the checkpoint holds the state '" + state.name + "' in two versions of its type; read a savepoint instead");
  Cursors in(chunk.block, bind(schema, schema).or_throw());
  Cursors positions = in;
  constexpr std::size_t kScopeColumn = Codec<StateKey>::columns;
  const std::size_t value_column = kScopeColumn + (state.scope ? column_count(*state.scope) : 0);
  Vector scopes(state.scope ? stored_type_of(*state.scope) : DataType());
  Vector values(state.value);
  for (std::uint32_t row = 0; row < chunk.block.rows; ++row) {
    StateKey key;
    Codec<StateKey>::read(in, 0, key);
    std::pair place(std::move(key.bytes), state.scope ? stored_position(*state.scope, positions, kScopeColumn) : "");
    std::string packed(erases || state.row ? "" : in.next_text(value_column));
    if (!erases && state.row) {
      if (state.scope) append_stored_value(*state.scope, in, kScopeColumn, scopes);
      if (state.scope) pack_value(scopes, row, packed);
      append_stored_value(state.row->fields[1].second.fields[0].second, in, value_column, values);
      pack_value(values, row, packed);
      if (in.next<std::int64_t>(chunk.block.columns.size() - 1, Kind::Int64) <= savepoint_.manifest.completed_ms) packed.clear();
    }
    if (!owned.owns(key.group)) continue;
    if (packed.empty()) entries.erase(place);
    else entries.insert_or_assign(std::move(place), std::move(packed));
  }
}

}  // namespace weir::rows
