#include <weir/shell/java_host.hpp>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <sstream>

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <weir/base/installation.hpp>

namespace weir::shell {
namespace {

constexpr const char* kJavaAdvice =
    "cannot start Java; functions in Java need a Java runtime of version 17 or later, such as default-jre-headless, in JAVA_HOME or on the "
    "PATH";

std::string java_variable(const char* name) {
  const char* const value = std::getenv(name);
  return value != nullptr ? value : "";
}

HostProcess::Command java_command() {
  std::error_code ignored;
  const auto jar = module_path("java/weir-host.jar");
  if (!std::filesystem::exists(jar, ignored)) {
    throw PermanentFailure("support for functions in Java is not installed; " + installation_advice("weir-java") +
                           ". Missing: " + jar.string());
  }
  const std::string home = java_variable("JAVA_HOME");
  // A stopping job needs its functions until it has ended. With -Xrs the JVM leaves the signals that stop it blocked.
  std::vector<std::string> words{home.empty() ? "java" : home + "/bin/java", "-Xrs", "-Xms32m", "-XX:-UsePerfData"};
  // A service often has no locale, and Java would then replace all characters outside ASCII by question marks.
  words.insert(words.end(), {"-Dfile.encoding=UTF-8", "-Dstderr.encoding=UTF-8"});
  const std::string options = java_variable("WEIR_JAVA_OPTIONS");
  const bool names_collector =
      (options + java_variable("JAVA_TOOL_OPTIONS") + java_variable("JDK_JAVA_OPTIONS")).find("GC") != std::string::npos;
  if (!names_collector) words.emplace_back("-XX:+UseSerialGC");
  std::istringstream given(options);
  for (std::string word; given >> word;) words.push_back(word);
  words.insert(words.end(), {"-jar", jar.string()});
  return {.words = std::move(words), .socket = STDIN_FILENO, .advice = kJavaAdvice, .blocked_signals = {SIGINT, SIGTERM}};
}

}  // namespace

void JavaHost::start() {
  auto process = std::make_unique<HostProcess>(java_command());
  rows::send_message(process->socket(), rows::MessageWriter().add(setup_));
  std::optional<rows::MessageReader> answer = rows::receive_message(process->socket());
  if (!answer) throw Failure(std::string(kJavaAdvice) + ". The JVM exited while it started; see its output, and check WEIR_JAVA_OPTIONS");
  if (answer->take() != "ok") throw Failure(std::string(answer->take()));
  directory_ = answer->take();
  process_ = std::move(process);
}

void JavaHost::stop() {
  if (!process_) return;
  process_.reset();
  std::error_code ignored;
  std::filesystem::remove_all(directory_, ignored);  // a JVM that was killed has left it behind
}

Descriptor JavaHost::connect(std::uint32_t /*task*/) {
  const std::scoped_lock lock(mutex_);
  if (process_ && process_->has_ended()) stop();
  if (!process_) start();
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  (directory_ / "socket").string().copy(address.sun_path, sizeof address.sun_path - 1);
  Descriptor socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  while (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
    if (errno == EINTR) continue;
    const std::string reason = std::strerror(errno);
    stop();
    throw Failure("cannot reach the Java process at " + directory_.string() + ": " + reason);
  }
  return socket;
}

}  // namespace weir::shell
