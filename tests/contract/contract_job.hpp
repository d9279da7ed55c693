// The job that the contract test runs; see contract.hpp. A connector's job puts its own source and sink into it:
//
//   WEIR_JOB(kafka_contract) {
//     const weir::testing::ContractJob job(pipeline, options);
//     if (job.reads()) job.read(weir::Kafka<ContractRow>{.brokers = job.address(), .topic = job.place});
//     else job.write(weir::KafkaTopic{.brokers = job.address(), .topic = job.place, .buffer_bytes = job.buffer_bytes});
//   }
#pragma once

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
        pipeline_(pipeline),
        role_(options.get("role", {.choices = {"write", "write-and-end", "flood", "read"}})),
        file_(options.get("file")) {}

  std::string address() const { return "127.0.0.1:" + std::to_string(port); }
  bool reads() const { return role_ == "read"; }

  template <class Source>
  void read(Source source) const {
    keep(pipeline_.source("server", std::move(source)));
  }
  /// For a source whose records must be turned into rows first.
  void keep(const Stream<ContractRow>& rows) const { rows.sink("file", JsonFile{.path = file_}); }

  template <class Sink>
  void write(Sink sink) const {
    rows().key_by(&ContractRow::key).stream().sink("server", std::move(sink));
  }

  const std::uint16_t port;
  const std::string place;  // the topic, table or queue
  const Secret password;

 private:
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
};

}  // namespace weir::testing
