// The job that the contract test runs; see contract.hpp. A connector's job puts its own source and sink into it:
//
//   WEIR_JOB(kafka_contract) {
//     const weir::testing::ContractJob job(pipeline, options);
//     if (job.reads()) job.read(weir::Kafka<ContractRow>{.brokers = job.address(), .topic = job.place});
//     else job.write(weir::KafkaTopic{.brokers = job.address(), .topic = job.place, .buffer_bytes = job.buffer_bytes});
//   }
#pragma once

#include <cstdio>

#include <weir/connectors/secret.hpp>
#include <weir/weir.hpp>

#include "contract/contract_row.hpp"

namespace weir::testing {

class ContractJob {
 public:
  static constexpr std::size_t buffer_bytes = 2 << 20;  // for the sink

  ContractJob(Pipeline& pipeline, const Options& options)
      : port(static_cast<std::uint16_t>(options.number("port"))),
        place(options.get("place")),
        password(Secret::file(options.get("password-file"))),
        name(options.get("name", {.fallback = "server"})),
        pipeline_(pipeline),
        role_(
            options.get("role", {.choices = {"write", "write-and-end", "flood", "read", "read-timed", "read-from-now", "read-skipping"}})),
        file_(options.get("file")),
        refused_(options.get("refused", {.fallback = "fail", .choices = {"fail", "skip", "collect"}})),
        fails_at_(options.number("fails-at", {.fallback = "-1"})) {}

  std::string address() const { return "127.0.0.1:" + std::to_string(port); }
  bool reads() const { return role_.starts_with("read"); }
  /// Whether the source is to leave out what the server has when the job begins.
  bool starts_now() const { return role_ == "read-from-now"; }
  BadRowOptions source_errors() const { return {role_ == "read-skipping" ? BadRows::Skip : BadRows::Fail}; }

  template <class Source>
  void read(Source source) const {
    source.errors = source_errors();
    keep(pipeline_.source(name, std::move(source)));
  }
  /// For a source whose records must be turned into rows first.
  void keep(Stream<ContractRow> rows) const {
    if (role_ == "read-timed") rows = beside_ticks(rows);
    if (starts_now()) rows = rows.filter([](const ContractRow& row) { return say("read row " + std::to_string(row.n)); });
    unless_failing(rows).sink("file", JsonFile{.path = file_});
  }

  template <class Sink>
  void write(Sink sink) const {
    const auto tell_bad = [](const ContractRow& row) { return row.n >= 0 || say("read a bad row: " + std::to_string(row.n)); };
    const Stream<ContractRow> all = unless_failing(rows());
    const Stream<ContractRow> keyed = (refused_ == "collect" ? all.filter(tell_bad) : all).key_by(&ContractRow::key).stream();
    if constexpr (RejectingSink<Sink>) {
      sink.errors = {refused_ == "fail" ? BadRows::Fail : refused_ == "skip" ? BadRows::Skip : BadRows::Collect};
      if (sink.emits_rejected())
        return keyed.sink_with_bad_rows(name, std::move(sink)).sink("refused", JsonFile{.path = file_ + ".refused"});
    }
    keyed.sink(name, std::move(sink));
  }

  const std::uint16_t port;
  const std::string place;  // the topic, table or queue
  const Secret password;
  const std::string name;  // of the source or sink

 private:
  static constexpr Duration kDisorder = std::chrono::hours(1);  // rows have their numbers as milliseconds

  static bool say(const std::string& line) { return std::fputs((line + ".\n").c_str(), stderr) >= 0; }

  Stream<ContractRow> unless_failing(const Stream<ContractRow>& rows) const {
    return rows.filter([bug = fails_at_](const ContractRow& row) {
      if (bug >= 0 && row.n == bug) throw PermanentFailure("asked to fail");
      return true;
    });
  }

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

  Stream<ContractRow> beside_ticks(const Stream<ContractRow>& rows) const {
    const auto time_of = [](const ContractRow& row) { return EventTime{row.n}; };
    const auto ticks =
        pipeline_.source("ticks", JsonLines<ContractRow>{.path = file_ + ".ticks", .follow = Follow::NewFiles, .look_every = Duration(10)});
    return rows.event_time(time_of, {.out_of_orderness = kDisorder, .idle_after = Duration(200)})
        .merge(ticks.event_time(time_of, {}))
        .key_by(&ContractRow::key)
        .process("tell time", TellTime{});
  }

  /// A kilobyte that does not compress.
  static ContractRow large_row(std::int64_t n) {
    ContractRow row{n, n % 10, std::string(1'000, ' ')};
    auto noise = static_cast<std::uint64_t>(n);
    for (char& letter : row.text) letter = static_cast<char>('a' + ((noise = noise * 6364136223846793005U + 1) >> 60));
    return row;
  }

  Stream<ContractRow> rows() const {
    if (role_ == "flood") return pipeline_.source("rows", Generate<ContractRow>{.record = large_row, .count = 1'000'000});
    const Follow follow = role_ == "write" ? Follow::NewFiles : Follow::No;
    return pipeline_.source("rows", JsonLines<ContractRow>{.path = file_, .follow = follow, .look_every = Duration(10)});
  }

  Pipeline& pipeline_;
  std::string role_;
  std::string file_;
  std::string refused_;    // what becomes of rows that the server refuses
  std::int64_t fails_at_;  // the row at which this version of the job has a bug; -1: none
};

}  // namespace weir::testing
