#include <weir/http/fetcher.hpp>

#include <algorithm>

#include <weir/base/clock.hpp>
#include <weir/base/exception_text.hpp>

namespace weir::http {
namespace {

HttpEndpoint endpoint_of(const FetchOptions& options) {
  HttpEndpoint endpoint = options.endpoint;
  endpoint.url.resize(std::min(endpoint.url.size(), endpoint.url.find("{{")));
  endpoint.retries.codes = endpoint.retries.codes.without(options.success_codes).without(options.ignored_codes);
  return endpoint;
}

}  // namespace

Fetcher::Fetcher(const FetchOptions& options)
    : options_(options), session_(endpoint_of(options)), pool_(session_.origin(), options.concurrency, stop_) {}

void Fetcher::fetch(Request request, Done done) {
  if (options_.cache.max_keys > 0) {
    const std::string key = request.url + '\n' + request.body;
    std::unique_lock lock(mutex_);
    if (const FetchedPtr cached = find_cached(key)) {
      lock.unlock();
      return done(cached);
    }
    std::vector<Done>& waiting = in_flight_[key];
    waiting.push_back(std::move(done));
    if (waiting.size() > 1) return;
    done = [this, key](const FetchedPtr& fetched) { complete(key, fetched); };
  }
  pool_.run(ConnectionPool::Job(
      [this, request = std::move(request), done = std::move(done)](Connection& connection) { done(send(connection, request)); }));
}

FetchedPtr Fetcher::send(Connection& connection, const Request& request) {
  using enum Fetched::State;
  const auto fetched = std::make_shared<Fetched>();
  const auto finish = [&](Fetched::State state, std::string error) -> FetchedPtr {
    fetched->state = state;
    fetched->error = std::move(error);
    std::string().swap(fetched->response.body);
    return fetched;
  };
  try {
    Response& response = fetched->response = session_.send(connection, request);
    if (options_.ignored_codes.contains(response.status)) return finish(Ignored, "");
    if (!options_.success_codes.contains(response.status)) return finish(ErrorStatus, session_.describe(response));
    auto body = Body::split(std::move(response.body), options_.framing);
    if (!body) return finish(Malformed, "cannot read a response of " + origin() + ": " + body.error().message);
    fetched->body = std::move(*body);
    const auto rows = fetched->body.messages();
    if (options_.framing.kind == Framing::Kind::Json && rows.size() == 1 && rows.front().value == "null") fetched->body.skip(1);
    return finish(Success, "");
  } catch (...) {
    return finish(NoResponse, current_exception_text());
  }
}

void Fetcher::complete(const std::string& key, const FetchedPtr& fetched) {
  std::unique_lock lock(mutex_);
  const auto waiting = in_flight_.extract(key);
  if (fetched->error.empty() && (options_.cache.caches_misses || !fetched->body.messages().empty())) {
    const auto entry = entries_.insert(entries_.end(), Cached{key, fetched, steady_now(), steady_now()});
    cached_.emplace(entry->key, entry);
  }
  while (!entries_.empty() && (entries_.size() > options_.cache.max_keys || has_expired(entries_.front()))) erase(entries_.begin());
  lock.unlock();
  for (const Done& done : waiting.mapped()) done(fetched);
}

void Fetcher::evict(const FetchedPtr& fetched) {
  const std::lock_guard lock(mutex_);
  const auto found = std::ranges::find(entries_.rbegin(), entries_.rend(), fetched, &Cached::fetched);
  if (found != entries_.rend()) erase(std::prev(found.base()));
}

FetchedPtr Fetcher::find_cached(const std::string& key) {
  const auto found = cached_.find(key);
  if (found == cached_.end()) return nullptr;
  const auto entry = found->second;
  if (has_expired(*entry)) {
    erase(entry);
    return nullptr;
  }
  entry->accessed = steady_now();
  entries_.splice(entries_.end(), entries_, entry);
  return entry->fetched;
}

bool Fetcher::has_expired(const Cached& entry) const {
  const ProcessingTime now = steady_now();
  return now - entry.written >= options_.cache.expire_after_write || now - entry.accessed >= options_.cache.expire_after_access;
}

void Fetcher::erase(Entries::iterator entry) {
  cached_.erase(entry->key);
  entries_.erase(entry);
}

}  // namespace weir::http
