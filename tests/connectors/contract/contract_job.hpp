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

  ContractJob(Pipeline& pipeline, const Options& options);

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
  void keep(Stream<ContractRow> rows) const;

  template <class Sink>
  void write(Sink sink) const {
    const Stream<ContractRow> keyed = keyed_rows();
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
  Stream<ContractRow> unless_failing(const Stream<ContractRow>& rows) const;
  Stream<ContractRow> beside_ticks(const Stream<ContractRow>& rows) const;
  Stream<ContractRow> rows() const;
  /// The rows that the sink gets.
  Stream<ContractRow> keyed_rows() const;

  Pipeline& pipeline_;
  std::string role_;
  std::string file_;
  std::string refused_;    // what becomes of rows that the server refuses
  std::int64_t fails_at_;  // the row at which this version of the job has a bug; -1: none
};

}  // namespace weir::testing
