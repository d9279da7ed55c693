#include <weir/cli/top_parts.hpp>

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include <weir/cli/answer.hpp>
#include <weir/cli/figure_text.hpp>
#include <weir/cli/printable.hpp>
#include <weir/cli/text_width.hpp>
#include <weir/coordination/phrases.hpp>

namespace weir::cli {
namespace {

constexpr std::size_t kNarrowestName = 12;  // columns; metrics are dropped before a name gets narrower

struct LevelStyle {
  std::string_view level;
  const char* sign;
  TextStyle style;
};
/// The health levels that have a cause, the worst first.
constexpr std::array<LevelStyle, 4> kLevelStyles{{{"failed", "x ", TextStyle::Alarm},
                                                  {"stuck", "! ", TextStyle::Alarm},
                                                  {"slow", "~ ", TextStyle::Warning},
                                                  {"warning", "? ", TextStyle::Warning}}};

/// Returns the index of the level in kLevelStyles, or the array's size if it is not listed.
std::size_t level_rank(const std::optional<api::HealthInfo>& health) {
  const auto* found = health ? std::ranges::find(kLevelStyles, health->level, &LevelStyle::level) : kLevelStyles.end();
  return static_cast<std::size_t>(found - kLevelStyles.begin());
}

bool has_cause(const std::optional<api::HealthInfo>& health) { return level_rank(health) < kLevelStyles.size(); }

LevelStyle level_style(const std::optional<api::HealthInfo>& health) {
  return has_cause(health) ? kLevelStyles[level_rank(health)] : LevelStyle{"", "  ", TextStyle::Plain};
}

std::string age_text(std::int64_t then_ms, std::int64_t now_ms) {
  return span_text((static_cast<double>(now_ms) - static_cast<double>(then_ms)) / 1000);
}

/// "slow 14min", "ok, room 3.2x", "finished".
std::string health_word(const api::JobInfo& job, std::int64_t now_ms) {
  if (has_cause(job.health)) return job.health->level + (job.health->since_ms ? " " + age_text(*job.health->since_ms, now_ms) : "");
  if (!job.health || job.health->level != "ok") return job.status;
  const auto room = job.health->headroom;
  return room && *room < 99.5 ? "ok, room " + phrase::number(*room) + "x" : "ok";
}

bool contains_ignoring_case(std::string_view text, std::string_view part) {
  const auto lower = [](char c) { return std::tolower(static_cast<unsigned char>(c)); };
  return !std::ranges::search(text, part, {}, lower, lower).empty();
}

/// A name followed by right-aligned cells. The last cells are dropped on a narrow screen.
class MetricColumns {
 public:
  MetricColumns(std::vector<std::size_t> widths, std::size_t columns, std::size_t longest_name) : widths_(std::move(widths)) {
    std::size_t taken = 0;
    for (const std::size_t width : widths_) taken += width;
    for (; !widths_.empty() && taken + kNarrowestName > columns; widths_.pop_back()) taken -= widths_.back();
    name_columns_ = std::min(columns - taken, std::max(longest_name, kNarrowestName));
  }

  std::string name(std::string_view text) const { return left_aligned(printable(text), name_columns_); }
  std::string cells(const std::vector<std::string>& texts) const {
    std::string line;
    for (std::size_t i = 0; i < widths_.size(); ++i) line.append(" ").append(right_aligned(printable(texts[i]), widths_[i] - 1));
    return line;
  }

 private:
  std::vector<std::size_t> widths_;
  std::size_t name_columns_ = 0;
};

std::size_t columns_less(std::size_t columns, std::size_t taken) { return columns - std::min(columns, taken); }

template <class T>
std::size_t longest_name_of(const std::vector<T>& named) {
  std::size_t longest = 0;
  for (const T& each : named) longest = std::max(longest, text_width(each.name));
  return longest;
}

constexpr std::size_t kHealthColumns = 14;  // "warning 119min"

MetricColumns job_columns(const JobRowLayout& layout) {
  return {{10, 7, 7, 11}, columns_less(layout.columns, kHealthColumns + 5), layout.longest_name};
}

void add_wrapped(ScreenLines& lines, const std::string& head, std::string_view text, const JobRowLayout& layout) {
  std::string before = head;
  for (const std::string& line : wrapped(printable(text), columns_less(layout.columns, head.size()), layout.sentence_lines)) {
    lines.emplace_back(std::exchange(before, std::string(head.size(), ' ')) + line);
  }
}

std::vector<std::string> with_time_cells(std::vector<std::string> cells, const std::optional<api::TimeShares>& time) {
  using Shares = api::TimeShares;
  for (const auto share : {&Shares::busy, &Shares::cpu_wait, &Shares::external, &Shares::disk, &Shares::backpressured, &Shares::idle}) {
    cells.push_back(share_text(time, share));
  }
  return cells;
}

}  // namespace

std::vector<const api::JobInfo*> listed_jobs(const TopData& data, std::string_view search) {
  constexpr std::int64_t kHourMs = 3'600'000;
  const std::int64_t now_ms = data.jobs.now_ms.value_or(data.answered_ms);
  std::vector<const api::JobInfo*> jobs;
  for (const api::JobInfo& job : data.jobs.jobs) {
    const bool current = !ended(job) || (job.status == "failed" && *job.ended_ms > now_ms - kHourMs);
    if (search.empty() ? current : contains_ignoring_case(job.name, search) || search == std::to_string(job.id)) jobs.push_back(&job);
  }
  const auto place = [](const api::JobInfo* job) { return std::pair(level_rank(job->health), ended(*job)); };
  std::ranges::stable_sort(jobs, {}, place);
  return jobs;
}

ScreenLines summary_lines(const TopData& data, std::int64_t now_ms, std::size_t columns) {
  constexpr std::int64_t kOldMs = 5000;  // several polling intervals
  const auto& jobs = data.jobs.jobs;
  const auto over = std::ranges::count_if(jobs, [](const api::JobInfo& job) { return ended(job); });
  const auto troubled = std::ranges::count_if(jobs, [](const api::JobInfo& job) { return !ended(job) && has_cause(job.health); });
  std::string counts = "  " + phrase::count(static_cast<double>(std::ssize(jobs) - over), "job");
  if (troubled > 0) counts += ", " + std::to_string(troubled) + " unhealthy";
  if (over > 0) counts += "; " + std::to_string(over) + " ended";
  if (const auto& nodes = data.nodes.nodes; !nodes.empty()) {
    const auto up = std::ranges::count(nodes, "up", &api::NodeInfo::status);
    counts += "; " + std::to_string(up) + " of " + phrase::count(static_cast<double>(nodes.size()), "node") + " up";
  }
  const std::string time = time_text(data.jobs.now_ms.value_or(data.answered_ms));
  const std::string clock = " " + time.substr(time.find('T') + 1, 8) + " UTC";
  ScreenLines lines{ScreenLine("weir top", TextStyle::Title)};
  lines.back().add(left_aligned(counts, columns_less(columns, 8 + clock.size()))).add(clock);
  if (!data.failure.empty() || now_ms - data.answered_ms >= kOldMs) {
    lines.emplace_back("! no response for " + age_text(data.answered_ms, now_ms), TextStyle::Alarm);
    if (!data.failure.empty()) lines.back().add(": " + data.failure);
  }
  return lines;
}

ScreenLines node_problem_lines(const TopData& data, std::size_t most_lines) {
  std::vector<const api::NodeInfo*> nodes;
  for (const api::NodeInfo& node : data.nodes.nodes) {
    if (node.problem) nodes.push_back(&node);
  }
  std::ranges::stable_sort(nodes, {}, [](const api::NodeInfo* node) { return level_rank(node->problem); });
  ScreenLines lines;
  for (std::size_t i = 0; i < std::min(nodes.size(), most_lines); ++i) {
    const LevelStyle look = level_style(nodes[i]->problem);
    lines.emplace_back(std::string(look.sign) + "node", look.style).add("  " + nodes[i]->problem->sentence);
  }
  if (!lines.empty() && nodes.size() > lines.size()) lines.back().add(" (and " + std::to_string(nodes.size() - lines.size()) + " more)");
  return lines;
}

JobRowLayout job_row_layout(const TopData& data, const std::vector<const api::JobInfo*>& jobs, std::size_t columns) {
  JobRowLayout layout{.columns = columns, .now_ms = data.jobs.now_ms.value_or(data.answered_ms)};
  for (const api::JobInfo* job : jobs) {
    layout.longest_name = std::max(layout.longest_name, text_width(std::to_string(job->id) + " " + job->name));
  }
  return layout;
}

ScreenLine job_titles(const JobRowLayout& layout) {
  const MetricColumns table = job_columns(layout);
  const std::string metrics = table.cells({"LAG", "IN/S", "OUT/S", "CHECKPOINT"});
  return ScreenLine("  " + table.name("JOB") + "   " + left_aligned("HEALTH", kHealthColumns) + metrics, TextStyle::Title);
}

ScreenLines job_lines(const api::JobInfo& job, const JobRowLayout& layout) {
  const MetricColumns table = job_columns(layout);
  const bool selected = job.id == layout.selected;
  const LevelStyle look = level_style(job.health);
  const api::JobRates rates = job.rates.value_or(api::JobRates{});
  const std::string checkpoint = job.newest_checkpoint ? age_text(job.newest_checkpoint->completed_ms, layout.now_ms) + " ago" : "-";
  ScreenLines lines{ScreenLine(selected ? "> " : "  ")};
  lines.back()
      .add(table.name(std::to_string(job.id) + " " + job.name), selected ? TextStyle::Selected : TextStyle::Plain)
      .add(" ")
      .add(look.sign + left_aligned(printable(health_word(job, layout.now_ms)), kHealthColumns), look.style)
      .add(table.cells({lag_text(rates.lag), amount_text(rates.read_per_s), amount_text(rates.written_per_s), checkpoint}));
  if (has_cause(job.health) || (selected && job.health)) add_wrapped(lines, "    ", job.health->sentence, layout);
  return lines;
}

ScreenLines diagnosis_lines(const api::JobInfo& job, std::size_t columns) {
  ScreenLines lines;
  if (!job.health) return lines;
  const JobRowLayout layout{.columns = columns, .sentence_lines = 8};
  add_wrapped(lines, "  ", job.health->sentence, layout);
  for (const std::string& fact : job.health->facts) add_wrapped(lines, "  - ", fact, layout);
  if (job.health->advice) add_wrapped(lines, "  Advice: ", *job.health->advice, layout);
  return lines;
}

ScreenLines vertex_lines(const api::JobInfo& job, const api::FlowInfo& flow, std::size_t columns) {
  const std::string mark = job.health && job.health->mark ? " < " + printable(*job.health->mark) : "";
  const std::size_t mark_columns = std::min(text_width(mark), columns / 4);
  const MetricColumns table({6, 5, 5, 5, 5, 7, 5}, columns_less(columns, 2 + mark_columns), longest_name_of(flow.vertices));
  const std::string titles = table.cells({"TASKS", "BUSY", "CPU", "EXT", "DISK", "BACKPR", "IDLE"});
  ScreenLines lines{ScreenLine("  " + table.name("OPERATORS") + titles, TextStyle::Title)};
  for (const api::VertexFlow& vertex : flow.vertices) {
    lines.emplace_back("  " + table.name(vertex.name) + table.cells(with_time_cells({std::to_string(vertex.parallelism)}, vertex.time)));
    if (job.health && job.health->vertex == vertex.id) lines.back().add(mark, level_style(job.health).style);
  }
  return lines;
}

ScreenLines task_lines(const api::JobInfo& job, const api::TaskList& tasks, std::size_t columns) {
  std::size_t node_columns = 4;
  for (const api::TaskInfo& task : tasks.tasks) node_columns = std::max(node_columns, std::min(text_width(task.node), columns / 8));
  const MetricColumns table({node_columns + 1, 7, 7, 5, 5, 5, 5, 7, 5}, columns_less(columns, 2), longest_name_of(tasks.tasks));
  const std::string titles = table.cells({"NODE", "IN/S", "OUT/S", "BUSY", "CPU", "EXT", "DISK", "BACKPR", "IDLE"});
  ScreenLines lines{ScreenLine("  " + table.name("TASK") + titles, TextStyle::Title)};
  const std::size_t name_columns = text_width(table.name(""));
  for (const api::TaskInfo& task : tasks.tasks) {
    const api::TaskFlow flow = task.flow.value_or(api::TaskFlow{});
    const bool named = has_cause(job.health) && (job.health->task ? job.health->task == task.id : job.health->vertex == task.vertex);
    // The end of the name, " (2/8)", is what tells a task from its neighbours.
    const std::string whole = printable(task.name);
    const std::size_t end = std::min(whole.rfind(" ("), whole.size());
    const std::string name = cut_to(whole.substr(0, end), columns_less(name_columns, whole.size() - end)) + whole.substr(end);
    const auto cells = with_time_cells({task.node, amount_text(flow.in_per_s), amount_text(flow.out_per_s)}, flow.time);
    lines.emplace_back(named ? level_style(job.health).sign : "  ").add(table.name(name) + table.cells(cells));
  }
  return lines;
}

}  // namespace weir::cli
