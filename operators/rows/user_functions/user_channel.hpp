// The connection to one instance of a user-defined function. Messages, answers and columns are those of python_channel.hpp, except that
// decimals and timestamps keep their storage (data_type.hpp). runtime/java and runtime/python/weir/_udf implement the other end.
//
//   request                                                                      what follows the "ok" of its answer
//   "sql function", implementation                       the first request       nothing
//   0                                                    Describe                (key, value)*
//   1, name, count, arguments                            Bind                    (key, value)*
//   2, name, arguments, fields, task, parallelism,       Open                    nothing
//      attempt, time zone, (job parameter, value)*
//   3, size, column*                                     Evaluate                metrics, column
//   4, size, column*, ...                                Aggregate               metrics, ...; see hosted_accumulators.hpp
//   5                                                    Finish                  metrics
//
//   arguments := one part, which is a message of (type, is constant, [column of one row])*
//   fields    := the parameters, followed by the result
//   metrics   := count, (name, is counter, a double) * count
//
// The keys are listed in sql/user_functions.hpp. Closing the connection closes the function. Not thread-safe. All functions throw Failure.
#pragma once

#include <memory>

#include <weir/rows/python_channel.hpp>
#include <weir/rows/user_call.hpp>

namespace weir::rows {

enum class UserRequest : std::uint8_t { Describe, Bind, Open, Evaluate, Aggregate, Finish };

MessageWriter user_request(UserRequest kind);
std::string encode_arguments(const Expressions& arguments);

class UserChannel {
 public:
  /// The function must outlive the channel.
  UserChannel(const UserFunction& function, std::uint32_t task);
  /// Waits up to ten seconds for the function's close().
  ~UserChannel();
  UserChannel(const UserChannel&) = delete;
  UserChannel& operator=(const UserChannel&) = delete;

  MessageReader ask(const MessageWriter& request);

 private:
  const UserFunction& function_;
  Descriptor socket_;
};

/// The instance that serves one call in one task. Its metrics belong to the operator that creates it.
class UserInstance {
 public:
  explicit UserInstance(std::shared_ptr<const UserCall> call);

  /// Opens the function now if the task awaits the switch of a live change. Otherwise the first request opens it.
  void prepare(const OperatorContext& task);
  MessageWriter request(UserRequest kind, const Vectors& arguments, std::size_t size) const;
  /// Returns what follows the metrics. `task` may be null.
  MessageReader ask(const MessageWriter& request, const OperatorContext* task);
  /// Tells an opened function that its input has ended, if it wants to know.
  void finish();
  Vector read_results(MessageReader& answer, std::size_t size) const { return read_column(answer, result_, size); }

 private:
  struct Metric {
    std::shared_ptr<MetricCell> cell;  // shared with the operator's metrics
    double counted = 0;
  };

  std::unique_ptr<UserChannel> open(const OperatorContext* task) const;
  void read_metrics(MessageReader& answer);

  std::shared_ptr<const UserCall> call_;
  Fields parameters_;  // these two have the types that are transferred
  DataType result_;
  std::unique_ptr<UserChannel> channel_;
  OperatorMetrics* operator_metrics_ = MetricScope::current();
  std::map<std::string, Metric> metrics_;
};

}  // namespace weir::rows
