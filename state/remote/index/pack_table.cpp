#include <weir/state/pack_table.hpp>

#include <unordered_set>
#include <utility>

namespace weir {

PackLocation PackTable::locate(const PackRange& range) {
  PackPtr pack = last_.lock();
  if (!pack || pack->name != range.pack) last_ = pack = pack_of(range);
  return {.pack = std::move(pack), .offset = range.offset, .bytes = range.bytes, .checksum = range.checksum};
}

PackPtr PackTable::pack_of(const PackRange& range) {
  if (const auto found = referenced_.find(range.pack); found != referenced_.end()) return found->second.lock();
  PackPtr pack(new StoredPack{range.pack, range.pack_bytes}, [this](StoredPack* released) {
    const std::unique_ptr<StoredPack> owned(released);
    referenced_.erase(owned->name);
    unreferenced_.insert(std::move(owned->name));
  });
  referenced_.emplace(pack->name, pack);
  unreferenced_.erase(range.pack);
  return pack;
}

std::set<PackPtr> PackTable::on_listed(const std::vector<std::string>& names) {
  unreferenced_.clear();
  for (const std::string& name : names) {
    if (!referenced_.contains(name)) unreferenced_.insert(name);
  }
  const std::unordered_set<std::string_view> listed(names.begin(), names.end());
  std::set<PackPtr> lost;
  for (const auto& [name, pack] : referenced_) {
    if (!listed.contains(name) && std::exchange(pack.lock()->is_reusable, false)) lost.insert(pack.lock());
  }
  return lost;
}

}  // namespace weir
