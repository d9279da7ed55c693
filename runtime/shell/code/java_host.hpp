// The JVM that runs the Java functions of one class path, for all tasks of this process (runtime/java). Java cannot receive a socket from
// another process, so the JVM listens on a Unix socket in a private directory, which also has its copies of the jars.
//
//   on its standard input: request := setup (script_code.hpp);  answer := "ok", the directory  |  "refused", reason
#pragma once

#include <filesystem>
#include <mutex>
#include <string>

#include <weir/rows/python_channel.hpp>
#include <weir/shell/host_process.hpp>

namespace weir::shell {

/// Starts the JVM on the first connect(), and replaces one that has ended. Thread-safe.
class JavaHost final : public rows::PythonHost {
 public:
  explicit JavaHost(std::string setup) : setup_(std::move(setup)) {}
  ~JavaHost() override { stop(); }
  Descriptor connect(std::uint32_t task) override;

 private:
  void start();
  void stop();

  std::string setup_;
  std::mutex mutex_;
  std::unique_ptr<HostProcess> process_;
  std::filesystem::path directory_;
};

}  // namespace weir::shell
