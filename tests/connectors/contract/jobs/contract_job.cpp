// The parts of the contract job that do not depend on the connector. They are compiled once for all connectors' jobs.
#include "contract/contract_job.hpp"

#include <cstdio>

namespace weir::testing {
namespace {

constexpr Duration kDisorder = std::chrono::hours(1);  // rows have their numbers as milliseconds

bool say(const std::string& line) { return std::fputs((line + ".\n").c_str(), stderr) >= 0; }

/// Ticks are rows with the key -1. Says for each one whether the watermark has left the server's rows behind, and spoils a row that is late.
struct TellTime {
  using Out = ContractRow;
  void process(ContractRow row, auto& context) const {
    const bool ahead = context.watermark() > EventTime{0} + kDisorder;
    if (row.key < 0) say(row.text + (ahead ? ": ahead" : ": held"));
    if (ahead) row.text = "late";
    if (row.key >= 0) context.emit(std::move(row));
  }
};

/// A kilobyte that does not compress.
ContractRow large_row(std::int64_t n) {
  ContractRow row{n, n % 10, std::string(1'000, ' ')};
  auto noise = static_cast<std::uint64_t>(n);
  for (char& letter : row.text) letter = static_cast<char>('a' + ((noise = noise * 6364136223846793005U + 1) >> 60));
  return row;
}

}  // namespace

ContractJob::ContractJob(Pipeline& pipeline, const Options& options)
    : port(static_cast<std::uint16_t>(options.number("port"))),
      place(options.get("place")),
      password(Secret::file(options.get("password-file"))),
      name(options.get("name", {.fallback = "server"})),
      pipeline_(pipeline),
      role_(options.get("role", {.choices = {"write", "write-and-end", "flood", "read", "read-timed", "read-from-now", "read-skipping"}})),
      file_(options.get("file")),
      refused_(options.get("refused", {.fallback = "fail", .choices = {"fail", "skip", "collect"}})),
      fails_at_(options.number("fails-at", {.fallback = "-1"})) {}

void ContractJob::keep(Stream<ContractRow> rows) const {
  if (role_ == "read-timed") rows = beside_ticks(rows);
  if (starts_now()) rows = rows.filter([](const ContractRow& row) { return say("read row " + std::to_string(row.n)); });
  unless_failing(rows).sink("file", JsonFile{.path = file_});
}

Stream<ContractRow> ContractJob::unless_failing(const Stream<ContractRow>& rows) const {
  return rows.filter([bug = fails_at_](const ContractRow& row) {
    if (bug >= 0 && row.n == bug) throw PermanentFailure("asked to fail");
    return true;
  });
}

Stream<ContractRow> ContractJob::beside_ticks(const Stream<ContractRow>& rows) const {
  const auto time_of = [](const ContractRow& row) { return EventTime{row.n}; };
  const auto ticks =
      pipeline_.source("ticks", JsonLines<ContractRow>{.path = file_ + ".ticks", .follow = Follow::NewFiles, .look_every = Duration(10)});
  const Stream<ContractRow>& timed = rows.event_time(time_of, {.out_of_orderness = kDisorder, .idle_after = Duration(200)})
                                         .merge(ticks.event_time(time_of, {}))
                                         .key_by(&ContractRow::key)
                                         .process("tell time", TellTime{});
  return timed;
}

Stream<ContractRow> ContractJob::rows() const {
  if (role_ == "flood") return pipeline_.source("rows", Generate<ContractRow>{.record = large_row, .count = 1'000'000});
  const Follow follow = role_ == "write" ? Follow::NewFiles : Follow::No;
  return pipeline_.source("rows", JsonLines<ContractRow>{.path = file_, .follow = follow, .look_every = Duration(10)});
}

Stream<ContractRow> ContractJob::keyed_rows() const {
  const auto tell_bad = [](const ContractRow& row) { return row.n >= 0 || say("read a bad row: " + std::to_string(row.n)); };
  const Stream<ContractRow> all = unless_failing(rows());
  return (refused_ == "collect" ? all.filter(tell_bad) : all).key_by(&ContractRow::key).stream();
}

}  // namespace weir::testing
