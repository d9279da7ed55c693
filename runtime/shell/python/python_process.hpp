// The Python processes that serve a job. Each has a control socket to the engine, over which it receives the job's code and then a new
// socket for each operator. It exits when the control socket is closed, and therefore also when the engine is killed. The functions throw
// Failure.
#pragma once

#include <map>
#include <mutex>
#include <string>
#include <vector>

#include <sys/types.h>

#include <weir/rows/python_channel.hpp>

namespace weir::shell {

/// Runs main() of a module of the package weir, with the interpreter named by WEIR_PYTHON or else with python3.
class PythonProcess {
 public:
  explicit PythonProcess(const std::string& module);
  /// Lets the process exit, and kills it if that takes more than ten seconds.
  ~PythonProcess();
  PythonProcess(const PythonProcess&) = delete;
  PythonProcess& operator=(const PythonProcess&) = delete;

  int socket() const { return socket_.get(); }
  rows::MessageReader ask(const rows::MessageWriter& question) const;
  bool has_ended() const;

 private:
  Descriptor socket_;
  pid_t process_ = 0;
};

/// One process per task index, so that Python code can use as many cores as the job's parallelism. A process that has ended is replaced.
class PythonPool final : public rows::PythonHost {
 public:
  explicit PythonPool(std::string code) : code_(std::move(code)) {}
  /// Lets all processes exit concurrently.
  ~PythonPool() override;
  Descriptor connect(std::uint32_t task) override;

 private:
  std::string code_;
  std::mutex mutex_;
  std::map<std::uint32_t, std::unique_ptr<PythonProcess>> processes_;
};

/// The Python program that has started this process.
class PythonProgram final : public rows::PythonHost {
 public:
  explicit PythonProgram(int socket) : socket_(socket) {}
  Descriptor connect(std::uint32_t task) override;

 private:
  int socket_;
};

}  // namespace weir::shell
