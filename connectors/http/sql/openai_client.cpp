#include <weir/http_tables/openai_client.hpp>

#include <algorithm>

#include <weir/base/http_status.hpp>

namespace weir::openai {
namespace {

using State = http::Fetched::State;

constexpr std::size_t kMaxReplyBytes = 256 << 20;  // holds the largest batch of the longest embeddings
constexpr std::int64_t kBytesPerToken = 4;         // typical of English; the estimate is corrected by the response
constexpr std::int64_t kSilentRetries = 2;         // an occasional 429 is no outage

http::FetchedPtr failure_of(State state, std::string error, http::Response response = {}) {
  response.body = {};
  return std::make_shared<http::Fetched>(http::Fetched{state, std::move(error), std::move(response)});
}

/// llama.cpp responds to an input that is too long with 500.
bool may_concern_one_input(const http::Fetched& failure) { return HttpStatusCodes("400,413,422,500").contains(failure.response.status); }

std::chrono::nanoseconds time_per_unit(std::optional<std::int64_t> per_minute, std::uint32_t tasks) {
  return per_minute ? std::chrono::nanoseconds(std::chrono::minutes(tasks)) / *per_minute : std::chrono::nanoseconds(0);
}

HttpEndpoint model_endpoint_of(const rows::TableOptions& options) {
  HttpEndpoint endpoint{.url = options.required("endpoint")};
  if (endpoint.url.find('?') == std::string::npos) endpoint.url.erase(endpoint.url.find_last_not_of('/') + 1);
  endpoint.timeout = *options.duration("timeout");
  endpoint.retries = {.max_retries = 0, .delay = Duration(500), .max_delay = Duration(8'000), .codes = "408,409,429,5XX"};
  endpoint.max_response_bytes = kMaxReplyBytes;
  if (const auto file = options.text("ca-file")) endpoint.tls.authorities = {*file};
  if (const Secret key = options.secret("api-key"); !key.empty()) endpoint.headers.push_back({"Authorization", key, "Bearer "});
  return endpoint;
}

}  // namespace

ClientOptions::ClientOptions(const rows::TableOptions& options)
    : protocol(options),
      endpoint(model_endpoint_of(options)),
      batch_size(protocol.embeds() ? static_cast<std::size_t>(*options.integer("batch-size")) : 1),
      concurrency(static_cast<std::size_t>(*options.integer("max-concurrent-operations"))),
      retries(options.is("error-handling-strategy", "RETRY") ? *options.integer("retry-num") : 0),
      ignores_errors(
          options.is(options.is("error-handling-strategy", "RETRY") ? "retry-fallback-strategy" : "error-handling-strategy", "IGNORE")),
      requests_per_minute(options.integer("max-requests-per-minute")),
      tokens_per_minute(options.integer("max-tokens-per-minute")) {}

Client::Client(const ClientOptions& options, OperatorContext& context)
    : options_(options),
      session_(options.endpoint),
      requests_{time_per_unit(options.requests_per_minute, context.parallelism())},
      tokens_{time_per_unit(options.tokens_per_minute, context.parallelism())},
      wait_(context) {
  wait_.show_peer(origin());
}

void Client::predict(http::Connection& connection, std::span<Prediction* const> batch) {
  const HttpRetries& policy = options_.endpoint.retries;
  Duration delay = policy.delay;
  for (std::int64_t retry = 0; const http::FetchedPtr failure = attempt(connection, batch); ++retry) {
    if (batch.size() > 1 && may_concern_one_input(*failure)) {
      predict(connection, batch.first(batch.size() / 2));
      return predict(connection, batch.subspan(batch.size() / 2));
    }
    if (retry == options_.retries || (failure->state != State::NoResponse && !policy.codes.contains(failure->response.status))) {
      if (!options_.ignores_errors) throw Failure(failure->error + "; to skip such rows, set 'retry-fallback-strategy' = 'IGNORE'");
      for (Prediction* prediction : batch) prediction->failure = failure;
      break;
    }
    if (retry >= kSilentRetries) report_wait(*failure);
    connection.stop.sleep(delay);
    delay = std::min(2 * delay, policy.max_delay);
  }
}

http::FetchedPtr Client::attempt(http::Connection& connection, std::span<Prediction* const> batch) {
  std::vector<std::string_view> inputs;
  for (const Prediction* prediction : batch) inputs.push_back(prediction->input);
  const http::Request request{"POST", options_.endpoint.url, options_.protocol.request(inputs), {{"Content-Type", "application/json"}}};
  const std::int64_t estimate = std::ssize(request.body) / kBytesPerToken;
  await_turn(connection.stop, estimate);
  http::Response response;
  try {
    response = session_.send(connection, request);
  } catch (const PermanentFailure&) {
    throw;
  } catch (const Failure& failure) {
    return failure_of(State::NoResponse, failure.what());
  }
  if (response.status == http::kUnauthorized) throw Failure(session_.describe(response) + "; check the option 'api-key'");
  if (response.status != http::kOk) return failure_of(State::ErrorStatus, session_.describe(response), response);
  auto reply = options_.protocol.parse(response.body, batch.size());
  if (!reply) {
    return failure_of(State::Malformed, "cannot use a response, because " + reply.error().message + ": " + session_.describe(response),
                      response);
  }
  for (std::size_t i = 0; i < batch.size(); ++i) batch[i]->output = std::move(reply->outputs[i]);
  const std::lock_guard lock(mutex_);
  tokens_.next += (reply->tokens.value_or(estimate) - estimate) * tokens_.per_unit;
  wait_.end();
  return nullptr;
}

void Client::await_turn(const StopSignal& stop, std::int64_t tokens) {
  for (Duration left{0}; stop.sleep(left);) {
    const std::lock_guard lock(mutex_);
    const Clock::time_point now = Clock::now();
    left = std::chrono::ceil<Duration>(std::max(requests_.next, tokens_.next) - now);
    if (left > Duration(0)) continue;
    requests_.next = now + requests_.per_unit;
    tokens_.next = now + tokens * tokens_.per_unit;
    return;
  }
  throw Failure("a request to " + origin() + " was cancelled");
}

void Client::report_wait(const http::Fetched& failure) {
  const std::lock_guard lock(mutex_);
  if (!wait_.waiting()) wait_.begin(failure.error);
}

}  // namespace weir::openai
