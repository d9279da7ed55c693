#include <weir/connectors/file_lineage.hpp>

#include <sys/stat.h>

namespace weir {

FileLineage& FileLineage::of_process() {
  static FileLineage lineage;
  return lineage;
}

std::string FileLineage::enter(const File& file, Clock::time_point now) {
  const std::lock_guard lock(mutex_);
  const Entry entry{find(file)};
  files_[{file.device, file.inode, file.born_ns}] = {file.name, entry};
  if (entry.first_name == file.name) names_.erase(file.name);
  else names_[file.name] = entry;
  forget_old(now);
  return entry.first_name;
}

std::string FileLineage::first_name(const File& file) const {
  const std::lock_guard lock(mutex_);
  return find(file);
}

std::string FileLineage::find(const File& file) const {
  if (const auto known = files_.find({file.device, file.inode, file.born_ns}); known != files_.end())
    return known->second.second.first_name;
  const auto taken = names_.find(file.name);
  return taken == names_.end() ? file.name : taken->second.first_name;
}

/// A missing file may have been renamed just now, so it is only marked at first, and removed after an hour.
void FileLineage::forget_old(Clock::time_point now) {
  constexpr std::size_t kFew = 1024;        // a cleanup does not pay for fewer new files
  constexpr std::chrono::hours kUnseen{1};  // by then every task has noticed that a file is gone
  if (files_.size() < kept_ + present_ + kFew) return;
  const auto mark = [&](Entry& entry, bool exists) { entry.missed = exists ? std::nullopt : std::optional(entry.missed.value_or(now)); };
  struct stat status{};
  present_ = 0;
  for (auto& [identity, file] : files_) {
    auto& [name, entry] = file;
    mark(entry, ::stat(name.c_str(), &status) == 0 && status.st_ino == std::get<1>(identity));
    if (!entry.missed) ++present_;
  }
  for (auto& [name, entry] : names_) mark(entry, ::stat(name.c_str(), &status) == 0);
  const auto is_old = [&](const Entry& entry) { return entry.missed && now - *entry.missed > kUnseen; };
  std::erase_if(files_, [&](const auto& file) { return is_old(file.second.second); });
  std::erase_if(names_, [&](const auto& name) { return is_old(name.second); });
  kept_ = files_.size();
}

}  // namespace weir
