#include <weir/shell/direct_read.hpp>

#include <algorithm>
#include <deque>
#include <map>

#include <weir/rows/view_order.hpp>

namespace weir::shell {
namespace {

constexpr std::size_t kMostFetchedBytes = 4 * kMostDirectBytes;  // each page of an ordered scan has its own first rows
constexpr std::int64_t kMostDirectRows = 10'000;

/// Collects the pages of all tasks. Rows that compare equal keep the order of the tasks, which a query process has too.
class DirectResult {
 public:
  explicit DirectResult(const DirectRead& read) : offset_(read.bound.offset), scan_(read.bound.scan), width_(scan_.columns.size()) {
    for (const rows::SortColumn& key : scan_.order) {
      if (std::ranges::count(scan_.columns, key.column) == 0) scan_.columns.push_back(key.column);
      order_.emplace_back(key).column = static_cast<std::uint32_t>(std::ranges::find(scan_.columns, key.column) - scan_.columns.begin());
    }
    fields_ = items_at(read.fields, scan_.columns);
  }

  /// Also fetches the sort columns.
  const rows::ViewScan& scan() const { return scan_; }

  /// Returns true if more rows of this task may be needed.
  bool add(std::uint32_t task, std::string_view page) {
    bytes_ += page.size();
    const rows::PageEntries entries = rows::entries_of_page(pages_.emplace_back(page), fields_);
    std::int64_t& of_task = rows_of_task_[task];
    for (std::size_t i = 0; i < entries.rows.size(); ++i) {
      entries_.push_back({task, entries.counts[i], entries.rows[i]});
      of_task += entries.counts[i];
      rows_ += entries.counts[i];
    }
    return !order_.empty() || of_task < scan_.limit;
  }

  bool is_large() const { return bytes_ > kMostFetchedBytes || (width_ > 0 && std::min(rows_, scan_.limit) > kMostDirectRows); }

  std::string page() {
    std::string page;
    if (width_ == 0) {
      rows::pack_integer(rows_, page);
      return page;
    }
    sort();
    rows::RowSplitter selected(fields_, width_);
    std::int64_t position = 0;
    for (const Entry& entry : entries_) {
      const std::int64_t copies = std::min(position + entry.count, scan_.limit) - std::max(position, offset_);
      position += entry.count;
      if (copies <= 0) continue;
      rows::pack_integer(copies, page);
      page += entry.row.substr(0, selected.split(entry.row));
    }
    return page;
  }

 private:
  struct Entry {
    std::uint32_t task;
    std::int64_t count;
    std::string_view row;
  };

  void sort() {
    rows::PackedRowOrder order(order_, fields_);
    const auto is_before = [&](const Entry& a, const Entry& b) {
      const int found = order.compare(a.row, b.row);
      return found != 0 ? found < 0 : a.task < b.task;
    };
    if (!std::ranges::is_sorted(entries_, is_before)) std::ranges::stable_sort(entries_, is_before);
  }

  std::int64_t offset_;
  rows::ViewScan scan_;
  std::size_t width_;                    // the number of selected columns
  rows::Fields fields_;                  // of the fetched columns
  std::vector<rows::SortColumn> order_;  // among those
  std::deque<std::string> pages_;
  std::vector<Entry> entries_;
  std::map<std::uint32_t, std::int64_t> rows_of_task_;
  std::size_t bytes_ = 0;
  std::int64_t rows_ = 0;
};

std::uint64_t checkpoint_of_answer(const wire::TaskViews& answer) { return ScanReply(answer.rows).checkpoint; }

}  // namespace

std::optional<DirectRows> read_directly(ViewReader& reader, const DirectRead& read, const std::function<void()>& check) {
  const SurveyedJob& job = read.found.job;
  DirectResult result(read);
  std::vector<wire::ViewQuestion> questions = questions_for(read.found, read.checkpoint, result.scan(), read.fields);
  std::vector<wire::TaskViews> answers = reader.ask(job, questions);
  // A checkpoint may complete while the tasks are asked.
  while (std::ranges::adjacent_find(answers, std::not_equal_to(), checkpoint_of_answer) != answers.end()) {
    check();
    questions = questions_for(read.found, std::ranges::max(mapped(answers, checkpoint_of_answer)), result.scan(), read.fields);
    answers = reader.ask(job, questions);
  }
  const ScanReply first(answers.front().rows);
  const api::QueryCut cut{job.id, first.checkpoint, job.has_failed ? job.age_ms : first.age_ms};
  while (true) {
    for (std::size_t i = 0; i < answers.size(); ++i)
      questions[i].from = result.add(questions[i].task, ScanReply(answers[i].rows).page) ? answers[i].next : 0;
    if (result.is_large()) return std::nullopt;
    std::erase_if(questions, [](const wire::ViewQuestion& question) { return question.from == 0; });
    if (questions.empty()) break;
    check();
    answers = reader.ask(job, questions);
  }
  return DirectRows{result.page(), cut};
}

std::optional<std::string> direct_result(std::string_view page, const rows::Fields& fields, sql::ValueFormat format) {
  std::string result;
  sql::ResultValues values(result, format);
  if (fields.empty()) values.add_integer(rows::take_packed<std::int64_t>(page));
  const rows::PageEntries entries = rows::entries_of_page(page, fields);
  for (std::size_t i = 0; i < entries.rows.size(); ++i) {
    for (std::int64_t copy = 0; copy < entries.counts[i]; ++copy) {
      values.add_packed_row(entries.rows[i], fields);
      if (result.size() > kMostDirectBytes) return std::nullopt;
    }
  }
  return result;
}

}  // namespace weir::shell
