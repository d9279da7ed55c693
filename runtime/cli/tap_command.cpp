// `weir tap`.
#include <weir/cli/invocation.hpp>

#include <algorithm>
#include <chrono>
#include <iostream>
#include <limits>
#include <memory>
#include <thread>

#include <CLI/CLI.hpp>

#include <weir/base/terminal.hpp>
#include <weir/cli/answer.hpp>
#include <weir/cli/printable.hpp>
#include <weir/cli/row_filter.hpp>

namespace weir::cli {
namespace {

constexpr double kMaxTapRate = 1000;  // rows per second: the highest rate that a node allows

struct TapLine {
  std::string job;
  api::TapRequest request;
  std::vector<std::string> where;
  std::uint64_t rows = std::numeric_limits<std::uint64_t>::max();  // after which the tap ends
};

/// Samples at the highest rate, passes the rows that match --where at the requested rate, and reports its progress periodically.
class RowSearch {
  using SearchClock = std::chrono::steady_clock;

 public:
  explicit RowSearch(const TapLine& line) : filter_(line.where), rate_(line.request.rate) {}

  std::vector<std::string> pick(std::vector<std::string> rows) {
    constexpr auto kReportEvery = std::chrono::seconds(5);
    const auto now = SearchClock::now();
    allowed_ = std::min(std::max(1.0, rate_), allowed_ + rate_ * std::chrono::duration<double>(now - picked_at_).count());
    picked_at_ = now;
    std::erase_if(rows, [&](const std::string& row) { return !takes(row); });
    if (now - reported_at_ >= kReportEvery) {
      reported_at_ = now;
      const std::string hint = seen_ > 0 && lacking_ == seen_ ? "; none has the field '" + missing_field_ + "'" : "";
      std::cerr << "weir: checked " << seen_ << " sampled rows; " << fitting_ << " matched" << printable(hint) << '\n';
    }
    return rows;
  }

 private:
  bool takes(const std::string& row) {
    RowFilter::Verdict verdict = filter_.check(row);
    ++seen_;
    if (!verdict.missing_field.empty()) {
      ++lacking_;
      missing_field_ = std::move(verdict.missing_field);
    }
    if (!verdict.fits) return false;
    ++fitting_;
    if (allowed_ < 1) return false;
    allowed_ -= 1;
    return true;
  }

  RowFilter filter_;
  double rate_;
  double allowed_ = rate_;  // rows that may be printed now
  SearchClock::time_point picked_at_ = SearchClock::now();
  SearchClock::time_point reported_at_ = picked_at_;
  std::uint64_t seen_ = 0;
  std::uint64_t fitting_ = 0;
  std::uint64_t lacking_ = 0;
  std::string missing_field_;
};

void tap(const Invocation& invocation, TapLine line) {
  constexpr auto kLook = std::chrono::milliseconds(100);
  RowSearch search(line);
  const bool searches = !line.where.empty();
  if (searches && line.request.rate > 0) line.request.rate = std::max(line.request.rate, kMaxTapRate);  // the node refuses other rates
  ApiClient client(invocation.connection);
  const std::string path = job_path(client, line.job) + "/tap";
  const bool shown = is_terminal(stdout);  // JSON leaves the controls from U+007F to U+009F as they are
  for (; line.rows > 0 && std::cout.flush(); std::this_thread::sleep_for(kLook)) {
    auto seen = answer<api::TapRows>(client.post_idempotent(path, api::to_json(line.request)));
    line.request.from = seen.next;
    if (searches) seen.rows = search.pick(std::move(seen.rows));
    for (auto row = seen.rows.begin(); row != seen.rows.end() && line.rows > 0; ++row, --line.rows) {
      std::cout << (shown ? printable(*row) : *row) << '\n';
    }
  }
}

}  // namespace

void add_tap_command(CLI::App& app, Invocation& invocation) {
  const auto line = std::make_shared<TapLine>();  // owned by the command
  CLI::App* command = app.add_subcommand("tap", "Print a sample of a stream's records as JSON lines");
  command->add_option("JOB", line->job, "job id, or job name: the newest running job of that name")->required();
  command->add_option("STREAM", line->request.stream, "operator name: shows its output, or the input of a sink")->required();
  command->add_option("--rate", line->request.rate, "maximum rows per second")->option_text("N [20]");
  command->add_option("--rows", line->rows, "exit after this many rows")->option_text("N");
  command->add_option("--where", line->where, "only rows with this value, among 1000 sampled rows per second; may be repeated")
      ->option_text("FIELD=VALUE")
      ->allow_extra_args(false);
  add_connection_options(*command, invocation);
  command->callback([&invocation, line] { tap(invocation, *line); });
}

}  // namespace weir::cli
