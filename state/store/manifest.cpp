#include <weir/state/manifest.hpp>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <tuple>
#include <utility>

#include <capnp/message.h>

#include <weir/state/flat_message.hpp>

#include "manifest.capnp.h"

namespace weir {
namespace {

schema::ManifestKind to_stored(ManifestKind kind) {
  return kind == ManifestKind::Savepoint ? schema::ManifestKind::SAVEPOINT : schema::ManifestKind::CHECKPOINT;
}

std::optional<ManifestKind> from_stored(schema::ManifestKind kind) {
  if (kind == schema::ManifestKind::CHECKPOINT) return ManifestKind::Checkpoint;
  return kind == schema::ManifestKind::SAVEPOINT ? std::optional(ManifestKind::Savepoint) : std::nullopt;
}

/// A kind is stored as its first entry.
constexpr std::array<std::pair<ChunkKind, schema::ChunkKind>, 7> kStoredChunkKinds{{
    {ChunkKind::Entries, schema::ChunkKind::ENTRIES},
    {ChunkKind::Tombstones, schema::ChunkKind::TOMBSTONES},
    {ChunkKind::Split, schema::ChunkKind::SPLIT},
    {ChunkKind::Union, schema::ChunkKind::UNION},
    {ChunkKind::InFlight, schema::ChunkKind::IN_FLIGHT},
    {ChunkKind::Entries, schema::ChunkKind::INHERITED_ENTRIES},
    {ChunkKind::Tombstones, schema::ChunkKind::INHERITED_TOMBSTONES},
}};

schema::ChunkKind to_stored(ChunkKind kind) {
  const auto* found = std::ranges::find(kStoredChunkKinds, kind, &std::pair<ChunkKind, schema::ChunkKind>::first);
  WEIR_CHECK(found != kStoredChunkKinds.end(), "a chunk of this kind is never stored", static_cast<int>(kind));
  return found->second;
}

std::optional<ChunkKind> from_stored(schema::ChunkKind kind) {
  const auto* found = std::ranges::find(kStoredChunkKinds, kind, &std::pair<ChunkKind, schema::ChunkKind>::second);
  return found == kStoredChunkKinds.end() ? std::nullopt : std::optional(found->first);
}

using TableIndex = std::map<std::tuple<const std::string&, const std::string&>, capnp::uint>;  // refers to the manifest

TableIndex tables_of(const Manifest& manifest) {
  TableIndex tables;
  for (const OperatorParts& operator_parts : manifest.operators) {
    for (const PartReference& part : operator_parts.parts) tables.try_emplace(std::tie(part.table, part.schema), 0);
  }
  capnp::uint next = 0;
  for (auto& [table, index] : tables) index = next++;
  return tables;
}

void write_part(const PartReference& part, const TableIndex& tables, schema::Part::Builder stored) {
  stored.setCheckpoint(part.chunk.checkpoint);
  stored.setOperator(part.chunk.operator_index);
  stored.setTask(part.chunk.task);
  stored.setSequence(part.chunk.sequence);
  stored.setTable(tables.at(std::tie(part.table, part.schema)));
  if (!part.is_inherited) stored.setKind(to_stored(part.kind));
  else stored.setKind(part.kind == ChunkKind::Entries ? schema::ChunkKind::INHERITED_ENTRIES : schema::ChunkKind::INHERITED_TOMBSTONES);
  stored.setRows(part.rows);
  stored.setBytes(part.bytes);
  stored.setFirstGroup(part.groups.first);
  stored.setEndGroup(part.groups.end);
}

OperatorParts read_operator(schema::Operator::Reader stored, const std::vector<std::pair<std::string, std::string>>& tables) {
  OperatorParts result{
      .name = flat::text(stored.getName()), .operator_index = stored.getIndex(), .parallelism = stored.getParallelism(), .parts = {}};
  const auto parts = stored.getParts();  // once: every call counts against the traversal limit
  result.parts.reserve(parts.size());
  for (const auto part : parts) {
    const auto kind = from_stored(part.getKind());
    if (part.getTable() >= tables.size() || !kind) {
      throw Failure("a part of operator " + result.name + " has table " + std::to_string(part.getTable()) + " and kind " +
                    std::to_string(static_cast<int>(part.getKind())) + ", which do not exist");
    }
    const auto& [table, schema] = tables[part.getTable()];
    result.parts.push_back({
        .chunk = {part.getCheckpoint(), part.getOperator(), part.getTask(), part.getSequence()},
        .table = table,
        .kind = *kind,
        .schema = schema,
        .rows = part.getRows(),
        .bytes = part.getBytes(),
        .groups = {part.getFirstGroup(), part.getEndGroup()},
        .is_inherited = part.getKind() >= schema::ChunkKind::INHERITED_ENTRIES,
    });
  }
  return result;
}

Manifest read_manifest(capnp::MessageReader& message) {
  const auto root = message.getRoot<schema::Manifest>();
  const auto kind = from_stored(root.getKind());
  if (!kind) throw Failure("it is neither a checkpoint's nor a savepoint's");
  Manifest manifest{.checkpoint = root.getCheckpoint(),
                    .job = flat::text(root.getJob()),
                    .attempt = root.getAttempt(),
                    .completed_ms = root.getCompletedMs(),
                    .key_groups = root.getKeyGroups(),
                    .kind = *kind,
                    .weir_version = flat::text(root.getWeirVersion()),
                    .operators = {}};
  std::vector<std::pair<std::string, std::string>> tables;
  for (const auto table : root.getTables()) tables.emplace_back(flat::text(table.getName()), flat::text(table.getSchema()));
  for (const auto stored : root.getOperators()) manifest.operators.push_back(read_operator(stored, tables));
  return manifest;
}

}  // namespace

bool has_table(const Manifest& manifest, const std::string& table) {
  return std::ranges::any_of(manifest.operators,
                             [&](const OperatorParts& op) { return std::ranges::count(op.parts, table, &PartReference::table) > 0; });
}

void erase_table(Manifest& manifest, const std::string& table) {
  for (OperatorParts& op : manifest.operators) std::erase_if(op.parts, [&](const PartReference& part) { return part.table == table; });
}

std::vector<ChunkId> chunks_of(std::span<const Manifest> manifests) {
  std::vector<ChunkId> chunks;
  for (const Manifest& manifest : manifests) {
    for (const OperatorParts& operator_parts : manifest.operators) {
      for (const PartReference& part : operator_parts.parts) chunks.push_back(part.chunk);
    }
  }
  std::sort(chunks.begin(), chunks.end());
  chunks.erase(std::unique(chunks.begin(), chunks.end()), chunks.end());
  return chunks;
}

std::string to_text(const ChunkId& id) {
  return std::to_string(id.checkpoint) + '/' + std::to_string(id.operator_index) + '/' + std::to_string(id.task) + '/' +
         std::to_string(id.sequence);
}

std::vector<std::byte> encode(const Manifest& manifest) {
  capnp::MallocMessageBuilder message;
  auto root = message.initRoot<schema::Manifest>();
  root.setCheckpoint(manifest.checkpoint);
  root.setJob(manifest.job);
  root.setAttempt(manifest.attempt);
  root.setCompletedMs(manifest.completed_ms);
  root.setKeyGroups(manifest.key_groups);
  root.setKind(to_stored(manifest.kind));
  root.setWeirVersion(manifest.weir_version);

  const TableIndex tables = tables_of(manifest);
  auto stored_tables = root.initTables(static_cast<capnp::uint>(tables.size()));
  for (const auto& [table, index] : tables) {
    stored_tables[index].setName(std::get<0>(table));
    stored_tables[index].setSchema(std::get<1>(table));
  }
  auto operators = root.initOperators(static_cast<capnp::uint>(manifest.operators.size()));
  for (capnp::uint i = 0; i < operators.size(); ++i) {
    const OperatorParts& source = manifest.operators[i];
    operators[i].setName(source.name);
    operators[i].setIndex(source.operator_index);
    operators[i].setParallelism(source.parallelism);
    auto parts = operators[i].initParts(static_cast<capnp::uint>(source.parts.size()));
    for (capnp::uint k = 0; k < parts.size(); ++k) write_part(source.parts[k], tables, parts[k]);
  }
  return flat::flat_bytes(message);
}

std::vector<std::byte> encode(const StoreIdentity& identity) {
  capnp::MallocMessageBuilder message;
  auto root = message.initRoot<schema::Identity>();
  root.setFormat(identity.format);
  root.setKind(to_stored(identity.kind));
  root.setJob(identity.job);
  root.setWeirVersion(identity.weir_version);
  return flat::flat_bytes(message);
}

Result<Manifest> decode_manifest(std::span<const std::byte> bytes) { return flat::read_value(bytes, "a manifest", read_manifest); }

Result<StoreIdentity> decode_identity(std::span<const std::byte> bytes) {
  return flat::read_value(bytes, "the store's identity", [](capnp::MessageReader& message) {
    const auto root = message.getRoot<schema::Identity>();
    // A kind that only a newer format has is told apart by the format, so it is no error here.
    return StoreIdentity{.format = root.getFormat(),
                         .kind = from_stored(root.getKind()).value_or(ManifestKind::Checkpoint),
                         .job = flat::text(root.getJob()),
                         .weir_version = flat::text(root.getWeirVersion())};
  });
}

}  // namespace weir
