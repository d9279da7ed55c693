#include "contract/contract_run.hpp"

#include <algorithm>
#include <csignal>
#include <fstream>
#include <map>
#include <sstream>

#include <doctest/doctest.h>

#include <weir/connectors/json_format.hpp>

#include "support/build_paths.hpp"
#include "support/process_ports.hpp"

namespace weir::testing {
namespace {

constexpr std::chrono::minutes kPatience(2);  // bounds a run that hangs

std::string new_place() {
  static int places = 0;
  return "contract_" + std::to_string(++places);
}

}  // namespace

std::string json_of(const ContractRow& row) {
  std::string json;
  detail::append_json(json, row, TimeStyle::Iso);
  return json;
}

ContractRow row_of_json(std::string_view json) {
  thread_local JsonReader<ContractRow> reader("message", JsonOptions{});
  auto row = reader.parse({.text = json});
  if (!row) throw Failure(row.error().message);
  return *std::move(row);
}

ContractRun::ContractRun(ContractServer& server, const ContractTerms& terms, std::string role)
    : server(server), terms(terms), place(new_place()), role_(std::move(role)) {
  server.create(place);
  set_password(terms.password);
}

ContractRun::~ContractRun() {
  kill();
  server.relay().open();
  server.relay().limit(0);
  server.relay().drop_answer(0);
}

void ContractRun::set_password(const std::string& password) const { std::ofstream(path("password")) << password << '\n'; }

void ContractRun::start(const std::vector<std::string>& options) {
  std::vector<std::string> words{"--quiet", "--role", role_, "--file", path("rows.json"), "--place", place};
  words.insert(words.end(), {"--port", std::to_string(server.relay().port()), "--password-file", path("password")});
  words.insert(words.end(), terms.options.begin(), terms.options.end());
  words.insert(words.end(), options.begin(), options.end());
  process_.emplace(bin_dir() + "/" + terms.job, words, path("printed"));
}

void ContractRun::resume(int parallelism, const std::vector<std::string>& options) {
  std::vector<std::string> words{"--state-dir", path("state"), "--resume", "--checkpoint-interval", "50ms", "--alignment-limit", "50ms"};
  words.insert(words.end(), {"--parallelism", std::to_string(parallelism)});
  words.insert(words.end(), options.begin(), options.end());
  start(words);
}

/// A process that has only just started would die of the signal. The test gets here that early if an earlier run has delivered all rows.
void ContractRun::stop() {
  await("its handler for SIGTERM", [&] {
    return std::ranges::any_of(processes_with({"--file", path("rows.json")}), [](pid_t job) { return catches_signal(job, SIGTERM); });
  });
  process_->signal(SIGTERM);
  REQUIRE_MESSAGE(await_end() == 0, printed());
}

int ContractRun::await_end() {
  const auto status = process_->wait_for(kPatience);
  REQUIRE_MESSAGE(status.has_value(), "the job does not end: ", printed());
  return *status;
}

void ContractRun::feed(std::int64_t count) {
  std::vector<ContractRow> rows;
  for (; count > 0; --count, expected_.push_back(1)) rows.push_back(contract_row(std::ssize(expected_)));
  if (reads()) return server.put(place, rows);
  std::string lines;
  for (const ContractRow& row : rows) lines += json_of(row) + '\n';
  std::ofstream(path("rows.json"), std::ios::app) << lines;
}

void ContractRun::expect_again(std::int64_t first) {
  std::for_each(expected_.begin() + first, expected_.end(), [](int& times) { ++times; });
}

std::vector<ContractRow> ContractRun::arrived() {
  if (!reads()) return server.get(place);
  std::vector<ContractRow> rows;
  std::istringstream lines(content_of(path("rows.json")));
  for (std::string line; std::getline(lines, line) && !lines.eof();) rows.push_back(row_of_json(line));
  return rows;
}

std::vector<int> ContractRun::count(const std::vector<ContractRow>& rows) const {
  std::vector<int> times(expected_.size());
  for (const ContractRow& row : rows) {
    if (row.n < 0 || row.n >= std::ssize(times) || row != contract_row(row.n)) FAIL("a row that was never sent: ", json_of(row));
    ++times[static_cast<std::size_t>(row.n)];
  }
  return times;
}

void ContractRun::await_all() {
  await("all " + std::to_string(expected_.size()) + " rows",
        [&] { return std::ranges::equal(count(arrived()), expected_, std::greater_equal()); });
}

void ContractRun::check() {
  const std::vector<ContractRow> rows = arrived();
  const std::vector<int> times = count(rows);
  for (std::size_t n = 0; n < times.size(); ++n) {
    const bool right = terms.delivery == Delivery::ExactlyOnce ? times[n] == expected_[n] : times[n] >= expected_[n];
    if (!right) FAIL("row ", n, " is there ", times[n], " times instead of ", expected_[n], "\n", printed());
  }
  if (!terms.keeps_order) return;
  std::map<std::int64_t, std::int64_t> newest;  // by key
  std::vector<bool> seen(times.size());
  for (const ContractRow& row : rows) {
    if (seen[static_cast<std::size_t>(row.n)]) continue;
    seen[static_cast<std::size_t>(row.n)] = true;
    if (row.n < newest[row.key]) FAIL("row ", row.n, " comes after row ", newest[row.key]);
    newest[row.key] = row.n;
  }
}

void ContractRun::await(const std::string& what, const std::function<bool()>& holds) {
  const auto until = std::chrono::steady_clock::now() + kPatience;
  while (!holds()) {
    if (process_->wait_for(std::chrono::milliseconds(50))) FAIL("the job ended while the test waited for ", what, ":\n", printed());
    if (std::chrono::steady_clock::now() > until) FAIL("waited in vain for ", what, ":\n", printed());
  }
}

void ContractRun::await_waiting() {
  await("a warning with the server's address", [&] {
    const std::string text = printed();
    return text.find("; waiting for it", text.find(server.relay().address())) != std::string::npos;
  });
}

std::size_t ContractRun::memory_bytes() const {
  const std::vector<pid_t> found = processes_with({"--file", path("rows.json")});
  return found.empty() ? 0 : resident_bytes(found.front());
}

}  // namespace weir::testing
