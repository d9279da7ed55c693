#include <weir/cli/top_view.hpp>

#include <algorithm>
#include <utility>

#include <weir/cli/printable.hpp>
#include <weir/cli/text_width.hpp>
#include <weir/cli/top_parts.hpp>

namespace weir::cli {
namespace {

std::size_t rows_left(std::size_t rows, std::size_t taken) { return rows - std::min(rows, taken); }

/// Appends up to `count` lines from `first` on.
void append_lines(ScreenLines& to, const ScreenLines& from, std::size_t first = 0, std::size_t count = SIZE_MAX) {
  for (std::size_t i = first; i < from.size() && i - first < count; ++i) to.push_back(from[i]);
}

/// `place + steps`, within 0 and `last`.
std::size_t stepped(std::size_t place, std::ptrdiff_t steps, std::size_t last) {
  return std::min(last, static_cast<std::size_t>(std::max(std::ptrdiff_t{0}, static_cast<std::ptrdiff_t>(place) + steps)));
}

std::vector<std::string> stream_names(const api::FlowInfo& flow) {
  std::vector<std::string> names;
  for (const api::VertexFlow& vertex : flow.vertices) {
    for (const api::OperatorFlow& each : vertex.operators) names.push_back(each.name);
  }
  return names;
}

}  // namespace

void TopView::show(TopData data) {
  const bool holds_still = scrolled_ > 0 && !data_.lines.empty() && data.subject == data_.subject;  // while the user reads back
  if (holds_still) data.lines = std::move(data_.lines);
  data_ = std::move(data);
  keep_selection();
  if (subject_.page == TopPage::Records && subject_.stream.empty()) choose_stream(0);
}

void TopView::press(TopKey key) {
  using Kind = TopKey::Kind;
  constexpr std::ptrdiff_t kAll = 1'000'000'000;
  if (typing_ && (key.kind == Kind::Text || key.kind == Kind::Enter || key.kind == Kind::Escape || key.kind == Kind::Backspace)) {
    return type(key);
  }
  const auto page = static_cast<std::ptrdiff_t>(std::max(std::size_t{1}, size_.rows / 2));
  switch (key.kind) {
    case Kind::Text: return command(key.byte);
    case Kind::Enter: return open(TopPage::Tasks);
    case Kind::Escape:
    case Kind::Backspace:
      if (subject_.page == TopPage::Jobs) search_.clear();
      return open(TopPage::Jobs);
    case Kind::Up: return move(-1);
    case Kind::Down: return move(1);
    case Kind::PageUp: return move(-page);
    case Kind::PageDown: return move(page);
    case Kind::Home: return move(-kAll);
    case Kind::End: return move(kAll);
    case Kind::Left: return choose_stream(-1);
    case Kind::Right: return choose_stream(1);
  }
}

void TopView::type(TopKey key) {
  constexpr std::size_t kLongestSearch = 200;  // bytes
  typing_ = key.kind == TopKey::Kind::Text || key.kind == TopKey::Kind::Backspace;
  if (key.kind == TopKey::Kind::Escape) search_.clear();
  if (key.kind == TopKey::Kind::Text && search_.size() < kLongestSearch) search_ += key.byte;
  for (bool within = key.kind == TopKey::Kind::Backspace; within && !search_.empty(); search_.pop_back()) {
    within = (static_cast<unsigned char>(search_.back()) & 0xC0U) == 0x80;
  }
  keep_selection();
}

void TopView::command(char letter) {
  switch (letter) {
    case 'q': quit_ = true; return;
    case 'j': return move(1);
    case 'k': return move(-1);
    case 't': return open(TopPage::Tasks);
    case 'r': return open(TopPage::Records);
    case 'l': return open(TopPage::Logs);
    case '/': typing_ = true; return open(TopPage::Jobs);
    default: return;
  }
}

void TopView::open(TopPage page) {
  if (page != TopPage::Jobs && job() == nullptr) return;
  chosen_ = chosen_ || page != TopPage::Jobs;
  subject_ = {page, subject_.job};
  scrolled_ = 0;
  keep_selection();
  choose_stream(0);
}

void TopView::move(std::ptrdiff_t steps) {
  if (subject_.page != TopPage::Jobs) {
    constexpr std::size_t kFrameRows = 4;  // the summary, the job, the page's title and the keys
    const std::size_t hidden = rows_left(job_page_body().size(), rows_left(size_.rows, kFrameRows));
    scrolled_ = stepped(scrolled_, subject_.page == TopPage::Tasks ? steps : -steps, hidden);
    return;
  }
  const auto jobs = listed_jobs(data_, search_);
  if (jobs.empty()) return;
  const auto place = static_cast<std::size_t>(std::ranges::find(jobs, job()) - jobs.begin());
  subject_.job = jobs[stepped(place, steps, jobs.size() - 1)]->id;
  chosen_ = true;
}

/// The first stream that is shown is that of the operator which the diagnosis names.
void TopView::choose_stream(std::ptrdiff_t steps) {
  if (subject_.page != TopPage::Records || data_.subject.job != subject_.job) return;
  const std::vector<std::string> names = stream_names(data_.flow);
  if (names.empty()) return;
  const auto& health = job()->health;
  const std::string wanted = subject_.stream.empty() && health ? health->operator_name.value_or("") : subject_.stream;
  const auto place = static_cast<std::size_t>(std::ranges::find(names, wanted) - names.begin());
  subject_.stream = names[stepped(place % names.size(), steps, names.size() - 1)];
  scrolled_ = 0;
}

void TopView::keep_selection() {
  if (subject_.page != TopPage::Jobs && job() != nullptr) return;
  const auto jobs = listed_jobs(data_, search_);
  if (!chosen_ || std::ranges::find(jobs, job()) == jobs.end()) subject_ = {TopPage::Jobs, jobs.empty() ? 0 : jobs.front()->id};
}

const api::JobInfo* TopView::job() const {
  const auto found = std::ranges::find(data_.jobs.jobs, subject_.job, &api::JobInfo::id);
  return found == data_.jobs.jobs.end() ? nullptr : &*found;
}

ScreenLines TopView::screen(std::int64_t now_ms) const {
  ScreenLines lines = summary_lines(data_, now_ms, size_.columns);
  const std::size_t rows = rows_left(size_.rows, lines.size() + 1);
  append_lines(lines, subject_.page == TopPage::Jobs ? jobs_page(rows) : job_page(rows));
  lines.resize(rows_left(size_.rows, 1));
  if (size_.rows > 0) lines.push_back(key_line());
  for (ScreenLine& line : lines) line.fit(size_.columns);
  return lines;
}

ScreenLines TopView::jobs_page(std::size_t rows) const {
  ScreenLines lines = node_problem_lines(data_, rows / 8);
  const auto jobs = listed_jobs(data_, search_);
  if (jobs.empty()) {
    lines.emplace_back(search_.empty() ? "  No job is running." : "  No job has that name or id.");
    return lines;
  }
  JobRowLayout layout = job_row_layout(data_, jobs, size_.columns);
  layout.selected = subject_.job;
  lines.push_back(job_titles(layout));

  // The list scrolls by whole pages, so that it does not move while the selection stays within a page.
  const std::size_t pane_rows = std::min(rows / 3, 2 + rows / 7);
  const ScreenLines pane = vertex_pane(pane_rows);
  const std::size_t room = rows_left(rows, lines.size() + pane_rows + 1);
  ScreenLines page;
  std::size_t first = 0;
  std::size_t next = 0;
  for (bool has_selected = false; next < jobs.size(); ++next) {
    const ScreenLines block = job_lines(*jobs[next], layout);
    if (page.size() + block.size() > room) {
      if (has_selected) break;
      page.clear();
      first = next;
    }
    append_lines(page, block);
    has_selected = has_selected || jobs[next]->id == subject_.job;
  }
  append_lines(lines, page);
  if (first > 0 || next < jobs.size()) {
    lines.emplace_back("  jobs " + std::to_string(first + 1) + " to " + std::to_string(next) + " of " + std::to_string(jobs.size()));
  }
  lines.resize(std::max(lines.size(), rows_left(rows, pane.size())));
  append_lines(lines, pane);
  return lines;
}

/// If not all vertices fit, the pane scrolls just far enough to show the one in the diagnosis.
ScreenLines TopView::vertex_pane(std::size_t most_rows) const {
  const auto& vertices = data_.flow.vertices;
  if (most_rows < 3 || data_.subject.job != subject_.job || vertices.empty()) return {};
  const std::size_t room = most_rows - 2;
  const auto named = job()->health ? job()->health->vertex : std::nullopt;
  const auto found = std::ranges::find_if(vertices, [&](const api::VertexFlow& vertex) { return named == vertex.id; });
  const std::size_t first = found == vertices.end() ? 0 : rows_left(static_cast<std::size_t>(found - vertices.begin()) + 1, room);
  const std::string hidden = vertices.size() > room ? "-- " + std::to_string(vertices.size() - room) + " more: enter lists all tasks " : "";
  const ScreenLines table = vertex_lines(*job(), data_.flow, size_.columns);
  ScreenLines lines{ScreenLine(hidden + std::string(rows_left(size_.columns, hidden.size()), '-')), table.front()};
  append_lines(lines, table, 1 + first, room);
  return lines;
}

ScreenLines TopView::job_page(std::size_t rows) const {
  JobRowLayout layout = job_row_layout(data_, {job()}, size_.columns);
  layout.sentence_lines = 0;
  ScreenLines lines = job_lines(*job(), layout);
  const std::string title = subject_.page == TopPage::Tasks  ? "Diagnosis and tasks"
                            : subject_.page == TopPage::Logs ? "Logs"
                                                             : "Sampled records of '" + subject_.stream + "'";
  lines.emplace_back(title, TextStyle::Title);
  if (data_.subject == subject_ && !data_.subject_failure.empty()) lines.back().add(": " + data_.subject_failure);
  const ScreenLines body = job_page_body();
  const std::size_t room = rows_left(rows, lines.size());
  const std::size_t hidden = rows_left(body.size(), room);
  append_lines(lines, body, subject_.page == TopPage::Tasks ? std::min(scrolled_, hidden) : rows_left(hidden, scrolled_), room);
  return lines;
}

ScreenLines TopView::job_page_body() const {
  constexpr std::size_t kRowsOfALine = 4;
  ScreenLines lines = subject_.page == TopPage::Tasks ? diagnosis_lines(*job(), size_.columns) : ScreenLines();
  if (data_.subject != subject_) return lines;
  if (subject_.page == TopPage::Tasks) {
    lines.emplace_back();
    append_lines(lines, task_lines(*job(), data_.tasks, size_.columns));
  }
  for (const std::string& line : data_.lines) {
    for (const std::string& part : wrapped(printable(line), size_.columns, kRowsOfALine)) lines.emplace_back(part);
  }
  if (lines.empty()) lines.emplace_back("none yet");
  return lines;
}

ScreenLine TopView::key_line() const {
  if (typing_) return ScreenLine("find: " + search_).add(" ", TextStyle::Selected).add("  enter keep  esc clear");
  const std::string found = search_.empty() ? "/ find" : "esc all jobs";
  switch (subject_.page) {
    case TopPage::Jobs: return ScreenLine("q quit  up/down select  enter tasks  r records  l logs  " + found);
    case TopPage::Tasks: return ScreenLine("q quit  esc back  up/down scroll  r records  l logs");
    case TopPage::Records: return ScreenLine("q quit  esc back  up/down scroll  left/right stream  t tasks  l logs");
    case TopPage::Logs: return ScreenLine("q quit  esc back  up/down scroll  t tasks  r records");
  }
  return {};
}

std::string top_report(const TopData& data) {
  constexpr std::size_t kUncut = 100'000;  // columns
  ScreenLines lines = summary_lines(data, data.answered_ms, ScreenSize().columns);
  append_lines(lines, node_problem_lines(data, SIZE_MAX));
  const auto jobs = listed_jobs(data, "");
  const JobRowLayout layout = job_row_layout(data, jobs, kUncut);
  lines.push_back(job_titles(layout));
  for (const api::JobInfo* job : jobs) append_lines(lines, job_lines(*job, layout));
  std::string text;
  for (const ScreenLine& line : lines) text += line.plain() + "\n";
  return text;
}

}  // namespace weir::cli
