#include <weir/consensus/replicated_log.hpp>

#include <algorithm>
#include <chrono>
#include <random>
#include <utility>

#include <weir/base/check.hpp>
#include <weir/base/exception_text.hpp>

namespace weir {
namespace {

constexpr const char* kStopped = "the cluster's log was stopped";

constexpr std::uint64_t kMessageOverhead = 64;  // bytes; what one costs beside its content

constexpr int kQuiescentSlowdown = 20;  // of the ticks, which then only report the status

void refuse(const Done& done, const std::string& why) {
  if (done) done({Fate::Refused, why});
}

/// Half a heartbeat, so that one that is due a little later than a tick is not late by a whole one.
std::chrono::milliseconds tick_interval(const LogOptions& options) { return std::max(options.heartbeat / 2, Duration(1)); }

}  // namespace

ReplicatedLog::~ReplicatedLog() { stop(); }

Result<std::unique_ptr<ReplicatedLog>> ReplicatedLog::open(const LogOptions& options, LogTransport& transport,
                                                           LogObserver& observer) {
  auto server = RaftServer::open(options, transport, observer, std::random_device{}());
  if (!server.ok()) return server.error();
  return std::unique_ptr<ReplicatedLog>(new ReplicatedLog(options, observer, std::move(server).value()));
}

std::uint64_t ReplicatedLog::self() const { return identity_.self; }

std::optional<std::uint64_t> ReplicatedLog::cluster() const {
  return identity_.cluster == 0 ? std::nullopt : std::optional(identity_.cluster);
}

/// The clock skips pauses of this process, so that they are not mistaken for a silent peer or a hung disk.
std::uint64_t ReplicatedLog::now_ms() {
  const auto now = std::chrono::steady_clock::now();
  running_time_ += std::min<std::chrono::nanoseconds>(now - std::exchange(clock_read_, now), 2 * options_.heartbeat);
  return static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::milliseconds>(running_time_).count());
}

void ReplicatedLog::write(const DiskWrite& work) {
  std::optional<Result<Saved>> written;
  try {
    written = work();
  } catch (...) {
    written = Error{current_exception_text()};
  }
  const std::lock_guard lock(mutex_);
  waiting_.written = std::move(written);
  woken_.notify_one();
}

Result<void> ReplicatedLog::bootstrap() {
  WEIR_CHECK(state_ == State::Idle, "a log is bootstrapped before it is started");
  auto made = server_->bootstrap();
  identity_ = server_->identity();
  return made;
}

Result<void> ReplicatedLog::join(std::uint64_t cluster) {
  WEIR_CHECK(state_ == State::Idle, "a log joins a cluster before it is started");
  auto joined = server_->join(cluster);
  identity_ = server_->identity();
  return joined;
}

Result<void> ReplicatedLog::start() {
  std::promise<Result<void>> promise;
  auto started = promise.get_future();
  {
    const std::lock_guard lock(mutex_);
    WEIR_CHECK(state_ == State::Idle, "a log is started once");
    state_ = State::Running;
  }
  thread_ = std::thread([this, promise = std::move(promise)]() mutable { run(std::move(promise)); });
  return started.get();
}

void ReplicatedLog::run(std::promise<Result<void>> started) {
  try {
    auto result = server_->start(now_ms());
    publish();
    const std::string failure = result.ok() ? "" : result.error().message;
    started.set_value(std::move(result));
    if (failure.empty()) loop();
    server_->stop(kStopped);
    end(failure.empty() ? server_->stopped() : failure);
  } catch (const std::exception& exception) {
    // A bug, or no memory: the server is in no known state and is not touched again.
    const std::string why = std::string("the cluster's log has stopped: ") + exception.what();
    end(why);
    observer_.failed(why);
  }
}

void ReplicatedLog::loop() {
  server_->write_through([this](DiskWrite work) { disk_.run([this, work = std::move(work)] { write(work); }); });
  const auto interval = tick_interval(options_);
  auto last_tick = std::chrono::steady_clock::now() - interval;
  while (server_->running()) {
    const auto wake_at = last_tick + (server_->is_quiescent() ? kQuiescentSlowdown : 1) * interval;
    Work work;
    {
      std::unique_lock lock(mutex_);
      woken_.wait_until(lock, wake_at, [&] { return state_ != State::Running || !waiting_.empty(); });
      if (state_ != State::Running) return;
      work = std::exchange(waiting_, {});
    }
    for (const Bytes& message : work.messages) server_->receive(now_ms(), message);
    for (VoterChange& change : work.changes) server_->change(now_ms(), std::move(change));
    if (!work.proposals.empty()) server_->propose(now_ms(), std::move(work.proposals));
    if (work.written) server_->written(now_ms(), *work.written);
    if (work.successor) server_->step_down(now_ms(), *work.successor);
    if (const auto now = std::chrono::steady_clock::now(); now >= last_tick + interval) {
      server_->tick(now_ms());
      if (server_->running()) observer_.report(server_->status());
      last_tick = now;
    }
    publish();
  }
}

void ReplicatedLog::end(const std::string& why) {
  Work left;
  {
    const std::lock_guard lock(mutex_);
    stopped_ = why;
    state_ = State::Stopped;
    leadership_.leader.reset();
    leadership_.standing = Standing::Follower;
    left = std::exchange(waiting_, {});
  }
  for (Proposal& proposal : left.proposals) refuse(proposal.done, why);
  for (VoterChange& change : left.changes) refuse(change.done, why);
}

void ReplicatedLog::publish() {
  auto voters = server_->voters();
  const std::lock_guard lock(mutex_);
  voters_ = std::move(voters);
  leadership_ = server_->leadership();
  status_ = server_->status();
}

void ReplicatedLog::receive(Bytes message) {
  const std::lock_guard lock(mutex_);
  // A stopped or flooded log loses messages as a network does.
  if (state_ != State::Running || waiting_.bytes + message.size() > options_.max_waiting_bytes) return;
  waiting_.bytes += message.size() + kMessageOverhead;
  waiting_.messages.push_back(std::move(message));
  woken_.notify_one();
}

void ReplicatedLog::propose(Bytes command, Done done) {
  std::unique_lock lock(mutex_);
  std::string why = stopped_;
  if (state_ == State::Running) {
    if (waiting_.bytes + command.size() <= options_.max_waiting_bytes) {
      waiting_.bytes += command.size() + kMessageOverhead;
      waiting_.proposals.push_back({std::move(command), std::move(done)});
      woken_.notify_one();
      return;
    }
    why = "too many commands are waiting to be added to the cluster's log";
  }
  lock.unlock();
  refuse(done, why);
}

void ReplicatedLog::add_voter(Voter voter, Done done) {
  change({.kind = VoterChange::Kind::Add, .voter = std::move(voter), .done = std::move(done)});
}

void ReplicatedLog::remove_voter(std::uint64_t id, Done done) {
  change({.kind = VoterChange::Kind::Remove, .voter = {.id = id, .address = {}}, .done = std::move(done)});
}

void ReplicatedLog::change(VoterChange change) {
  std::unique_lock lock(mutex_);
  if (state_ == State::Running) {
    waiting_.changes.push_back(std::move(change));
    woken_.notify_one();
    return;
  }
  const std::string why = stopped_;
  lock.unlock();
  refuse(change.done, why);
}

void ReplicatedLog::step_down(std::uint64_t successor) {
  const std::lock_guard lock(mutex_);
  waiting_.successor = successor;
  woken_.notify_one();
}

std::vector<Voter> ReplicatedLog::voters() const {
  const std::lock_guard lock(mutex_);
  return voters_;
}

Leadership ReplicatedLog::leadership() const {
  const std::lock_guard lock(mutex_);
  return leadership_;
}

LogStatus ReplicatedLog::status() const {
  const std::lock_guard lock(mutex_);
  return state_ == State::Running ? status_ : LogStatus();
}

void ReplicatedLog::stop() {
  WEIR_CHECK(std::this_thread::get_id() != thread_.get_id(), "a log is not stopped from its own thread");
  {
    const std::lock_guard lock(mutex_);
    if (state_ == State::Running) state_ = State::Stopping;
    if (state_ == State::Stopping) stopped_ = kStopped;
    woken_.notify_one();
  }
  if (thread_.joinable()) thread_.join();
  disk_.stop();
}

}  // namespace weir
