#include <weir/objects/object_store.hpp>

#include <algorithm>

namespace weir {

std::vector<ListedObject> ObjectStore::list_versions(const std::string& prefix) {
  std::vector<ListedObject> objects;
  for (std::string& name : list(prefix)) objects.push_back({std::move(name)});
  return objects;
}

std::optional<ObjectVersion> ObjectStore::version(const std::string& name) {
  const auto bytes = size(name);
  return bytes ? std::optional(ObjectVersion{*bytes}) : std::nullopt;
}

std::optional<ObjectRange> ObjectStore::read_version(const std::string& name, std::uint64_t offset, std::uint64_t bytes,
                                                     const std::string& tag) {
  const auto before = version(name);
  if (!before) return std::nullopt;
  if (offset >= before->bytes || (!tag.empty() && before->tag != tag)) return ObjectRange{*before};
  ObjectRange range{*before, read(name, offset, std::min(bytes, before->bytes - offset))};
  if (const auto after = version(name); after && after->tag != before->tag) throw Failure(name + " was replaced during the request");
  return range;
}

}  // namespace weir
