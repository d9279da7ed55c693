#include <weir/actors/actor_process.hpp>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <random>
#include <thread>

#include <caf/all.hpp>
#include <caf/detail/get_root_uuid.hpp>
#include <caf/io/all.hpp>

#include <weir/actors/remote_messages.hpp>
#include <weir/actors/scheduler.hpp>

/// Takes the place of CAF's own function, which returns the id of the root file system. By a hash of that and of the network's hardware
/// addresses, and by the process id, CAF tells processes apart; in containers that share their host's network all of it is the same.
std::string caf::detail::get_root_uuid() {
  constexpr int kNumbers = 4;  // 128 bits
  std::random_device random;
  std::string text;
  for (int i = 0; i < kNumbers; ++i) text += std::to_string(random()) + ' ';
  return text;
}

namespace weir {

ActorProcessConfig::ActorProcessConfig(const ActorProcessOptions& options) {
  const std::uint32_t threads = options.threads > 0 ? options.threads : std::max(1U, std::thread::hardware_concurrency());
  set("scheduler.max-threads", static_cast<std::size_t>(threads));
  set("scheduler.max-throughput", std::size_t{6});   // messages before another actor gets its turn; a task's may take 2 ms each
  use_run_queue(*this);
  set("middleman.enable-automatic-connections", false);
  set("middleman.heartbeat-interval", std::chrono::duration_cast<caf::timespan>(options.heartbeat));
  set("middleman.connection-timeout", caf::timespan(0));  // a long message would be silence; connection_watch.hpp knows better
  add_message_type<message::Packet>("weir_packet");
  add_message_type<message::Frame>("weir_frame");
  add_message_type<message::FrameTaken>("weir_frame_taken");
  load<caf::io::middleman>();
  std::signal(SIGPIPE, SIG_IGN);  // which OpenSSL has sent when it writes to who has hung up
}

}  // namespace weir
