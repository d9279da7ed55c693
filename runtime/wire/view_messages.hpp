// How the materialized views of running jobs are read. The question goes from the node that was asked to nodes, from these to their
// workers, and from those to their tasks. Each of them answers once, and says how many more answers it has asked for. Answers go back the
// way that the question came, so none overtakes its announcement.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <weir/record/record.hpp>

namespace weir::wire {

/// Goes to one task, or to all tasks of all jobs that have views. Without a view it is a survey; otherwise a page is wanted.
struct ReadViews {
  std::uint64_t request = 0;
  std::uint64_t asker = 0;  // a node
  std::uint64_t node = 0;   // 0: all nodes, jobs and tasks
  std::uint64_t job = 0;
  std::uint64_t attempt = 0;
  std::uint32_t task = 0;
  std::string view = {};
  std::uint64_t checkpoint = 0;
  std::uint64_t from = 0;
  bool wants_checkpoint = false;  // the job has none that can be shown
};
WEIR_LAZY_RECORD(ReadViews, request, asker, node, job, attempt, task, view, checkpoint, from, wants_checkpoint);

struct ViewOutline {
  std::string name;
  std::string columns;
};
WEIR_LAZY_RECORD(ViewOutline, name, columns);

/// What one task answers.
struct TaskViews {
  std::uint64_t node = 0;
  std::uint64_t job = 0;
  std::uint64_t attempt = 0;
  std::uint32_t task = 0;
  std::uint32_t tasks = 0;                  // of the job
  std::uint64_t complete = 0;               // the newest complete checkpoint that it knows of
  std::vector<std::uint64_t> aligned = {};  // recent checkpoints for which it stored no rows in flight
  std::vector<ViewOutline> views = {};
  bool has_page = false;
  std::string rows = {};
  std::uint64_t next = 0;
};
WEIR_LAZY_RECORD(TaskViews, node, job, attempt, task, tasks, complete, aligned, views, has_page, rows, next);

struct ViewsRead {
  std::uint64_t request = 0;
  std::uint64_t asker = 0;
  std::uint32_t announced = 0;        // answers that are to follow
  std::vector<TaskViews> tasks = {};  // at most one
};
WEIR_LAZY_RECORD(ViewsRead, request, asker, announced, tasks);

}  // namespace weir::wire
