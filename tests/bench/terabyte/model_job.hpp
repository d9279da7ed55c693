// The tasks of a job with one large table on disk. They store no data, but name the parts that ColdSnapshots would write, and list them
// with the real PartListWriter.
#pragma once

#include <cmath>

#include <weir/coordination/part_list_writer.hpp>
#include <weir/state/store_copy.hpp>
#include <weir/wire/list_messages.hpp>
#include <weir/wire/stored_parts.hpp>

namespace weir::bench {

constexpr std::uint32_t kNodes = 100;
constexpr std::uint32_t kTasks = 400;
constexpr std::uint32_t kKeyGroups = 3200;

class ModelJob {
 public:
  explicit ModelJob(double state_bytes) : task_bytes_(state_bytes / kTasks) {
    shape.job = "large";
    shape.key_groups = kKeyGroups;
    shape.vertices = {{{{0, "accounts", GraphNode::Kind::Source}}, kTasks}};
    for (std::uint32_t task = 0; task < kTasks; ++task) shape.tasks.push_back({0, task});
  }

  void restart() { tasks_ = std::vector<Task>(kTasks); }

  /// A snapshot with the changes, and as many bytes of the sweep.
  wire::TaskStored store(std::uint32_t number, const wire::TriggerWithLists& told) {
    const std::uint64_t checkpoint = told.trigger.checkpoint;
    Task& task = tasks_[number];
    StoredParts stored;
    std::vector<PartReference>& parts = stored.parts[0];
    const auto add = [&](const char* table, ChunkKind kind, double total = 100, std::uint64_t chunk_bytes = 100) {
      for (auto left = static_cast<std::uint64_t>(total); left > 0; left -= parts.back().bytes) {
        const ChunkId chunk{checkpoint, 0, number, static_cast<std::uint32_t>(parts.size())};
        parts.push_back({chunk, table, kind, kSchema, 1, std::min(left, chunk_bytes), groups_of_task(number, kTasks, kKeyGroups)});
        sizes[{checkpoint, number}].push_back(parts.back().bytes);
      }
    };
    const double share = changed(number);
    if (told.trigger.base != 0) add("rows", ChunkKind::Continues);
    if (task.swept == 0) add("rows", ChunkKind::RoundBegins);
    add("rows", ChunkKind::Entries, share * task_bytes_, 512 << 10);
    add("rows", ChunkKind::Entries, std::min(share, 1 - task.swept) * task_bytes_, 2 << 20);
    task.swept = task.swept + share < 1 ? task.swept + share : 0;
    if (task.swept == 0) add("rows", ChunkKind::RoundEnds);
    add(kStoreCopies, ChunkKind::Union);
    add("task", ChunkKind::Union);
    auto written = task.writer.write({checkpoint, told.trigger.keepers, told.extends, told.most_direct_parts}, stored);
    for (Chunk& list : written.lists) {
      list_bytes += list.bytes.size();
      lists[list.id] = std::move(list.bytes);
    }
    keepers_[{checkpoint, number}] = told.trigger.keepers;
    return {number, checkpoint, true, wire::from_stored_parts(written.stored)};
  }

  bool holds(ClusterNodeId node, const ChunkId& chunk) const {
    return std::ranges::count(keepers_.at({chunk.checkpoint, chunk.task}), node) > 0 || copies.contains({node, chunk});
  }

  using Snapshot = std::pair<std::uint64_t, std::uint32_t>;  // checkpoint and task
  JobShape shape;
  std::function<double(std::uint32_t task)> changed;  // the share of the state, in the next checkpoint
  std::map<ChunkId, std::vector<std::byte>> lists;
  std::map<Snapshot, std::vector<std::uint64_t>> sizes;  // by sequence
  std::set<std::pair<ClusterNodeId, ChunkId>> copies;
  std::uint64_t list_bytes = 0;

 private:
  static constexpr const char* kSchema = "{key: int64, value: {balance: int64, name: string}}";
  struct Task {
    PartListWriter writer{PartListWriter::kFanout};
    double swept = 0;
  };

  double task_bytes_;
  std::vector<Task> tasks_{kTasks};
  std::map<Snapshot, std::vector<ClusterNodeId>> keepers_;
};

}  // namespace weir::bench
