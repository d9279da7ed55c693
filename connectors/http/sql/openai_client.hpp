// Sends one task's requests to a model server, within the rate limits and with retries. Thread-safe; predict() blocks.
#pragma once

#include <span>

#include <weir/connectors/server_wait.hpp>
#include <weir/http/fetcher.hpp>
#include <weir/http_tables/openai_protocol.hpp>

namespace weir::openai {

/// A value type.
struct ClientOptions {
  /// Throws TableError.
  explicit ClientOptions(const rows::TableOptions& options);

  Protocol protocol;
  HttpEndpoint endpoint;
  std::size_t batch_size;
  std::size_t concurrency;
  std::int64_t retries;
  bool ignores_errors;
  std::optional<std::int64_t> requests_per_minute;  // of all tasks together
  std::optional<std::int64_t> tokens_per_minute;
};

struct Prediction {
  std::string_view input;
  Output output = {};
  http::FetchedPtr failure = {};  // null if it has succeeded
};

class Client {
 public:
  /// The options must outlive this.
  Client(const ClientOptions& options, OperatorContext& context);

  const std::string& origin() const { return session_.origin(); }
  /// Gives each prediction an output, or a failure if errors are ignored; otherwise throws Failure. A batch that the server rejects is
  /// split, so that only the offending inputs fail.
  void predict(http::Connection& connection, std::span<Prediction* const> batch);

 private:
  using Clock = std::chrono::steady_clock;

  /// Spreads units of a limit evenly over time.
  struct Pace {
    Clock::duration per_unit;
    Clock::time_point next = {};
  };

  /// Returns the failure, or null. Throws Failure for an error that is neither retried nor ignored.
  http::FetchedPtr attempt(http::Connection& connection, std::span<Prediction* const> batch);
  void await_turn(const StopSignal& stop, std::int64_t tokens);
  void report_wait(const http::Fetched& failure);

  const ClientOptions& options_;
  http::Session session_;
  std::mutex mutex_;  // guards the rest
  Pace requests_;
  Pace tokens_;
  ServerWait wait_;
};

}  // namespace weir::openai
