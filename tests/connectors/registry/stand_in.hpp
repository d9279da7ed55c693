// A registry on loopback for what a real one does not do on demand: refusals, outages, contexts, GUIDs and logins. It answers as Confluent's
// API describes it. tests/connectors/servers/avro_long.cpp has a real one.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <httplib.h>

namespace weir::testing {

class RegistryStandIn {
 public:
  struct Answer {
    int status = 200;
    std::string body;
  };

  explicit RegistryStandIn(std::unique_ptr<httplib::Server> server = std::make_unique<httplib::Server>()) : server_(std::move(server)) {
    const auto serve = [this](const httplib::Request& request, httplib::Response& response) {
      const Answer answer = answer_to(request);
      response.status = answer.status;
      response.body = answer.body;
    };
    server_->set_keep_alive_max_count(1);
    server_->Get(".*", serve).Post(".*", serve);
    address_ = "127.0.0.1:" + std::to_string(server_->bind_to_any_port("127.0.0.1"));
    thread_ = std::thread([this] { server_->listen_after_bind(); });
    while (!server_->is_running()) std::this_thread::yield();
  }
  ~RegistryStandIn() {
    server_->stop();
    thread_.join();
  }
  RegistryStandIn(const RegistryStandIn&) = delete;
  RegistryStandIn& operator=(const RegistryStandIn&) = delete;

  std::string url(const std::string& scheme = "http") const { return scheme + "://" + address_; }

  /// `target` is a path, with or without its query. Other paths have no schema.
  void on(const std::string& target, std::string body, int status = 200) {
    const std::lock_guard lock(mutex_);
    answers_[target] = {status, std::move(body)};
  }
  /// For the next request that no earlier refusal is for.
  void refuse_once(int status, int code) {
    const std::lock_guard lock(mutex_);
    refusals_.push_back(refusal(status, code));
  }
  /// Since the last call.
  std::vector<httplib::Request> take_requests() {
    const std::lock_guard lock(mutex_);
    return std::exchange(requests_, {});
  }

 private:
  static Answer refusal(int status, int code) { return {status, R"({"error_code":)" + std::to_string(code) + R"(,"message":"not now"})"}; }

  Answer answer_to(const httplib::Request& request) {
    const std::lock_guard lock(mutex_);
    requests_.push_back(request);
    if (!refusals_.empty()) {
      Answer first = std::move(refusals_.front());
      refusals_.pop_front();
      return first;
    }
    const auto found = answers_.find(answers_.contains(request.target) ? request.target : request.path);
    return found != answers_.end() ? found->second : refusal(404, 40403);
  }

  std::unique_ptr<httplib::Server> server_;
  std::string address_;
  std::mutex mutex_;
  std::map<std::string, Answer> answers_;
  std::deque<Answer> refusals_;
  std::vector<httplib::Request> requests_;
  std::thread thread_;
};

}  // namespace weir::testing
