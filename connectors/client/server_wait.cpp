#include <weir/connectors/server_wait.hpp>

#include <algorithm>
#include <utility>

#include <weir/connectors/warning.hpp>

namespace weir {
namespace {

constexpr std::size_t kMostCauses = 8;  // printed per wait: some servers word each refusal differently
constexpr Duration kShortestPause{20};
constexpr Duration kLongestPause{1'000};  // a server that is back is noticed within this time

}  // namespace

bool is_first_start(OperatorContext& context) { return !context.state().restored() && context.attempt().attempt <= 1; }

void ServerWait::show_peer(std::string server) const {
  if (metrics_ != nullptr) metrics_->show_peer(std::move(server));
}

void ServerWait::begin(const std::string& why) {
  if (!waiting()) since_ = std::chrono::steady_clock::now();
  report(why);
}

void ServerWait::end() {
  if (waiting()) report({});
}

Duration ServerWait::pause() const {
  return std::clamp(std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now() - since_), kShortestPause, kLongestPause);
}

std::exception_ptr ServerWait::keep_trying(const StopSignal& stop, const std::function<void()>& work,
                                           const std::function<bool()>& may_wait) {
  do {
    try {
      work();
      break;
    } catch (const PermanentFailure&) {
      return std::current_exception();
    } catch (const Failure& passing) {
      if (!stop.sleep(Duration(0))) break;
      if (!may_wait()) return std::make_exception_ptr(PermanentFailure(passing.what(), passing.details()));
      begin(passing.what());
    } catch (...) {
      return std::current_exception();
    }
  } while (stop.sleep(pause()));
  return nullptr;
}

void ServerWait::report(const std::string& why) {
  if (metrics_ != nullptr) metrics_->show_wait(why);
  if (why.empty()) {
    causes_.clear();
    const auto time = std::chrono::duration_cast<std::chrono::seconds>(std::chrono::steady_clock::now() - since_);
    warn(operator_, "the server is back after " + std::to_string(time.count()) + " s");
  } else if (causes_.size() < kMostCauses && causes_.insert(why).second) {
    warn(operator_, why + "; waiting for it, nothing is lost");
  }
}

}  // namespace weir
