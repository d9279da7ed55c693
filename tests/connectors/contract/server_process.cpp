#include "contract/server_process.hpp"

#include <fstream>
#include <set>
#include <thread>

#include <weir/connectors/tcp_socket.hpp>

#include "support/loopback_port.hpp"

namespace weir::testing {
namespace {

constexpr std::chrono::minutes kServerTimeout(4);  // bounds a run that hangs; Java starts slowly on a loaded machine

}  // namespace

void ServerProcess::start(const std::function<bool()>& ready) {
  std::vector<std::string> words{"--pdeathsig", "KILL", "env"};
  words.insert(words.end(), command_.begin(), command_.end());
  process_.emplace("/usr/bin/setpriv", words, log_);
  eventually("the server that writes " + log_.string(), [&] {
    if (process_->wait_for(std::chrono::milliseconds(50))) throw std::runtime_error("the server has ended: " + log());
    try {
      return ready();
    } catch (const Failure&) {
      return false;
    }
  });
}

std::uint16_t new_port() {
  static std::set<std::uint16_t> given;
  std::uint16_t port = free_port();
  while (!given.insert(port).second) port = free_port();
  return port;
}

bool is_open(std::uint16_t port) { return TcpSocket::connect({"127.0.0.1", port}, kServerTimeout, StopSignal()).ok(); }

std::string loopback(std::uint16_t port) { return "127.0.0.1:" + std::to_string(port); }

std::string output_of(std::vector<std::string> command, const std::string& input) {
  const TemporaryDirectory directory;
  std::ofstream(directory / "input") << input;
  command.insert(command.begin(), {"-c", R"(exec env "$@" <"$0")", directory / "input"});
  const auto status = Process("/bin/sh", command, directory / "output").wait_for(kServerTimeout);
  std::string output = content_of(directory / "output");
  if (status != 0) throw std::runtime_error(command[3] + " has failed: " + output);
  if (output.ends_with('\n')) output.pop_back();
  return output;
}

void eventually(const std::string& what, const std::function<bool()>& holds) {
  for (const auto until = std::chrono::steady_clock::now() + kServerTimeout; !holds();
       std::this_thread::sleep_for(std::chrono::milliseconds(5))) {
    if (std::chrono::steady_clock::now() > until) throw std::runtime_error("waited in vain for " + what);
  }
}

ServerFolder::ServerFolder() {
  write("password", kServerPassword);
  output_of({"openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-subj", "/CN=test",
             "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", *this / "key.pem", "-out", *this / "certificate.pem"});
}

std::string ServerFolder::write(const std::string& name, const std::string& content) const {
  std::ofstream(*this / name) << content;
  return *this / name;
}

}  // namespace weir::testing
