// Lets nodes read the materialized views of a worker process over connections of their own (wire/view_reader_messages.hpp). Each connection
// has a thread, which passes the questions to the tasks' actors and waits for their answers. Thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include <weir/actors/actor_network.hpp>
#include <weir/wire/view_reader_messages.hpp>

namespace weir {

/// Owned by the workers of a process, its listener and its connections.
class ViewServer : public std::enable_shared_from_this<ViewServer> {
 public:
  explicit ViewServer(std::uint64_t job) : job_(job) {}

  /// Returns HOST:PORT, or an empty string if it cannot listen. The first call opens the port.
  std::string listen(ActorNetwork& network, const std::string& host);
  /// Sets the tasks that answer for an attempt, by their numbers. Those of other workers are null.
  void show(std::uint64_t attempt, std::vector<caf::actor> tasks);
  void hide(std::uint64_t attempt);

 private:
  void serve(MessageChannel& channel);
  wire::ViewAnswers answer(std::vector<wire::ViewQuestion> questions);
  caf::actor task_for(const wire::ViewQuestion& question);

  const std::uint64_t job_;
  std::mutex mutex_;
  std::string address_;
  std::map<std::uint64_t, std::vector<caf::actor>> attempts_;
};

}  // namespace weir
