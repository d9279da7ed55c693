#include <weir/shell/direct_read.hpp>

#include <algorithm>
#include <map>

namespace weir::shell {
namespace {

constexpr std::size_t kMostDirectBytes = 1 << 20;
constexpr std::int64_t kMostDirectRows = 10'000;

/// Collects the pages of all tasks, and keeps the order of the tasks, which a query process has too.
class DirectResult {
 public:
  explicit DirectResult(const DirectRead& read) : read_(read), fields_(items_at(read.fields, read.scan.columns)) {}

  /// Returns true if more rows of this task may be needed.
  bool add(std::uint32_t task, std::string_view page) {
    Part& part = parts_[task];
    part.page += page;
    bytes_ += page.size();
    for (const std::int64_t count : rows::entries_of_page(page, fields_).counts) {
      part.rows += count;
      rows_ += count;
    }
    return part.rows < read_.scan.limit;
  }

  bool is_large() const { return bytes_ > kMostDirectBytes || (!fields_.empty() && std::min(rows_, read_.scan.limit) > kMostDirectRows); }

  std::optional<std::string> rows() const {
    std::string result;
    sql::ResultValues values(result, read_.format);
    if (fields_.empty()) {
      values.add_integer(rows_);
      return result;
    }
    std::int64_t left = read_.scan.limit;
    for (const auto& [task, part] : parts_) {
      const rows::PageEntries entries = rows::entries_of_page(part.page, fields_);
      for (std::size_t i = 0; i < entries.rows.size(); ++i) {
        for (std::int64_t copies = entries.counts[i]; copies > 0 && left > 0; --copies, --left) {
          values.add_packed_row(entries.rows[i], fields_);
          if (result.size() > kMostDirectBytes) return std::nullopt;
        }
      }
    }
    return result;
  }

 private:
  struct Part {
    std::string page;
    std::int64_t rows = 0;
  };

  const DirectRead& read_;
  const rows::Fields fields_;
  std::map<std::uint32_t, Part> parts_;
  std::size_t bytes_ = 0;
  std::int64_t rows_ = 0;
};

std::uint64_t checkpoint_of_answer(const wire::TaskViews& answer) { return ScanReply(answer.rows).checkpoint; }

}  // namespace

std::optional<DirectRows> read_directly(ViewReader& reader, const DirectRead& read, const std::function<void()>& check) {
  const SurveyedJob& job = read.found.job;
  std::vector<wire::ViewQuestion> questions = questions_for(read.found, read.checkpoint, read.scan, read.fields);
  std::vector<wire::TaskViews> answers = reader.ask(job, questions);
  // A checkpoint may complete while the tasks are asked.
  while (std::ranges::adjacent_find(answers, std::not_equal_to(), checkpoint_of_answer) != answers.end()) {
    check();
    questions = questions_for(read.found, std::ranges::max(mapped(answers, checkpoint_of_answer)), read.scan, read.fields);
    answers = reader.ask(job, questions);
  }
  const ScanReply first(answers.front().rows);
  const api::QueryCut cut{job.id, first.checkpoint, job.has_failed ? job.age_ms : first.age_ms};
  DirectResult result(read);
  while (true) {
    for (std::size_t i = 0; i < answers.size(); ++i)
      questions[i].from = result.add(questions[i].task, ScanReply(answers[i].rows).page) ? answers[i].next : 0;
    if (result.is_large()) return std::nullopt;
    std::erase_if(questions, [](const wire::ViewQuestion& question) { return question.from == 0; });
    if (questions.empty()) break;
    check();
    answers = reader.ask(job, questions);
  }
  std::optional<std::string> rows = result.rows();
  return rows ? std::optional(DirectRows{*std::move(rows), cut}) : std::nullopt;
}

}  // namespace weir::shell
