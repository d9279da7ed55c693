#include <weir/shell/preview_rows.hpp>

#include <algorithm>
#include <utility>

namespace weir::shell {
namespace {

constexpr std::size_t kMostPreviewBytes = 8 << 20;  // the memory that a node holds for each preview
constexpr std::size_t kMostPreviewNotices = 50;

}  // namespace

std::uint32_t PreviewRows::next_id() {
  const std::lock_guard lock(mutex_);
  return ids_++;
}

void PreviewRows::open(const api::PreviewOutput& output) {
  const std::lock_guard lock(mutex_);
  if (outputs_.try_emplace(output.id).second) news_.outputs.push_back(output);
}

bool PreviewRows::add(std::vector<api::PreviewRow> change) {
  std::size_t bytes = 0;
  for (const api::PreviewRow& row : change) {
    for (const std::optional<std::string>& value : row.values) bytes += sizeof value + (value ? value->size() : 0);
  }
  const std::lock_guard lock(mutex_);
  Output& output = outputs_.at(change.front().output);
  if (output.full) return false;
  const bool too_many = output.rows + change.size() > most_rows_;
  if (too_many || bytes_ + bytes > kMostPreviewBytes) {
    limit_ = too_many ? "the preview shows only the first " + std::to_string(most_rows_) + " rows of each output"
                      : "the preview shows only the first 8 MiB of rows";
    output.full = true;
    return false;
  }
  output.rows += change.size();
  bytes_ += bytes;
  for (api::PreviewRow& row : change) news_.rows.push_back(std::move(row));
  return true;
}

void PreviewRows::notice(const std::string& message) {
  const std::lock_guard lock(mutex_);
  if (noticed_.size() == kMostPreviewNotices || !noticed_.insert(message).second) return;
  news_.notices.push_back({message});
  if (noticed_.size() == kMostPreviewNotices) news_.notices.push_back({"further warnings are omitted"});
}

api::PreviewInfo PreviewRows::take() {
  const std::lock_guard lock(mutex_);
  return std::exchange(news_, {});
}

bool PreviewRows::is_job_full() const {
  const std::lock_guard lock(mutex_);
  return !outputs_.empty() && std::ranges::all_of(outputs_, [](const auto& entry) { return entry.second.full; });
}

void PreviewRows::begin_job() {
  const std::lock_guard lock(mutex_);
  outputs_.clear();
}

std::optional<std::string> PreviewRows::limit() const {
  const std::lock_guard lock(mutex_);
  return limit_;
}

}  // namespace weir::shell
