// Python's functions run in processes of their own. An operator has a channel to one of them, and asks it once for each batch.
//
//   first question := the kind of operator, the function's name in the job, fields*
//   first answer   := "ok", ["events"]                       with "events", Python wants to know of checkpoints and of the end
//   event          := -1, its name, ...                      a question; no other begins with a negative number
//   answer         := "ok", what was asked for  |  "raised", a traceback  |  "refused", why trying again is of no use
#pragma once

#include <memory>
#include <string>
#include <vector>

#include <weir/base/descriptor.hpp>
#include <weir/dataflow/operator.hpp>
#include <weir/rows/python_columns.hpp>

namespace weir::rows {

/// What has the functions of a job. Any thread.
class PythonHost {
 public:
  virtual ~PythonHost() = default;
  /// A socket to the process that serves this task. Throws Failure.
  virtual Descriptor connect(std::uint32_t task) = 0;
};

/// A value.
struct PythonCode {
  std::shared_ptr<PythonHost> host;  // owned by the job's definition and its operators
  std::string name;
};

/// Connects when it is first asked, so that state can be declared without Python. A resource; one thread.
class PythonChannel {
 public:
  PythonChannel(PythonCode code, std::string kind, std::vector<Fields> fields);

  /// Waits for the answer, and returns what follows its "ok". Throws Failure.
  MessageReader ask(const MessageWriter& question, const OperatorContext& context);
  /// Sends an event, "checkpoint" or "finish", and waits until it is handled. Does nothing unless Python has asked for events.
  void notify(std::string_view event, const OperatorContext& context);

 private:
  PythonCode code_;
  std::string kind_;
  std::vector<Fields> fields_;
  Descriptor socket_;
  bool wants_events_ = false;
};

/// The beginning of a question that is an event.
MessageWriter python_event(std::string_view name);

/// What follows the "ok" of the next answer. Throws Failure for any other.
MessageReader receive_answer(int socket);

}  // namespace weir::rows
