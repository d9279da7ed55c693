// One table that a script writes, with the rows of the trial and those that the table really has. For one thread; it must outlive the jobs.
#pragma once

#include <weir/cli/verification_report.hpp>
#include <weir/shell/replayed_sources.hpp>
#include <weir/shell/result_lineage.hpp>
#include <weir/shell/row_comparison.hpp>
#include <weir/shell/row_recorder.hpp>

namespace weir::shell {

class ComparedSink {
 public:
  /// The statements must write the same table, and their plans must outlive this. Asks the server of a JDBC table.
  ComparedSink(std::vector<const sql::Sink*> statements, const ReplayedSources& sources, const cli::VerifyRequest& request);

  /// False if the sink cannot be compared.
  bool is_comparable() const { return problem_.empty(); }
  /// Records why it cannot be.
  void give_up(const std::string& problem);

  /// Returns the operator that replaces the sink of one of the statements.
  OperatorFactory trial_sink(const sql::Sink& statement);
  void begin_recent_rows() { trial_.begin_recent_rows(); }
  /// Returns the job that reads the table. It may be read twice. Throws Failure.
  JobGraph reading_job();

  /// Compares the rows after all jobs have ended.
  void compare(const ReplayedSources& sources);
  bool differs() const { return result_.differing_rows > 0; }
  void report_to(cli::JobVerification& report) &&;

 private:
  void trace_statements(const ReplayedSources& sources);
  void choose_columns(const cli::VerifyRequest& request);
  void choose_message_key(const rows::TableConnectors& connectors);
  std::string exclusion_of(std::uint32_t column, const cli::VerifyRequest& request) const;
  rows::ColumnList identifying_columns() const;
  bool is_upserted() const;
  std::optional<std::uint32_t> window_column() const;
  const rows::ConnectedTable& table() const { return statements_.front()->table().table.connected; }

  std::vector<const sql::Sink*> statements_;
  std::string problem_;
  std::optional<rows::ConnectedTable> stored_;  // reads the table
  std::optional<rows::ConnectedTable> keyed_;   // replaces it if the keys of its messages are compared as bytes
  ComparedColumn::Role message_key_ = ComparedColumn::Role::Excluded;
  ResultLineage lineage_;  // of all statements
  std::vector<ComparedColumn> columns_;
  ComparisonRules rules_;
  cli::ComparedSinkInfo info_;
  RecordedRows trial_;
  std::list<RecordedRows> readings_;  // of the table
  RowComparison result_;
};

}  // namespace weir::shell
