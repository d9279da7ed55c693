#include <weir/connectors/verifier.hpp>

#include <algorithm>

#include <weir/base/exception_text.hpp>
#include <weir/base/operator_warning.hpp>

namespace weir::databases {

Verifier::~Verifier() {
  {
    const std::scoped_lock lock(mutex_);
    is_stopping_ = true;
  }
  stop_.raise();
  changed_.notify_one();
  if (thread_.joinable()) thread_.join();
}

void Verifier::start(Request request, std::int64_t now_ms) {
  const std::scoped_lock lock(mutex_);
  if (request.suspicions.empty()) {
    latest_ = {.token = request.token, .repair = request.repairs, .started_ms = now_ms, .findings = request.left_out};
    latest_->tables = request.tables.size() + request.left_out.size();
    is_cancelled_ = false;
  }
  requests_.push_back(std::move(request));
  if (!thread_.joinable()) thread_ = std::thread([this] { serve(); });
  changed_.notify_one();
}

bool Verifier::is_busy() const {
  const std::scoped_lock lock(mutex_);
  return !requests_.empty();
}

void Verifier::cancel() {
  const std::scoped_lock lock(mutex_);
  is_cancelled_ = true;
}

std::optional<api::VerificationInfo> Verifier::latest() const {
  const std::scoped_lock lock(mutex_);
  return latest_;
}

void Verifier::serve() {
  std::unique_lock lock(mutex_);
  while (true) {
    changed_.wait(lock, [this] { return is_stopping_ || !requests_.empty(); });
    if (is_stopping_) return;
    const Request request = requests_.front();
    lock.unlock();
    run(request);
    session_.reset();
    lock.lock();
    requests_.pop_front();
    links_.wake();
  }
}

void Verifier::run(const Request& request) {
  constexpr Duration kPostponement{3'000};
  const char* status = "done";
  std::vector<std::string> postponed;
  try {
    for (const std::string& table : request.tables) {
      const api::VerifiedTableInfo result = verify(table, request);
      if (!request.suspicions.empty()) follow_suspicion(result);
      if (!request.suspicions.empty() && result.problem && result.differing_rows == 0) postponed.push_back(table);
      update(request, [&](api::VerificationInfo& info) {
        ++info.compared_tables;
        if (result.differing_rows > 0 || result.problem) info.findings.push_back(result);
      });
    }
    if (!postponed.empty()) pause(kPostponement);
    for (const std::string& table : postponed) links_.mailbox.suspect(table, request.suspicions.at(table));
  } catch (const Cancelled&) {
    status = "cancelled";
  }
  const auto now = std::chrono::duration_cast<Duration>(std::chrono::system_clock::now().time_since_epoch());
  update(request, [&](api::VerificationInfo& info) {
    info.status = status;
    info.ended_ms = now.count();
  });
}

/// The one catch site of the thread. A server that is away is waited for.
api::VerifiedTableInfo Verifier::verify(const std::string& table, const Request& request) {
  constexpr int kAttempts = 3;
  constexpr Duration kRetryPause{2'000};
  std::string reported;
  for (int attempt = 1;;) {
    try {
      return try_to_verify(table, request);
    } catch (const std::exception& error) {
      session_.reset();
      const bool may_pass = dynamic_cast<const Failure*>(&error) != nullptr && dynamic_cast<const PermanentFailure*>(&error) == nullptr &&
                            dynamic_cast<const TableDisturbed*>(&error) == nullptr;
      if (!may_pass && attempt++ == kAttempts) return {.name = table, .problem = exception_text(error)};
      pause(may_pass ? kRetryPause : Duration(0));
      if (may_pass && std::exchange(reported, error.what()) != error.what()) warn(source_, "the verification waits: " + reported);
    }
  }
}

api::VerifiedTableInfo Verifier::try_to_verify(const std::string& table, const Request& request) {
  constexpr double kMostRangeRows = 50'000;  // whose checksum takes a server a fraction of a second
  constexpr double kLeastRangeRows = 100;
  while (links_.mailbox.server().empty()) pause(Duration(100));
  if (!session_) session_.emplace(links_, stop_, [this](Duration time) { pause(time); });
  session_->renew_epoch();
  const SourceTable* const found = session_->find(table);
  if (found == nullptr) return {.name = table, .problem = "it is paused, held, skipped or being copied, or was dropped"};
  const auto paced = [&](std::uint64_t scanned, std::uint64_t compared) {
    update(request, [&](api::VerificationInfo& info) {
      info.compared_rows += compared;
      info.transferred_bytes += session_->take_transferred_bytes();
    });
    pace(scanned, request.rows_per_s);
  };
  const auto range_rows = static_cast<std::uint64_t>(std::clamp(request.rows_per_s, kLeastRangeRows, kMostRangeRows));
  TableComparison comparison(*session_, *found, {request.repairs, range_rows, paced});
  const auto suspicion = request.suspicions.find(table);
  const bool has_only_orphans = suspicion != request.suspicions.end() && suspicion->second == Suspicion::Orphans;
  api::VerifiedTableInfo result = has_only_orphans ? comparison.compare_orphans() : comparison.compare_all_rows();
  paced(0, 0);
  if (result.problem && request.repairs) {
    links_.mailbox.post({ReaderRequest::Kind::Copy, table});
    *result.problem += "; the table is copied again";
  }
  return result;
}

/// The rows that a repair deletes may have had children too.
void Verifier::follow_suspicion(const api::VerifiedTableInfo& result) {
  if (result.differing_rows == 0 || !session_) return;
  warn(source_, "a cascade has changed " + std::to_string(result.differing_rows) + " more rows of table '" + result.name +
                    "' than the target could derive; " + std::to_string(result.repaired_rows) + " are repaired");
  for (const std::string& child : result.repaired_rows > 0 ? session_->children_of(result.name) : std::vector<std::string>())
    links_.mailbox.suspect(child, Suspicion::Orphans);
}

void Verifier::pace(std::uint64_t scanned, double rows_per_s) {
  using namespace std::chrono;
  const steady_clock::time_point now = steady_clock::now();
  // Time that was not used is saved for at most a second.
  next_query_ =
      std::max(next_query_, now - seconds(1)) + duration_cast<Duration>(duration<double>(static_cast<double>(scanned) / rows_per_s));
  pause(std::max(duration_cast<Duration>(next_query_ - now), Duration(0)));
}

void Verifier::pause(Duration time) {
  constexpr Duration kLongestSleep{200};  // after which a cancellation is noticed
  do {
    std::unique_lock lock(mutex_);
    if (is_stopping_ || (is_cancelled_ && requests_.front().suspicions.empty())) throw Cancelled();
    lock.unlock();
    if (time > Duration(0)) stop_.sleep(std::min(time, kLongestSleep));
    time -= kLongestSleep;
  } while (time > Duration(0));
}

void Verifier::update(const Request& request, const std::function<void(api::VerificationInfo&)>& change) {
  const std::scoped_lock lock(mutex_);
  if (request.suspicions.empty() && latest_) change(*latest_);
}

}  // namespace weir::databases
