#include <weir/operators/unseen_logs.hpp>

#include <algorithm>
#include <set>
#include <utility>

#include <weir/base/compressed_name.hpp>
#include <weir/base/operator_warning.hpp>
#include <weir/operators/lost_logs.hpp>

namespace weir {
namespace {

/// Whether a log has lost the bytes that a copy of it has, as by copytruncate.
bool was_cut_after_copy(const RotatedSplit& copy, FollowedSplits& files) {
  const std::uint64_t bytes = std::min(SplitRecord::kHeadBytes, copy.split.bytes);
  return files.hash_of_head(copy.former_name, bytes) != files.hash_of_head(copy.split.name, bytes);
}

/// Whether the log, or its whole folder, is a copy of what was read. The rotated logs next to it are then new only because they are copies.
bool is_of_copied_logs(const RotatedSplit& rotated, const SplitRecord& log, std::int64_t looked_ns, FollowedSplits& files) {
  const auto now = files.look_at(rotated.former_name);
  if (now && now->born_ns != log.born_ns && !is_blank(log) && has_bytes_of(log, files, *now)) return true;
  const auto folder = files.look_at(rotated.former_name.substr(0, rotated.former_name.rfind('/') + 1));
  return folder && log.born_ns != 0 && folder->born_ns > std::max(log.born_ns, looked_ns);
}

/// Whether an older file in the same folder begins with the bytes of this file.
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

/// Whether a log's name leads to other bytes now, or to none.
bool has_lost_bytes(const SplitRecord& log, FollowedSplits& files) {
  const auto now = files.look_at(log.split);
  return !now || !holds_rest_of(log, files, *now);
}

/// Whether the task will continue the log in this file (lost_logs.hpp), or has read all of it.
bool is_accounted_for(const SplitRecord& log, const FoundSplit& split, FollowedSplits& files) {
  return holds_rest_of(log, files, split) && (std::cmp_equal(split.bytes, log.position.offset) || has_lost_bytes(log, files));
}

/// Whether a file may have unread rows, given that it was modified since the last scan but is not known to be new.
bool may_be_unread(const FoundSplit& split, const SplitRecord& log, FollowedSplits& files) {
  if (!log.ended || is_accounted_for(log, split, files)) return false;
  if (split.born_ns != 0) return split.born_ns == log.born_ns && in_one_place(log, split);
  const auto now = files.look_at(log.split);
  return has_lost_bytes(log, files) || !now || !in_one_place(log, *now);
}

void warn_of_unread(const RotatedSplit& rotated, const std::string& source) {
  warn(source, rotated.split.name + " may have rows of " + rotated.former_name + " that were written since the last scan; it is not read");
}

bool was_compressed(const RotatedSplit& rotated) {
  return is_compressed_name(rotated.split.name) && !is_compressed_name(rotated.former_name);
}

/// A compressed log is classified as Unsure if its timestamp is the time of compression. It may then be an old log that was already read,
/// so each known log that has disappeared accounts for one. While the job runs, the source reports the unread rows of such logs.
void warn_of_compressed(const std::vector<RotatedSplit>& recent, const SeenLogs& seen, FollowedSplits& files) {
  std::set<std::string> taken;
  for (const RotatedSplit& rotated : recent) {
    if (!was_compressed(rotated)) continue;
    const auto accounts_for_it = [&](const auto& known) {
      const auto& [name, log] = known;
      const bool may_be_original = name == rotated.former_name ? !seen.restored_ns : is_compressed_log(rotated.split.name, name);
      return may_be_original && !is_blank(*log) && has_lost_bytes(*log, files) && taken.insert(name).second;
    };
    const bool is_old = rotated.sign == RotatedSplit::Sign::Unsure && std::ranges::any_of(seen.by_name, accounts_for_it);
    if (!is_old) warn_of_unread(rotated, seen.source);
  }
}

}  // namespace

std::vector<FoundSplit> unseen_logs(std::vector<RotatedSplit> recent, const SeenLogs& seen, FollowedSplits& files) {
  using Sign = RotatedSplit::Sign;
  warn_of_compressed(recent, seen, files);
  std::erase_if(recent, was_compressed);
  std::vector<RotatedSplit> unread;
  std::set<std::string> copied;  // former names
  for (RotatedSplit& rotated : recent) {
    const FoundSplit& split = rotated.split;
    const auto named = seen.by_name.find(rotated.former_name);
    const SplitRecord* log = named == seen.by_name.end() ? nullptr : named->second;
    if (split.born_ns <= seen.looked_ns) {
      rotated.sign = Sign::Unsure;
      if (log != nullptr && may_be_unread(split, *log, files)) unread.push_back(std::move(rotated));
      continue;
    }
    const bool has_read_rows = log != nullptr && !is_blank(*log);
    if (has_read_rows && has_bytes_of(*log, files, split)) {
      // Only one file is read as the rest of a log, and none when the log itself is found by its inode.
      const bool is_first = copied.insert(rotated.former_name).second;
      const bool is_rest = is_first && (rotated.sign == Sign::Copied || !seen.has_inodes) && is_accounted_for(*log, split, files);
      if (is_rest || std::cmp_equal(split.bytes, log->position.offset)) continue;
    } else if (log != nullptr && is_of_copied_logs(rotated, *log, seen.looked_ns, files)) {
      continue;
    }
    if (rotated.sign == Sign::Copied) {
      const bool is_news = seen.restored_ns ? split.born_ns > *seen.restored_ns : log != nullptr && !has_read_rows;
      if (!is_news || !was_cut_after_copy(rotated, files)) continue;
      if (!has_read_rows) rotated.sign = Sign::Renamed;
    } else if (log != nullptr) {
      rotated.sign = Sign::Renamed;
    }
    unread.push_back(std::move(rotated));
  }
  std::vector<FoundSplit> logs;
  for (RotatedSplit& rotated : unread) {
    const bool is_sure = seen.has_inodes && rotated.sign == Sign::Renamed && !copied.contains(rotated.former_name);
    if (is_sure && !has_older_twin(rotated.split, files)) logs.push_back(std::move(rotated.split));
    else warn_of_unread(rotated, seen.source);
  }
  return logs;
}

}  // namespace weir
