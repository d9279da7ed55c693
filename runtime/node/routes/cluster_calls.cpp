#include <weir/node/cluster_calls.hpp>

#include <algorithm>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <utility>

#include <poll.h>

namespace weir {
namespace {

constexpr std::chrono::milliseconds kAbortPollInterval{50};  // for a closed client socket or node shutdown
constexpr std::chrono::seconds kHalfCloseGrace{2};           // some clients close their half of the connection, and wait

/// A slot for one reply. Later replies are ignored.
template <class T>
struct Reply {
  std::mutex mutex;
  std::condition_variable came;
  std::optional<T> value;

  void set(T given) {
    const std::lock_guard lock(mutex);
    if (!value) value = std::move(given);
    came.notify_all();
  }
};

bool has_hung_up(int socket) {
  pollfd watched{socket, POLLRDHUP, 0};
  return ::poll(&watched, 1, 0) > 0;
}

}  // namespace

/// Calls `send` with the function that takes the reply.
template <class T, class Send>
std::optional<T> ClusterCalls::await(const Send& send, std::chrono::milliseconds timeout, int socket,
                                     const std::function<bool()>& is_futile) {
  if (stopping_) return std::nullopt;
  // Owned by this call and by the reply, which may come when that is over.
  const auto reply = std::make_shared<Reply<T>>();
  send([reply](T value) { reply->set(std::move(value)); });
  const auto began = std::chrono::steady_clock::now();
  std::unique_lock lock(reply->mutex);
  while (!reply->came.wait_for(lock, std::min(timeout, kAbortPollInterval), [&] { return reply->value.has_value(); })) {
    const auto waited = std::chrono::steady_clock::now() - began;
    if (stopping_ || waited >= timeout || (waited >= kHalfCloseGrace && has_hung_up(socket))) break;
    if (is_futile && is_futile()) break;
  }
  return std::move(reply->value);
}

bool ClusterCalls::is_abandoned(int socket) const { return stopping_ || has_hung_up(socket); }

HttpAnswer ClusterCalls::without_answer(std::string why) const {
  return stopping_ ? http_error(http::kUnavailable, "this node is stopping") : http_error(http::kNoAnswer, std::move(why));
}

HttpAnswer ClusterCalls::ask(LeaderRequest request) {
  const auto send = [&](const auto& reply) {
    const auto answer = [reply](std::uint32_t status, std::string text) { reply({status, std::move(text)}); };
    options_.ask(std::make_shared<AdminCall>(
        AdminCall{request.method, request.path, std::move(request.body), answer, std::move(request.legacy_body)}));
  };
  auto answer = await<HttpAnswer>(send, request.timeout.value_or(options_.answer_timeout), request.socket, request.is_futile);
  return answer ? std::move(*answer) : without_answer("the cluster's leader did not answer in time; the request may still take effect");
}

std::variant<GatheredLogs, HttpAnswer> ClusterCalls::gather(JobId job, const wire::ReadWorkerLogs& wanted) {
  if (!options_.gather_logs) return GatheredLogs{};
  const auto send = [&](const auto& reply) { options_.gather_logs(std::make_shared<LogCall>(LogCall{job, wanted, reply})); };
  auto logs = await<GatheredLogs>(send, options_.logs_timeout);
  if (!logs) return without_answer("the other nodes did not answer in time; try again");
  return std::move(*logs);
}

void ClusterCalls::fetch(const std::string& bundle) {
  if (!options_.fetch_bundle) return;
  const auto send = [&](const auto& reply) {
    options_.fetch_bundle(std::make_shared<BundleCall>(BundleCall{bundle, [reply] { reply({}); }}));
  };
  await<std::monostate>(send, options_.fetch_timeout);
}

bool ClusterCalls::await_copies(const std::string& bundle) {
  const auto send = [&](const auto& reply) {
    options_.fetch_bundle(std::make_shared<BundleCall>(BundleCall{.bundle = bundle, .done = [reply] { reply({}); }, .everywhere = true}));
  };
  return await<std::monostate>(send, options_.fetch_timeout).has_value();
}

}  // namespace weir
