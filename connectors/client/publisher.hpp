// What a connector implements to write to a server exactly once; staged_sink.hpp does the rest.
//
// Each start of a sink's task opens a lane with a random name and numbers the rows it stages there, parcel by parcel. The server keeps a
// marker per lane: the number of the last parcel it has. Rows and marker go in by one transaction, so after any failure the marker tells
// whether the rows are there. Since a lane is never continued by another start, no number is used twice, even when a job starts over or
// goes back to an old savepoint.
//
// A publisher is made, used and destroyed on the sink's own thread, and may block. It reports trouble by throwing:
//
//   Failure           waiting may help. The message has address and cause. The publisher is destroyed and a new one tries again
//   PermanentFailure  a wrong password, a missing table. The job fails
//   RowRefused        a row that the server will never take, unless the sink's `errors` let it be left out; see refusals.hpp
//   Superseded        a later attempt of the job has taken over. The task fails
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <weir/connectors/bad_rows.hpp>
#include <weir/connectors/tcp_socket.hpp>
#include <weir/dataflow/job_generation.hpp>
#include <weir/dataflow/sink_feedback.hpp>
#include <weir/dataflow/start_check.hpp>

namespace weir {

class DatabaseSession;

/// The rows of one transaction, or with a DatabaseSession, a part of them.
struct Parcel {
  std::string lane;          // 32 hexadecimal digits
  std::uint64_t after = 0;   // the lane's marker before these rows; 0: it has none yet
  std::uint64_t number = 0;  // the marker with them
  std::string rows;          // as the sink encoded them, one after the other

  std::string layout = {};                  // how to read them: StagingOptions::layout of the code that staged them
  BadRows errors = BadRows::Fail;           // what becomes of a row that the server refuses
  std::vector<std::uint64_t> settled = {};  // the `after` of the lane's earlier transactions whose refusals the server may now forget
};

/// A row that was left out of a transaction.
struct Refusal {
  std::uint64_t after = 0;   // of the transaction's parcel
  std::uint64_t offset = 0;  // bytes of its rows before this one
  std::string column = {};   // empty when the server does not say
  std::string reason = {};   // one line with the server's address and words
};
WEIR_LAZY_RECORD(Refusal, after, offset, column, reason);

class Publisher {
 public:
  virtual ~Publisher() = default;

  /// In one transaction: unless the lane's marker is greater than `parcel.after`, writes the rows and sets the marker to `parcel.number`.
  /// Returns the marker as it is afterwards. A server without transactions writes the rows and returns `parcel.number`: at least once.
  virtual std::uint64_t publish(const Parcel& parcel) = 0;

  /// After publish(): the rows that it has left out. If it found the rows there, at least those that were left out behind `parcel.after`.
  virtual std::vector<Refusal> take_refusals() { return {}; }

  /// Whether the marker of a lane that another task publishes has reached `number`. Newer rows wait for that, so that the rows of a key
  /// stay in order when the key moves to another task. They also wait for that task's own report (lane_progress.hpp), so a server
  /// without markers needs no override.
  virtual bool has_reached(const std::string& /*lane*/, std::uint64_t /*number*/) { return true; }

  /// The server as messages name it, for the figures: "PostgreSQL at db:5432".
  virtual std::string peer() const { return {}; }

  /// If this is not null, the session begins and commits the transactions of publish(); see database_session.hpp.
  virtual DatabaseSession* session() { return nullptr; }

  /// Called after connecting. A publisher whose target can have constraints between rows keeps `needs_history` up to date.
  virtual void report_constraints(const SinkFeedbackPtr& feedback) { feedback->needs_history = false; }
};

struct PublisherContext {
  const StopSignal& stop;          // raised when the task ends; every wait should then end soon, by throwing Failure
  std::string sink;                // its name in the pipeline
  std::vector<std::string> lanes;  // that this task has rows of, or will have, in the order in which it publishes them

  DatabaseSession* session = nullptr;  // of the first sink in the commit group, for the other sinks to join

  JobGeneration generation = {};
  std::uint32_t task = 0;
  std::uint32_t parallelism = 1;
};

/// Connects and checks that the table or topic exists. Should give up within eight seconds.
using ConnectPublisher = std::function<std::unique_ptr<Publisher>(const PublisherContext&)>;
/// The part of that which changes nothing; see start_check.hpp.
using CheckTarget = std::function<void(const StartCheck&, const StopSignal&)>;

}  // namespace weir
