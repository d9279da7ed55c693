#include <weir/state/compactor.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/state/run_writer.hpp>

namespace weir::lsm {
namespace {

constexpr std::uint64_t kFilesOfCompaction = 16;  // keeps the files small, so that partly compacted ones waste little space

/// Returns the idle time that counts as long. A full compaction takes a few percent of it.
std::chrono::seconds long_idle_time(std::uint64_t bytes) {
  constexpr std::uint64_t kBytesPerSecond = 4 << 20;
  return std::chrono::seconds(10 + bytes / kBytesPerSecond);
}

std::size_t index_of(const Runs& runs, std::uint64_t id) {
  return static_cast<std::size_t>(std::ranges::find(runs, id, &SortedRun::id) - runs.begin());
}

}  // namespace

bool Compactor::plan(std::chrono::steady_clock::time_point now) {
  const auto version = versions_.newest();
  const auto counts = mapped(version->runs, [](const SortedRun& run) { return run.counts(); });
  if (!idle_since_) idle_since_ = now;
  const Rest rest = now - *idle_since_ >= long_idle_time(versions_.bytes()) ? Rest::Long : Rest::Short;
  if (in_progress_.empty() && wants_full_compaction(counts, rest)) {
    idle_since_ = now;
    begin({0, counts.size()}, counts);
    return true;
  }
  const std::size_t taken = in_progress_.empty() ? 0 : index_of(version->runs, in_progress_.back().output) + 1 + in_progress_.back().inputs;
  if (const auto tier = full_tier(std::span(counts).subspan(taken))) begin({taken + tier->first, tier->count}, counts);
  return !in_progress_.empty();
}

void Compactor::begin(RunRange inputs, std::span<const ChangeCounts> counts) {
  ChangeCounts all;
  for (const ChangeCounts& run : counts.subspan(inputs.first, inputs.count)) all += run;
  const SortedRun output;
  versions_.change(
      [&](TreeVersion& version) { version.runs.insert(version.runs.begin() + static_cast<std::ptrdiff_t>(inputs.first), output); });
  in_progress_.push_back({output.id, inputs.count, std::clamp(all.bytes / kFilesOfCompaction, least_file_bytes_, kLargestFileBytes)});
}

void Compactor::step() {
  const auto compaction = in_progress_.begin() + static_cast<std::ptrdiff_t>(turn_++ % in_progress_.size());
  const auto before = versions_.newest();
  const std::size_t index = index_of(before->runs, compaction->output);
  std::vector<std::unique_ptr<ChangeCursor>> cursors;
  add_cursors(std::span(before->runs).subspan(index + 1, compaction->inputs), {}, cursors);
  MergedCursor changes(std::move(cursors));
  RunWriter writer(folder_, std::span(before->runs).first(index), [&] { return changes.next(); });
  const auto file = writer.write_file(compaction->file_bytes);

  versions_.change([&](TreeVersion& version) {
    const auto output = version.runs.begin() + static_cast<std::ptrdiff_t>(index);
    const auto end = output + 1 + static_cast<std::ptrdiff_t>(compaction->inputs);
    if (file) output->files.push_back(file);
    if (writer.is_done()) version.runs.erase(output->files.empty() ? output : output + 1, end);
    else std::for_each(output + 1, end, [&](SortedRun& input) { input.drop_below(file->last_key() + '\0'); });
  });
  if (writer.is_done()) in_progress_.erase(compaction);
}

}  // namespace weir::lsm
