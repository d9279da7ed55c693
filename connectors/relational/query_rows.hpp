// Reads the result of a query exactly once, or fails. After an interruption the query runs again, and the rows that were already read are
// skipped. A checkpoint has their number and their hash, so a result that now begins with other rows is detected.
#pragma once

#include <weir/connectors/row_source.hpp>
#include <weir/connectors/tcp_socket.hpp>
#include <weir/dataflow/optional_acknowledgements.hpp>

namespace weir::relational {

inline constexpr const char* kQuerySplit = "query";

/// The part of a query source that depends on the database.
class Query {
 public:
  /// Receives a result.
  struct Output {
    const StopSignal& stop;
    std::function<void(const std::string& server)> connected;
    std::function<void(Tuple)> row;
  };

  virtual ~Query() = default;
  /// Only connects; see start_check.hpp.
  virtual void check_login(const StopSignal& /*stop*/) const {}
  /// These two are called on the task's thread. The second is a ParseTuple.
  virtual void open(OperatorContext& /*context*/) {}
  virtual std::optional<std::string> parse(const Tuple& tuple, void* record) = 0;
  /// Connects and runs the query, on a thread that may block. Called again after a Failure.
  virtual void run(const Output& output) = 0;
};

std::unique_ptr<Rows> query_rows(std::unique_ptr<Query> query, const BadRowOptions& errors);

/// The source around query_rows().
template <class T>
class QueryResultSource final : public RowSource<T>, public OptionalAcknowledgements {
 public:
  explicit QueryResultSource(std::unique_ptr<Rows> rows) : RowSource<T>(kQuerySplit, std::move(rows)) {}
  bool acknowledges_checkpoints() const override { return false; }
};

}  // namespace weir::relational
