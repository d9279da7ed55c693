// The source and the sink of a database mirror register with their tasks, which pass them the questions and commands of the HTTP API
// between two batches, on the task's thread. These take the route of posted rows (wire/view_messages.hpp).
#pragma once

#include <memory>
#include <string_view>

#include <weir/base/result.hpp>
#include <weir/dataflow/mirror_records.hpp>
#include <weir/dataflow/task_services.hpp>

namespace weir {

/// The name of a view question that is addressed to the mirrors of a job. No view has such a name. Its `filter` is empty, or a command.
inline constexpr std::string_view kMirrorQuestion = "\x01mirrors";

/// What the source or the sink knows about a mirror. A sink lists only the tables that are not simply following.
struct MirrorReport {
  bool is_source = false;
  api::MirrorInfo mirror = {};  // with the name of the operator
  std::string refusal = {};     // of a command
};
WEIR_LAZY_RECORD(MirrorReport, is_source, mirror, refusal);

struct MirrorReports {
  std::vector<MirrorReport> reports = {};
};
WEIR_LAZY_RECORD(MirrorReports, reports);

class MirrorEndpoint;

/// The JobServices of a task that can be reached.
class MirrorHost {
 public:
  virtual ~MirrorHost() = default;
  virtual void serve_mirror(std::weak_ptr<MirrorEndpoint> endpoint) = 0;
};

class MirrorEndpoint {
 public:
  MirrorEndpoint() = default;
  virtual ~MirrorEndpoint() = default;
  MirrorEndpoint(const MirrorEndpoint&) = delete;
  MirrorEndpoint& operator=(const MirrorEndpoint&) = delete;

  /// `command` is null for a mere question. A sink gets its commands through the stream, and ignores this one.
  virtual MirrorReport answer(const api::MirrorCommand* command) = 0;

 protected:
  /// Registers with the task, until this object is destroyed.
  void serve_mirror(OperatorContext& context) {
    if (auto* host = dynamic_cast<MirrorHost*>(&context.task_services().job())) host->serve_mirror(self_);
  }

 private:
  const std::shared_ptr<MirrorEndpoint> self_{this, [](MirrorEndpoint*) {}};  // an upgrade may end an operator before its task
};

}  // namespace weir
