// Runs the verifications of one mirror on a thread of its own: on request, on a schedule, and after cascades that the target cannot repeat
// exactly. The public functions are for the source's task.
#pragma once

#include <condition_variable>
#include <thread>

#include <weir/connectors/table_comparison.hpp>

namespace weir::databases {

class Verifier {
 public:
  struct Request {
    std::vector<std::string> tables = {};
    std::vector<api::VerifiedTableInfo> left_out = {};  // tables that cannot be compared now
    std::map<std::string, Suspicion> suspicions = {};   // if not empty, these are repaired, and the result is only logged
    bool repairs = false;
    double rows_per_s = kVerifiedRowsPerSecond;
    std::string token = {};
  };

  Verifier(VerifyLinks links, std::string source) : links_(std::move(links)), source_(std::move(source)) {}
  ~Verifier();
  Verifier(const Verifier&) = delete;
  Verifier& operator=(const Verifier&) = delete;

  /// A request that is not for suspicions becomes the latest verification at once, and runs after the current one.
  void start(Request request, std::int64_t now_ms);
  bool is_busy() const;
  void cancel();
  std::optional<api::VerificationInfo> latest() const;

 private:
  struct Cancelled {};

  void serve();
  void run(const Request& request);
  api::VerifiedTableInfo verify(const std::string& table, const Request& request);
  api::VerifiedTableInfo try_to_verify(const std::string& table, const Request& request);
  void follow_suspicion(const api::VerifiedTableInfo& result);
  void pace(std::uint64_t scanned, double rows_per_s);
  void pause(Duration time);
  void update(const Request& request, const std::function<void(api::VerificationInfo&)>& change);

  const VerifyLinks links_;
  const std::string source_;
  StopSignal stop_;

  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<Request> requests_;  // the first one is running
  std::optional<api::VerificationInfo> latest_;
  bool is_stopping_ = false;
  bool is_cancelled_ = false;

  // For the thread.
  std::optional<VerifySession> session_;
  std::chrono::steady_clock::time_point next_query_;
  std::thread thread_;
};

}  // namespace weir::databases
