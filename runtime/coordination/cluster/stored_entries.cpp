#include <weir/coordination/stored_entries.hpp>

#include <algorithm>

#include <weir/base/sql_states.hpp>
#include <weir/base/text.hpp>

namespace weir {
namespace {

std::size_t entry_bytes(const StoredEntries& entries) {
  std::size_t bytes = 0;
  for (const auto& [kind, named] : entries.kinds) {
    for (const auto& [name, entry] : named) bytes += kind.size() + name.size() + entry.value.size();
  }
  return bytes;
}

}  // namespace

const StoredEntries::ByName& StoredEntries::of_kind(const std::string& kind) const {
  static const ByName none;
  const auto found = kinds.find(kind);
  return found == kinds.end() ? none : found->second;
}

const StoredEntry* StoredEntries::find(const std::string& kind, const std::string& name) const {
  const ByName& named = of_kind(kind);
  const auto found = named.find(name);
  return found == named.end() ? nullptr : &found->second;
}

std::uint64_t StoredEntries::version_of(const std::string& kind, const std::string& name) const {
  const StoredEntry* entry = find(kind, name);
  return entry == nullptr ? 0 : entry->version;
}

bool StoredEntries::meets_expectations(const std::vector<EntryChange>& changes) const {
  return std::ranges::all_of(
      changes, [&](const EntryChange& change) { return !change.expected || *change.expected == version_of(change.kind, change.name); });
}

Result<void> StoredEntries::apply(const std::vector<EntryChange>& changes) {
  if (!meets_expectations(changes)) return Error{"the entry was changed concurrently; try again", sqlstate::kSerializationFailure};
  StoredEntries next{revision + 1, kinds};
  for (const EntryChange& change : changes) {
    ByName& named = next.kinds[change.kind];
    if (change.value) named[change.name] = {*change.value, next.revision};
    else named.erase(change.name);
    if (named.empty()) next.kinds.erase(change.kind);
  }
  if (entry_bytes(next) > kMostEntryBytes)
    return Error{"the cluster's catalog, secrets and tokens would exceed " + bytes_text(kMostEntryBytes) + "; drop unused objects"};
  *this = std::move(next);
  return {};
}

}  // namespace weir
