// A channel (python_channel.hpp) to Python code that goes on working between requests, such as a source. Python can send a signal at any
// time, which wakes the task, so that the task neither polls nor blocks while there is nothing to fetch.
//
//   answer := "ok", "answer", what was asked for  |  a failure, as on a channel
//   signal := "ok", "signal", its name
//
// Not thread-safe; it receives on a thread of its own. The functions throw Failure, also if Python has ended since the last call.
#pragma once

#include <condition_variable>
#include <exception>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>

#include <weir/rows/python_channel.hpp>

namespace weir::rows {

class PythonLink {
 public:
  PythonLink(const PythonCode& code, std::string_view kind, const std::vector<Fields>& fields, OperatorContext& context);
  /// Waits briefly for close() in Python, since the next attempt may need the same lock or port.
  ~PythonLink();
  PythonLink(const PythonLink&) = delete;
  PythonLink& operator=(const PythonLink&) = delete;

  MessageReader ask(const MessageWriter& question);
  /// Returns true if the signal has arrived since the last call.
  bool take_signal(const std::string& name);

 private:
  void receive_until_closed();
  void receive_next();

  Descriptor socket_;
  Waker waker_;
  std::mutex mutex_;
  std::condition_variable received_;
  std::optional<MessageReader> answer_;
  std::set<std::string> signals_;
  std::exception_ptr failure_;
  bool closed_ = false;
  std::thread receiver_;
};

}  // namespace weir::rows
