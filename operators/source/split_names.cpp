#include <weir/operators/split_names.hpp>

#include <charconv>
#include <map>

#include <weir/base/hash.hpp>
#include <weir/base/moved_paths.hpp>

namespace weir {
namespace {

std::string file_name(const std::string& split) { return split.substr(split.rfind('/') + 1); }

}  // namespace

std::uint64_t number_of_name(std::string_view name) {
  constexpr std::string_view kDigits = "0123456789";
  const std::size_t end = name.find_last_of(kDigits) + 1;
  const std::size_t begin = name.substr(0, end).find_last_not_of(kDigits) + 1;
  std::uint64_t number = 0;
  if (std::from_chars(name.data() + begin, name.data() + end, number).ec != std::errc()) return hash_bytes(name);
  if (end - begin == name.size()) return number;
  return number + hash_join(hash_bytes(name.substr(0, begin)), hash_bytes(name.substr(end)));
}

void refuse_moved(const std::string& source, FollowedSplits& files, const RestoredSplits& splits) {
  std::map<std::string, const SplitRecord*> by_file_name;
  for (const SplitRecord* gone : splits.gone) {
    const bool has_rows = gone->position.record > 0;  // rereading a file that gave no rows causes no duplicates
    if (gone->ended && has_rows && gone->head_bytes > 0) by_file_name.emplace(file_name(gone->split), gone);
  }
  if (by_file_name.empty()) return;
  for (const SplitRecord* found : splits.found) {
    const auto same_name = found->ended || found->position.offset > 0 ? by_file_name.end() : by_file_name.find(file_name(found->split));
    if (same_name == by_file_name.end()) continue;
    const SplitRecord& before = *same_name->second;
    const auto now = files.look_at(found->split);
    if (!now || now->bytes != static_cast<std::uint64_t>(before.position.offset)) continue;
    if (files.hash_of_head(found->split, before.head_bytes) != before.head_hash) continue;
    throw Failure("source '" + source + "' has read " + before.split + ", which is no longer found, and now finds the same content in " +
                  found->split + "; pass --moved " + move_between(before.split, found->split) +
                  ", or give the file another name if it is a new one");
  }
}

std::string advice_on_move(const std::string& gone, const std::vector<std::string>& found) {
  std::string advice = "; if it was moved, pass --moved OLD=NEW";
  for (const std::string& name : found) {
    if (name != gone && file_name(name) == file_name(gone))
      advice = "; if it is " + name + " now, pass --moved " + move_between(gone, name);
  }
  return advice;
}

}  // namespace weir
