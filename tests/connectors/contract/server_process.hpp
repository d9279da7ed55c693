// Real servers and their tools as processes of a test.
#pragma once

#include <functional>
#include <optional>

#include "support/process.hpp"
#include "support/temporary_directory.hpp"

namespace weir::testing {

inline constexpr const char* kServerPassword = "it's a \"secret\"+/=";

/// Ends with the test's process, however that ends.
class ServerProcess {
 public:
  /// The command may begin with NAME=VALUE words.
  ServerProcess(std::vector<std::string> command, std::filesystem::path log) : command_(std::move(command)), log_(std::move(log)) {}

  /// Returns when it is ready; throws with its log when it ends first. `ready` may say no by throwing Failure.
  void start(const std::function<bool()>& ready);
  void kill() { process_.reset(); }
  void signal(int number) { process_->signal(number); }
  std::string log() const { return content_of(log_); }

 private:
  std::vector<std::string> command_;
  std::filesystem::path log_;
  std::optional<Process> process_;
};

/// A free port that this process was not given before: a server needs several before it takes any.
std::uint16_t new_port();
/// Whether a port of loopback takes connections.
bool is_open(std::uint16_t port);
std::string loopback(std::uint16_t port);

/// What a command prints, without the last line end. Throws that unless it succeeds.
std::string output_of(std::vector<std::string> command, const std::string& input = {});

/// Throws when the condition does not come true within minutes.
void eventually(const std::string& what, const std::function<bool()>& holds);

/// A server's folder. It has the file "password", and "certificate.pem" with "key.pem", self-signed for 127.0.0.1.
class ServerFolder {
 public:
  ServerFolder();
  std::string operator/(const std::string& name) const { return directory_ / name; }
  /// Returns the file's path.
  std::string write(const std::string& name, const std::string& content) const;

 private:
  TemporaryDirectory directory_;
};

}  // namespace weir::testing
