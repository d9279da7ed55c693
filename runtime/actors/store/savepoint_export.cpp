#include <weir/actors/savepoint_export.hpp>

#include <algorithm>
#include <system_error>
#include <utility>

#include <weir/actors/part_names.hpp>
#include <weir/base/version.hpp>
#include <weir/state/savepoint_storage.hpp>

namespace weir {
namespace {

constexpr std::uint64_t kExportBytes = 8 << 20;

void remove_directory(const std::filesystem::path& directory) {
  std::error_code ignored;  // what is left takes room and does no harm
  std::filesystem::remove_all(directory, ignored);
}

}  // namespace

SavepointExport::SavepointExport(Manifest manifest, std::filesystem::path directory, std::filesystem::path scratch)
    : manifest_(std::move(manifest)), directory_(std::move(directory)), scratch_directory_(std::move(scratch)) {
  lists_.emplace(manifest_);
  add_lists({}).or_throw();
}

Result<void> SavepointExport::add_lists(const std::vector<Chunk>& lists) {
  for (const Chunk& list : lists) {
    if (auto added = lists_->add(list.id, list.bytes); !added) return added;
  }
  next_lists_ = lists_->next();
  if (!next_lists_.empty()) return {};
  auto expanded = std::exchange(lists_, std::nullopt).value().finish();
  if (!expanded) return expanded.error();
  manifest_ = std::move(*expanded);
  for (const OperatorParts& op : manifest_.operators) {
    for (const PartReference& part : op.parts) parts_.emplace_back(part.chunk, part.bytes);
  }
  std::ranges::sort(parts_);
  parts_.erase(std::unique(parts_.begin(), parts_.end()), parts_.end());
  return {};
}

SavepointExport::~SavepointExport() {
  scratch_.reset();
  remove_directory(scratch_directory_);
}

std::vector<wire::PartName> SavepointExport::next() {
  if (lists_) return names_of_parts(next_lists_);
  std::vector<wire::PartName> names;
  for (std::uint64_t bytes = 0; asked_ < parts_.size() && bytes < kExportBytes; ++asked_) {
    names.push_back(name_of_part(parts_[asked_].first));
    bytes += parts_[asked_].second;
  }
  return names;
}

Result<CheckpointStore*> SavepointExport::scratch() {
  if (!scratch_) {
    remove_directory(scratch_directory_);  // of an export that was interrupted
    auto opened = CheckpointStore::open(scratch_directory_, {.job = manifest_.job, .weir_version = kVersion});
    if (!opened) return opened.error();
    scratch_ = std::move(opened).or_throw();
  }
  return scratch_.get();
}

Result<void> SavepointExport::add(const std::vector<wire::PartBytes>& parts) {
  if (lists_) return add_lists(chunks_of_parts(parts));
  auto store = scratch();
  if (!store) return store.error();
  return (*store)->write(chunks_of_parts(parts));
}

/// By a leader that wrote it and did not come to say so.
bool SavepointExport::is_written() const {
  if (!std::filesystem::exists(directory_ / "data.mdb")) return false;
  const auto there = CheckpointStore::open(directory_, {.job = manifest_.job, .weir_version = kVersion, .access = StoreAccess::ReadOnly});
  return there && (*there)->checkpoints() == std::vector<std::uint64_t>{manifest_.checkpoint};
}

Result<void> SavepointExport::finish() {
  if (is_written()) return {};
  auto store = scratch();
  if (!store) return store.error();
  if (auto committed = (*store)->commit(manifest_); !committed) return committed;
  const auto exported = store_savepoint(**store, manifest_, directory_);
  return !exported && is_written() ? Result<void>() : exported;  // by a leader that was faster
}

}  // namespace weir
