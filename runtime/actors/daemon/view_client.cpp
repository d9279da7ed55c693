#include <weir/actors/view_client.hpp>

#include <future>
#include <list>
#include <mutex>
#include <utility>

#include <caf/all.hpp>

#include <weir/actors/node_messages.hpp>
#include <weir/actors/remote_messages.hpp>

namespace weir {
namespace {

constexpr std::chrono::seconds kViewCallTimeout{5};     // longer than the relay's timeout
constexpr std::chrono::seconds kWorkerReadTimeout{3};   // longer than a worker waits for its tasks
constexpr std::chrono::seconds kViewLeaderTimeout{1};   // the views of running jobs can be read without a leader
constexpr std::chrono::seconds kWorkerChannelLife{30};  // of an idle connection, and of the memory of a failed one

/// Calls `start` with a function that takes the result. Returns a default value after the timeout.
template <class T, class Start>
T awaited_result(std::chrono::seconds timeout, const Start& start) {
  const auto promise = std::make_shared<std::promise<T>>();  // shared with the answer, which may come later
  auto future = promise->get_future();
  start([promise](T result) { promise->set_value(std::move(result)); });
  return future.wait_for(timeout) == std::future_status::ready ? future.get() : T();
}

/// A pool of connections to the ViewServers of workers. Thread-safe.
class WorkerChannels {
 public:
  explicit WorkerChannels(ActorNetwork& network) : network_(network) {}

  std::optional<std::vector<wire::TaskViews>> ask(const WorkerQuestions& questions) {
    Connections taken;
    for (const auto& [address, asked] : questions) {
      taken.splice(taken.end(), take(address));
      if (taken.back().channel) continue;
      give_back(std::move(taken));
      return std::nullopt;
    }
    const auto deadline = MessageChannel::Clock::now() + kWorkerReadTimeout;
    std::erase_if(taken, [&](Connection& one) { return !one.channel->send(wire::encode(questions.at(one.address)), deadline); });
    std::vector<wire::TaskViews> answers;
    std::erase_if(taken, [&](Connection& one) {
      const std::optional<std::string> reply = one.channel->receive(deadline);
      if (reply) std::ranges::move(wire::decode<wire::ViewAnswers>(*reply).or_throw().tasks, std::back_inserter(answers));
      one.expires = deadline + kWorkerChannelLife;
      return !reply;
    });
    give_back(std::move(taken));
    return answers;
  }

 private:
  struct Connection {
    std::string address;
    MessageChannel::Clock::time_point expires;
    std::optional<MessageChannel> channel;  // empty if the address could not be reached
  };
  using Connections = std::list<Connection>;

  /// Returns one connection.
  Connections take(const std::string& address) {
    const auto now = MessageChannel::Clock::now();
    Connections taken;
    {
      const std::lock_guard lock(mutex_);
      std::erase_if(idle_, [&](const Connection& one) { return one.expires < now; });
      if (const auto found = std::ranges::find(idle_, address, &Connection::address); found != idle_.end())
        taken.splice(taken.end(), idle_, found);
    }
    if (taken.empty()) taken.push_back({address, now + kWorkerChannelLife, network_.open_channel(address)});
    return taken;
  }

  void give_back(Connections connections) {
    const std::lock_guard lock(mutex_);
    idle_.splice(idle_.begin(), connections);
  }

  ActorNetwork& network_;
  std::mutex mutex_;
  Connections idle_;  // the most recently used first
};

Result<wire::PartsRead> read_stored_parts(const caf::actor& node, std::uint64_t job, const wire::ReadParts& wanted) {
  const caf::scoped_actor self(node->home_system());
  self->send(node, message::make_packet(job, 0, wanted));
  Result<wire::PartsRead> read = Error{"the nodes that store the checkpoint do not respond"};
  self->receive([&](const message::Packet& answer) { read = wire::decode<wire::PartsRead>(answer.bytes); },
                caf::after(kViewCallTimeout) >> [] {});
  if (read && !read->error.empty()) return Error{read->error};
  return read;
}

}  // namespace

ViewAccess view_access_of(const caf::actor& node, ActorNetwork& network) {
  ViewAccess access;
  access.ask = [node](const wire::ViewQuestion& wanted) {
    return awaited_result<std::vector<wire::TaskViews>>(kViewCallTimeout, [&](const auto& answer) {
      caf::anon_send(node, message::GatherViews{std::make_shared<ViewCall>(ViewCall{wanted, answer})});
    });
  };
  // The pool is owned by the copies of this function.
  access.ask_workers = [pool = std::make_shared<WorkerChannels>(network)](const WorkerQuestions& questions) {
    return pool->ask(questions);
  };
  access.ask_leader = [node](const std::string& path) {
    return awaited_result<LeaderAnswer>(kViewLeaderTimeout, [&](const auto& answer) {
      const auto reply = [answer](std::uint32_t status, std::string body) { answer(LeaderAnswer{status, std::move(body)}); };
      caf::anon_send(node, message::Ask{std::make_shared<AdminCall>(AdminCall{"GET", path, "", reply})});
    });
  };
  access.read_parts = [node](std::uint64_t job, const wire::ReadParts& wanted) { return read_stored_parts(node, job, wanted); };
  return access;
}

}  // namespace weir
