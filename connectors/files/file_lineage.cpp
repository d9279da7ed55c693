#include <weir/connectors/file_lineage.hpp>

#include <sys/stat.h>

namespace weir {

FileLineage& FileLineage::of_process() {
  static FileLineage lineage;
  return lineage;
}

std::string FileLineage::enter(const File& file) {
  const std::lock_guard lock(mutex_);
  const Entry entry{find(file), Clock::now()};
  files_[{file.device, file.inode, file.born_ns}] = {file.name, entry};
  if (entry.first_name == file.name) names_.erase(file.name);
  else names_[file.name] = entry;
  forget_old();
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

void FileLineage::forget_old() {
  constexpr std::size_t kFew = 1024;        // files, which are not worth the look
  constexpr std::chrono::hours kUnseen{1};  // by then every task has noticed that a file is gone
  if (files_.size() < 2 * kept_ + kFew) return;
  const Clock::time_point old = Clock::now() - kUnseen;
  struct stat status{};
  std::erase_if(files_, [&](const auto& file) {
    const auto& [name, entry] = file.second;
    return entry.seen < old && (::stat(name.c_str(), &status) != 0 || status.st_ino != std::get<1>(file.first));
  });
  std::erase_if(names_, [&](const auto& name) { return name.second.seen < old && ::stat(name.first.c_str(), &status) != 0; });
  kept_ = files_.size();
}

}  // namespace weir
