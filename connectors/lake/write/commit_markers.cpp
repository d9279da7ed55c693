#include <weir/lake/commit_markers.hpp>

#include <algorithm>

namespace weir::lake {
namespace {

constexpr std::size_t kFewestMarkers = 20;                      // of each kind, at any age
constexpr std::size_t kMostMarkers = 1000;                      // about 70 kB of metadata
constexpr Duration kJobRetention = std::chrono::days(30);       // longer than a job is usually down
constexpr Duration kBatchRetention = std::chrono::minutes(10);  // longer than a request with an unknown outcome is usually retried

std::int64_t expired_number(const Markers& markers, const std::string& kind) {
  const auto found = markers.find(kind + "expired");
  return found == markers.end() ? 0 : found->second;
}

void expire_kind(const Markers& markers, const std::string& kind, std::int64_t oldest_ms, TableCommit& commit) {
  const std::string expired = kind + "expired";
  std::vector<std::pair<std::int64_t, std::string>> others;
  for (const auto& [name, number] : markers) {
    if (name.starts_with(kind) && name != expired && !commit.set_markers.contains(name)) others.emplace_back(number, name);
  }
  std::ranges::sort(others);
  for (std::size_t left = others.size(); const auto& [number, name] : others) {
    if (left-- <= (number < oldest_ms ? kFewestMarkers : kMostMarkers)) break;
    commit.removed_markers.push_back(name);
    commit.set_markers[expired] = std::max(number, expired_number(markers, kind));
  }
}

}  // namespace

CommitStatus commit_status(const Markers& markers, const std::string& committer, std::int64_t number) {
  if (const auto own = markers.find(committer); own != markers.end())
    return number <= own->second ? CommitStatus::Committed : CommitStatus::Missing;
  const std::string kind = committer.starts_with(kJobMarkers) ? kJobMarkers : kBatchMarkers;
  return number > expired_number(markers, kind) ? CommitStatus::Missing : CommitStatus::Unknown;
}

void expire_markers(const Markers& markers, std::int64_t now_ms, TableCommit& commit) {
  expire_kind(markers, kJobMarkers, now_ms - kJobRetention.count(), commit);
  expire_kind(markers, kEpochMarkers, now_ms - kJobRetention.count(), commit);
  expire_kind(markers, kBatchMarkers, now_ms - kBatchRetention.count(), commit);
}

}  // namespace weir::lake
