#include <weir/actors/part_store.hpp>

#include <algorithm>
#include <system_error>

#include <weir/actors/part_names.hpp>
#include <weir/base/version.hpp>
#include <weir/state/part_list.hpp>
#include <weir/state/state_backend.hpp>

namespace weir {
namespace {

bool has_all_members(const CheckpointStore& store, const PartReference& list) {
  Manifest members;
  members.operators.emplace_back().parts = {list};
  const auto expanded = expand_part_lists(std::move(members), [&](const ChunkId& chunk) { return store.read(chunk); });
  const auto held = expanded ? store.share_of(*expanded) : expanded;
  return held && held->operators.front().parts.size() == list.rows;
}

}  // namespace

Result<CheckpointStore*> JobPartStore::store() {
  if (!store_) {
    StoreOptions options{.job = name(), .weir_version = kVersion};
    if (limit_bytes_ > 0) options.limit_bytes = limit_bytes_;
    auto opened = CheckpointStore::open(directory_, options);
    if (!opened) return opened.error();
    store_ = std::move(opened).or_throw();
  }
  return store_.get();
}

Result<void> JobPartStore::write(const std::vector<wire::PartBytes>& parts) {
  auto opened = store();
  if (!opened) return opened.error();
  const auto complete = (*opened)->checkpoints();
  for (const wire::PartBytes& part : parts) {
    if (!complete.empty() && part.checkpoint <= complete.front())
      return Error{"checkpoint " + std::to_string(part.checkpoint) + " has already ended"};
  }
  return (*opened)->write(chunks_of_parts(parts), Durability::Now);
}

Result<void> JobPartStore::write_copies(const std::vector<wire::PartBytes>& parts) {
  auto opened = store();
  return opened ? (*opened)->write_copies(chunks_of_parts(parts)) : opened.error();
}

Result<std::string> JobPartStore::held(const Manifest& manifest) {
  // Every node is asked about every idle job, and must not create a store for each.
  if (std::error_code error; !store_ && !std::filesystem::exists(directory_, error))
    return std::string(chunks_of({&manifest, 1}).size(), '0');
  auto opened = store();
  if (!opened) return opened.error();
  Result<Manifest> share = (*opened)->share_of(manifest);
  if (!share) return share.error();
  for (OperatorParts& op : share->operators)
    std::erase_if(op.parts, [&](const PartReference& part) { return is_part_list(part.chunk) && !has_all_members(**opened, part); });
  const std::vector<ChunkId> here = chunks_of({&*share, 1});
  std::string marks;
  for (const ChunkId& chunk : chunks_of({&manifest, 1})) marks += std::ranges::binary_search(here, chunk) ? '1' : '0';
  return marks;
}

Result<std::string> JobPartStore::pin(const std::vector<wire::PartName>& names) {
  auto opened = store();
  if (!opened) return opened.error();
  std::string marks;
  std::vector<ChunkId> here;
  for (const wire::PartName& name : names) {
    marks += (*opened)->checksum_of(id_of_part(name)) ? '1' : '0';
    if (marks.back() == '1') here.push_back(id_of_part(name));
  }
  (*opened)->pin(std::move(here));
  return marks;
}

JobPartStore::Found JobPartStore::read(const std::vector<wire::PartName>& names) {
  auto opened = store();
  if (!opened) return {{}, names};
  Found found;
  for (const wire::PartName& name : names) {
    std::string bytes;
    if (!(*opened)->append_to(bytes, {name.checkpoint, name.node, name.index, name.sequence})) found.missing.push_back(name);
    else found.parts.push_back({name.checkpoint, name.node, name.index, name.sequence, std::move(bytes)});
  }
  return found;
}

JobPartStore::Leases JobPartStore::lease(const std::vector<wire::PartName>& names) {
  auto opened = store();
  if (!opened) return {};
  Leases leases;
  for (const wire::PartName& name : names) {
    if (const auto granted = (*opened)->lease(id_of_part(name))) leases[id_of_part(name)] = *granted;
  }
  return leases;
}

Result<void> JobPartStore::keep(const Manifest& manifest, std::uint32_t retained) {
  auto opened = store();
  if (!opened) return opened.error();
  const auto complete = (*opened)->checkpoints();
  if (!complete.empty() && complete.front() >= manifest.checkpoint) return {};
  auto share = (*opened)->share_of(manifest);
  if (!share) return share.error();
  share->job = name();
  if (auto done = (*opened)->commit(*share); !done) return done;
  return (*opened)->retain(std::max(1U, retained));
}

Result<void> JobPartStore::drop(CheckpointId checkpoint) {
  auto opened = store();
  return opened ? (*opened)->drop(checkpoint) : opened.error();
}

Result<void> JobPartStore::rewind(const Manifest& manifest, std::uint32_t retained) {
  (void)keep(manifest, retained);  // it may have become complete while this node was away
  auto opened = store();
  if (!opened) return opened.error();
  const auto complete = (*opened)->checkpoints();
  if (std::find(complete.begin(), complete.end(), manifest.checkpoint) == complete.end()) return {};
  return (*opened)->rewind_to(manifest.checkpoint);
}

Result<void> JobPartStore::clear() {
  auto opened = store();
  return opened ? (*opened)->clear() : opened.error();
}

void JobPartStore::close() {
  if (store_ && !store_->has_leases()) store_.reset();
  std::error_code ignored;  // what is left goes with the directory
  std::filesystem::remove_all(directory_ / kScratchDirectory, ignored);
}

void JobPartStore::remove() {
  store_.reset();
  std::error_code ignored;  // what is left takes room and does no harm
  std::filesystem::remove_all(directory_ / kScratchDirectory, ignored);
  for (const char* file : {"data.mdb", "data.mdb.new", "lock"}) std::filesystem::remove(directory_ / file, ignored);
  std::filesystem::remove(directory_, ignored);  // fails if it holds files of the user, such as a savepoint
}

}  // namespace weir
