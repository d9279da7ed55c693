// The Python processes that serve a job. Each has a socket to the engine, over which it gets the job's code, and then a new socket for
// each operator. It ends when that first socket is closed, so also when the engine is killed. Functions throw Failure.
#pragma once

#include <map>
#include <mutex>
#include <string>
#include <vector>

#include <sys/types.h>

#include <weir/rows/python_channel.hpp>

namespace weir::shell {

/// Runs main() of a module of the package weir, by the interpreter that WEIR_PYTHON names, or else by python3. A resource.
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

/// A process for each number of a task, so that plain Python uses as many cores as the job's parallelism. One that has ended is replaced.
class PythonPool final : public rows::PythonHost {
 public:
  explicit PythonPool(std::string code) : code_(std::move(code)) {}
  /// The processes exit at the same time.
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
