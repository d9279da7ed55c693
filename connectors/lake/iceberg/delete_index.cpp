#include <weir/lake/delete_index.hpp>

#include <algorithm>

#include <weir/lake/iceberg_metadata_library.hpp>

namespace weir::lake::iceberg {
namespace {

constexpr int kFilePathId = 2147483546;  // the column file_path of position deletes

/// False if either is unknown.
bool is_below(const Scalar& upper, const Scalar& lower) { return !is_null(upper) && upper < lower; }

/// Null unless bounds and NULL counts describe all values of the field.
const TableField* bounded_key(const TableField& schema, int id) {
  const auto field = std::ranges::find(schema.children, id, &TableField::id);
  return field == schema.children.end() || is_real(*field) ? nullptr : &*field;
}

bool may_share_keys(const TableField& schema, const ManifestEntry& deletes, const ManifestEntry& data) {
  return std::ranges::all_of(deletes.file.equality_ids, [&](int id) {
    const TableField* field = bounded_key(schema, id);
    if (!field || (deletes.column(id).nulls != 0 && data.column(id).nulls != 0)) return true;
    const Bounds deleted = deletes.bounds(*field);
    const Bounds stored = data.bounds(*field);
    return !is_below(deleted.upper, stored.lower) && !is_below(stored.upper, deleted.lower);
  });
}

}  // namespace

DeleteIndex::DeleteIndex(const Metadata& table, const Entries& deletes) : table_(table) {
  for (const ManifestEntry* entry : deletes) add(*entry);
  for (auto& [partition, group] : keys_by_partition_) {
    group.key = bounded_key(table.schema, group.by_sequence.rbegin()->second.entry->file.equality_ids.front());
    const Scalar* newer = nullptr;
    for (auto next = group.by_sequence.rbegin(); group.key && next != group.by_sequence.rend(); ++next) {
      auto& [entry, lowest] = next->second;
      if (entry->file.equality_ids.front() != group.key->id || entry->column(group.key->id).nulls != 0) break;
      lowest = entry->bounds(*group.key).lower;
      if (newer && *newer < lowest) lowest = *newer;
      newer = &lowest;
    }
  }
}

void DeleteIndex::add(const ManifestEntry& deletes) {
  if (deletes.file.content == FileContent::EqualityDeletes) {
    KeyGroup& group = keys_by_partition_[table_.spec(deletes.file.spec_id).is_unpartitioned() ? "" : deletes.partition()];
    group.by_sequence.emplace(deletes.sequence, KeyDeletes{&deletes});
    return;
  }
  const ColumnStatistics& paths = deletes.column(kFilePathId);
  const Scalar& path = is_null(deletes.referenced_file) && paths.lower == paths.upper ? paths.lower : deletes.referenced_file;
  BySequence& group = is_null(path) ? positions_by_partition_[deletes.partition()] : positions_by_path_[std::get<std::string>(path)];
  group.emplace(deletes.sequence, &deletes);
}

DeleteIndex::Entries DeleteIndex::position_deletes(const ManifestEntry& data) const {
  Entries found;
  if (const auto group = positions_by_path_.find(data.file.path); group != positions_by_path_.end()) {
    for (auto next = group->second.lower_bound(data.sequence); next != group->second.end(); ++next) found.push_back(next->second);
  }
  if (std::ranges::any_of(found, &ManifestEntry::is_vector)) {
    std::erase_if(found, [](const ManifestEntry* deletes) { return !deletes->is_vector(); });
  } else if (const auto group = positions_by_partition_.find(data.partition()); group != positions_by_partition_.end()) {
    const Scalar path = data.file.path;
    for (auto next = group->second.lower_bound(data.sequence); next != group->second.end(); ++next) {
      const ColumnStatistics& paths = next->second->column(kFilePathId);
      if (!is_below(path, paths.lower) && !is_below(paths.upper, path)) found.push_back(next->second);
    }
  }
  return found;
}

DeleteIndex::Entries DeleteIndex::take_equality_deletes(const ManifestEntry& data) {
  Entries found;
  for (const std::string& partition : {std::string(), data.partition()}) {
    const auto group = keys_by_partition_.find(partition);
    if (group == keys_by_partition_.end()) continue;
    auto& [key, deletes] = group->second;
    const Scalar highest = key ? data.bounds(*key).upper : Scalar();
    for (auto next = deletes.upper_bound(data.sequence); next != deletes.end() && !is_below(highest, next->second.lowest_from_here);) {
      const auto current = next++;
      if (may_share_keys(table_.schema, *current->second.entry, data)) found.push_back(deletes.extract(current).mapped().entry);
    }
  }
  return found;
}

}  // namespace weir::lake::iceberg
