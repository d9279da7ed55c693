// What a reader of materialized views needs from its node. All functions are thread-safe, and block for at most a few seconds. A standalone
// job has only `ask`.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/wire/part_messages.hpp>
#include <weir/wire/view_reader_messages.hpp>

namespace weir {

/// Returns the responses that arrived in time.
using AskTasks = std::function<std::vector<wire::TaskViews>(const wire::ViewQuestion&)>;

/// The keys are the addresses of workers.
using WorkerQuestions = std::map<std::string, wire::ViewQuestions>;

struct LeaderAnswer {
  std::uint32_t status = 0;  // HTTP's; 0 if no answer arrived in time
  std::string body = {};
};

struct ViewAccess {
  AskTasks ask;
  /// Asks all workers at once. Returns nullopt if one cannot be connected to.
  std::function<std::optional<std::vector<wire::TaskViews>>(const WorkerQuestions&)> ask_workers = {};
  std::function<LeaderAnswer(const std::string& path)> ask_leader = {};
  /// Reads parts of a checkpoint from the nodes that have them.
  std::function<Result<wire::PartsRead>(std::uint64_t job, const wire::ReadParts&)> read_parts = {};
};

}  // namespace weir
