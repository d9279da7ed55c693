#include <weir/operators/unseen_logs.hpp>

#include <algorithm>
#include <set>
#include <utility>

#include <weir/base/operator_warning.hpp>

namespace weir {
namespace {

/// Whether a log has lost the bytes that a copy of it has, as by copytruncate.
bool was_cut_after_copy(const RotatedSplit& copy, FollowedSplits& files) {
  const std::uint64_t bytes = std::min(SplitRecord::kHeadBytes, copy.split.bytes);
  return files.hash_of_head(copy.former_name, bytes) != files.hash_of_head(copy.split.name, bytes);
}

/// Whether the log itself, or its whole folder, is a copy of what was read. Then rotated logs beside it are young only as copies.
bool is_of_copied_logs(const RotatedSplit& rotated, const SplitRecord& log, std::int64_t looked_ns, FollowedSplits& files) {
  const auto now = files.look_at(rotated.former_name);
  if (now && now->born_ns != log.born_ns && !is_blank(log) && has_bytes_of(log, files, *now)) return true;
  const auto folder = files.look_at(rotated.former_name.substr(0, rotated.former_name.rfind('/') + 1));
  return folder && log.born_ns != 0 && folder->born_ns > std::max(log.born_ns, looked_ns);
}

/// Whether an older file beside it begins with its bytes.
bool has_older_twin(const FoundSplit& split, FollowedSplits& files) {
  const std::uint64_t head_bytes = std::min(SplitRecord::kHeadBytes, split.bytes);
  const auto hashes = [&](const std::string& name) {
    return std::pair(files.hash_of_head(name, head_bytes), files.hash_before(name, split.bytes));
  };
  const auto own = hashes(split.name);
  return std::ranges::any_of(files.beside({split.name}), [&](const FoundSplit& other) {
    return other.born_ns < split.born_ns && other.bytes >= split.bytes && hashes(other.name) == own;
  });
}

}  // namespace

std::vector<FoundSplit> unseen_logs(std::vector<RotatedSplit> young, const SeenLogs& seen, FollowedSplits& files) {
  using Sign = RotatedSplit::Sign;
  std::vector<RotatedSplit> unread;
  std::set<std::string> copied;  // former names
  for (RotatedSplit& rotated : young) {
    const FoundSplit& split = rotated.split;
    const auto named = seen.by_name.find(rotated.former_name);
    const SplitRecord* log = named == seen.by_name.end() ? nullptr : named->second;
    const bool has_read_rows = log != nullptr && !is_blank(*log);
    if (has_read_rows && has_bytes_of(*log, files, split)) {
      copied.insert(rotated.former_name);
      if (std::cmp_equal(split.bytes, log->position.offset)) continue;  // all of it was read
    } else if (log != nullptr && is_of_copied_logs(rotated, *log, seen.looked_ns, files)) {
      continue;
    }
    if (rotated.sign == Sign::Copied) {
      // While the job runs, it reads such a log up to the moment at which it is cut.
      if (!seen.restored_ns || split.born_ns <= *seen.restored_ns || !was_cut_after_copy(rotated, files)) continue;
      if (!has_read_rows) rotated.sign = Sign::Renamed;
    } else if (log != nullptr) {
      rotated.sign = Sign::Renamed;
    }
    unread.push_back(std::move(rotated));
  }
  std::vector<FoundSplit> logs;
  for (RotatedSplit& rotated : unread) {
    if (rotated.sign == Sign::Renamed && !copied.contains(rotated.former_name) && !has_older_twin(rotated.split, files)) {
      logs.push_back(std::move(rotated.split));
      continue;
    }
    warn(seen.source,
         rotated.split.name + " may have rows of " + rotated.former_name + " that were written since the last look; it is not read");
  }
  return logs;
}

}  // namespace weir
