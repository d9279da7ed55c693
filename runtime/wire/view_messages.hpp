// The messages that read the materialized views of running jobs. A request fans out from the client's node to other nodes, their workers
// and their tasks. Each recipient replies once, and announces how many further replies to expect. Replies return along the path of the
// request, so none overtakes its announcement.
//
// Posted rows take the same route (dataflow/ingest_target.hpp), with kIngestPrefix and the source's name as the `view`. Without a `filter`, the
// source answers with `has_page` and its size limit in `next`. Otherwise `filter` is an IngestRequest, and `rows` an IngestReply.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <weir/record/record.hpp>

namespace weir::wire {

/// Sent by the leader to the workers of a job with views, before Complete: the checkpoint has no in-flight rows, so it is a consistent
/// snapshot (a cut) of all views.
struct CutComplete {
  std::uint64_t checkpoint = 0;
};
WEIR_LAZY_RECORD(CutComplete, checkpoint);

/// Without `view`, lists the tasks that maintain views. With it, requests one page from one task.
struct ViewQuestion {
  std::uint64_t request = 0;
  std::uint64_t asker = 0;  // the requesting node
  std::uint64_t node = 0;   // 0: all nodes and tasks
  std::uint64_t job = 0;    // 0: all jobs
  std::uint64_t attempt = 0;
  std::uint32_t task = 0;
  std::string view = {};
  std::uint64_t checkpoint = 0;  // these three as in a PageWanted
  std::uint64_t from = 0;
  std::string filter = {};
  bool wants_cut = false;     // requests an aligned checkpoint; no task replies
  std::uint32_t wait_ms = 0;  // only to a ViewServer: reply once there is a cut after `checkpoint`, with that cut in `next`
};
WEIR_LAZY_RECORD(ViewQuestion, request, asker, node, job, attempt, task, view, checkpoint, from, filter, wants_cut, wait_ms);

struct ViewOutline {
  std::string name;
  std::string columns;
  std::uint64_t cut = 0;  // the newest aligned checkpoint that it can serve; 0 if none
  std::uint64_t age_ms = 0;
};
WEIR_LAZY_RECORD(ViewOutline, name, columns, cut, age_ms);

/// What one task answers.
struct TaskViews {
  std::uint64_t node = 0;
  std::uint64_t job = 0;
  std::uint64_t attempt = 0;
  std::uint32_t task = 0;
  std::uint32_t parallelism = 0;  // of its views
  std::uint64_t complete = 0;     // the newest complete checkpoint that it knows of, aligned or not
  std::vector<ViewOutline> views = {};
  bool has_page = false;
  std::string rows = {};
  std::uint64_t next = 0;
};
WEIR_LAZY_RECORD(TaskViews, node, job, attempt, task, parallelism, complete, views, has_page, rows, next);

struct ViewAnswers {
  std::uint64_t request = 0;
  std::uint64_t asker = 0;
  std::uint32_t announced = 0;        // answers that are to follow
  std::vector<TaskViews> tasks = {};  // between nodes at most one
};
WEIR_LAZY_RECORD(ViewAnswers, request, asker, announced, tasks);

}  // namespace weir::wire
