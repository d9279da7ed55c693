// Pure functions that render the parts of the `weir top` screen as lines of a given width.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include <weir/cli/screen_line.hpp>
#include <weir/cli/top_data.hpp>

namespace weir::cli {

/// Returns the jobs to list, the worst first. Without a `search`, ended jobs are omitted unless they failed in the last hour.
std::vector<const api::JobInfo*> listed_jobs(const TopData& data, std::string_view search);

/// The counts of jobs and nodes, the time, and a second line if the data is stale.
ScreenLines summary_lines(const TopData& data, std::int64_t now_ms, std::size_t columns);
/// A line for each node that has a problem, the worst first. The last of `most_lines` counts those that are left out.
ScreenLines node_problem_lines(const TopData& data, std::size_t most_lines);

/// How the rows of jobs are drawn.
struct JobRowLayout {
  std::size_t columns = 80;
  std::size_t longest_name = 0;
  std::int64_t now_ms = 0;         // by the node's clock
  std::uint64_t selected = 0;      // a job's id
  std::size_t sentence_lines = 2;  // at the most
};
JobRowLayout job_row_layout(const TopData& data, const std::vector<const api::JobInfo*>& jobs, std::size_t columns);
ScreenLine job_titles(const JobRowLayout& layout);
/// The job's row, followed by its diagnosis if it has a problem or is selected.
ScreenLines job_lines(const api::JobInfo& job, const JobRowLayout& layout);

/// The diagnosis with its evidence and advice.
ScreenLines diagnosis_lines(const api::JobInfo& job, std::size_t columns);
/// Titles, then a line for each vertex.
ScreenLines vertex_lines(const api::JobInfo& job, const api::FlowInfo& flow, std::size_t columns);
/// Titles, then a line for each task.
ScreenLines task_lines(const api::JobInfo& job, const api::TaskList& tasks, std::size_t columns);

}  // namespace weir::cli
