#include <weir/lake/contention_monitor.hpp>

#include <algorithm>

#include <weir/base/parse_whole.hpp>
#include <weir/lake/iceberg_metadata_library.hpp>

namespace weir::lake::iceberg {
namespace {

constexpr std::string_view kJavaListPrefix = "snap-";
constexpr std::chrono::seconds kLongestYield{30};  // bounds the delay of rows if the other engine has crashed
// By default, Spark's last attempt begins at least 1.4 s after its second. Listings take under 1 % of the time however large the folder is.
constexpr std::chrono::milliseconds kListingInterval{250};
constexpr int kPausePerListingTime = 100;

/// A commit of the job costs another engine at most one retry, so listings can be rarer if the table allows many retries.
std::int64_t attempts_per_listing(const Metadata& table) {
  constexpr std::int64_t kRetriesPerAttempt = 10;
  constexpr std::int64_t kMaxAttempts = 10;
  return std::clamp<std::int64_t>(number_property(table.properties, "commit.retry.num-retries", 0) / kRetriesPerAttempt, 1, kMaxAttempts);
}

bool is_uncommitted_retry(const Metadata& table, std::string_view name) {
  name.remove_prefix(kJavaListPrefix.size());
  const auto snapshot = parse_whole<VersionId>(name.substr(0, name.find('-')));
  name.remove_prefix(name.find('-') + 1);
  return snapshot && parse_whole<int>(name.substr(0, name.find('-'))) > 1 && !table.snapshot(*snapshot);
}

}  // namespace

bool ContentionMonitor::should_yield(TableFolder& folder, const Metadata& table) try {
  if (awaited_.empty() && ++attempts_ >= attempts_per_listing(table) && Clock::now() >= next_listing_) find_retry(folder, table);
  if (awaited_.empty()) return false;
  if (Clock::now() < yield_until_ && is_uncommitted_retry(table, awaited_) && folder.has(table.metadata_url(awaited_))) return true;
  awaited_.clear();
  return false;
} catch (const Failure&) {
  return false;  // a writer needs no permission to list
}

void ContentionMonitor::find_retry(TableFolder& folder, const Metadata& table) {
  const Clock::time_point start = Clock::now();
  attempts_ = 0;
  next_listing_ = start + kListingInterval * attempts_per_listing(table);
  yield_until_ = start + kLongestYield;
  std::string directory = table.metadata_url("");
  directory.pop_back();
  std::set<std::string> retries;
  for (std::string& name : folder.list(directory, std::string(kJavaListPrefix))) {
    if (!is_uncommitted_retry(table, name)) continue;
    if (listed_ && !listed_->contains(name)) awaited_ = name;
    retries.insert(std::move(name));
  }
  listed_ = std::move(retries);
  next_listing_ += kPausePerListingTime * (Clock::now() - start);
}

}  // namespace weir::lake::iceberg
