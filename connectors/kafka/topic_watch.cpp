#include <weir/kafka/topic_watch.hpp>

#include <algorithm>
#include <utility>

#include <weir/kafka/library.hpp>
#include <weir/kafka/partition_offsets.hpp>
#include <weir/kafka/partition_queue.hpp>

namespace weir::kafka {
namespace {

constexpr Duration kBetweenLooks{250};
constexpr Duration kBetweenIdleLooks{750};
constexpr int kLooksUntilIdle = 20;       // with prompt answers and without a new message
constexpr Duration kLookHolds{1'000};     // then the cluster is no longer known to answer, though no question has failed yet
constexpr Duration kWatchTimeout{2'000};  // for a response; also bounds the time to stop the task
constexpr Duration kMissingFor{3'000};    // until a partition counts as gone: a broker may hear late of a new one

}  // namespace

bool PartitionView::is_fresh() const { return Clock::now() - seen.load() < kLookHolds; }

bool PartitionView::ends_at(std::int64_t offset) const { return is_fresh() && offset >= written; }

TopicWatch::TopicWatch(WatchOptions options, std::shared_ptr<Fetcher> fetcher, OperatorContext& context)
    : options_(std::move(options)),
      waker_(context.waker()),
      wait_(context),
      next_search_(Clock::now() + options_.look_every),
      partitions_(options_.found),
      present_(options_.present),
      fetcher_(std::move(fetcher)) {
  OperatorMetrics* metrics = context.metrics();
  if (metrics != nullptr && options_.shows_lag) lag_ = metrics->metric({"lag_messages", MetricKind::Gauge, 0, 0, {}, {}, {}});
  if (!options_.problem.empty()) lose({}, options_.problem);
  thread_ = std::thread([this] { run(); });
}

TopicWatch::~TopicWatch() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  stop_.notify_all();
  thread_.join();
}

PartitionNames TopicWatch::partitions() const {
  const std::lock_guard lock(mutex_);
  return partitions_;
}

PartitionNames TopicWatch::present() const {
  const std::lock_guard lock(mutex_);
  return present_;
}

void TopicWatch::add(const std::string& partition, std::shared_ptr<PartitionView> view) {
  const std::lock_guard lock(mutex_);
  views_[partition] = std::move(view);
}

std::optional<bool> TopicWatch::is_read_to_end(const std::string& partition) const {
  const std::lock_guard lock(mutex_);
  const auto view = views_.find(partition);
  return view == views_.end() ? std::nullopt : std::optional(view->second->is_read_to_end());
}

void TopicWatch::replace(std::shared_ptr<Fetcher> fetcher) {
  const std::lock_guard lock(mutex_);
  fetcher_.swap(fetcher);
}

void TopicWatch::run() {
  std::unique_lock lock(mutex_);
  std::int64_t last_ends = 0;
  int quiet_looks = 0;
  while (!stop_.wait_for(lock, quiet_looks == kLooksUntilIdle ? kBetweenIdleLooks : kBetweenLooks, [&] { return stopping_; })) {
    const Clock::time_point prompt_until = Clock::now() + (kLookHolds - kBetweenIdleLooks) / 4;
    const Views views = held_views();
    auto fetcher = fetcher_;
    lock.unlock();
    look(views, fetcher->client);
    fetcher.reset();  // without the lock, since the end of a client takes time
    std::int64_t lag = 0;
    for (const auto& [name, view] : views) lag += view->next < 0 ? 0 : std::max<std::int64_t>(0, view->end - view->next);
    if (lag_) lag_->value.store(static_cast<double>(lag), std::memory_order_relaxed);
    std::int64_t ends = 0;
    for (const auto& [name, view] : views) ends += view->end;
    const bool is_quiet = std::exchange(last_ends, ends) == ends && lag == 0 && failures_ == 0 && !away_ && Clock::now() < prompt_until;
    quiet_looks = is_quiet ? std::min(quiet_looks + 1, kLooksUntilIdle) : 0;
    if (!views.empty()) waker_();
    lock.lock();
  }
}

/// With the lock.
TopicWatch::Views TopicWatch::held_views() const {
  Views views;
  for (const auto& [name, view] : views_) {
    if (view.use_count() > 1) views.emplace(name, view);
  }
  return views;
}

/// Asks at most one question in vain, so that the task can end soon.
void TopicWatch::look(const Views& views, KafkaClient& fetcher) {
  fetcher.hear();
  // The deleted topics of a pattern may stay away for good, and the list of all topics is long.
  const auto is_awaited = [&](const auto& entry) {
    return missing_.contains(entry.first) && !(entry.second->gone && options_.choice.is_pattern());
  };
  if (away_ || failures_ > 0 || std::ranges::any_of(views, is_awaited) || options_.client.lost() || Clock::now() >= next_search_) {
    if (const Result<void> searched = search(views); !searched) return lose(views, searched.error().message);
  }
  const Result<void> measured = measure(views, fetcher);
  failures_ = measured ? 0 : failures_ + 1;
  if (measured) {
    away_ = false;
    wait_.end();
  } else if (options_.client.lost()) {
    lose(views, options_.client.problem());
  } else if (failures_ > 2) {  // fewer are a partition that moves to another broker
    lose(views, "Kafka at " + options_.brokers + " does not return the offsets of " + measured.error().message);
  }
}

Result<void> TopicWatch::search(const Views& views) {
  const auto found = options_.choice.find(options_.client, kWatchTimeout);
  if (!found) return found.error();
  const Clock::time_point now = Clock::now();
  next_search_ = now + options_.look_every;
  std::erase_if(missing_, [&](const auto& entry) { return found->contains(entry.first) || !views.contains(entry.first); });
  for (const auto& [name, view] : views) {
    if (!found->contains(name) && missing_.try_emplace(name, now).second) ++view->doubts;
    view->gone = missing_.contains(name) && now >= missing_.at(name) + kMissingFor;
  }
  const std::lock_guard lock(mutex_);
  partitions_.insert(found->begin(), found->end());
  present_ = *found;
  return {};
}

Result<void> TopicWatch::measure(const Views& views, KafkaClient& fetcher) {
  PartitionNames present;
  PartitionNames wanted;
  for (const auto& [name, view] : views) {
    if (missing_.contains(name)) continue;
    present.insert(name);
    if (view->bounds_wanted) wanted.insert(name);
  }
  if (Result<void> asked = ask_policies(views, wanted); !asked) return asked;
  const auto firsts = first_offsets(options_.client, wanted, kWatchTimeout);
  if (!firsts) return firsts.error();
  const auto ends = end_offsets(options_.client, present, kWatchTimeout);
  if (!ends) return ends.error();
  for (const auto& [name, end] : *ends) {
    PartitionView& view = *views.at(name);
    std::int64_t fetched_first = -1;
    std::int64_t fetched_end = view.fetched_end;  // as the last fetch reported it
    if (fetched_end < 0)
      rd_kafka_get_watermark_offsets(fetcher.handle(), topic_of(name).c_str(), number_in(name), &fetched_first, &fetched_end);
    if (view.end.exchange(end) > end) ++view.doubts;
    view.written = std::max(end, fetched_end);
    view.seen = Clock::now();
    if (const auto first = firsts->find(name); first != firsts->end()) {
      view.first = first->second;
      view.bounds_wanted = false;
    }
  }
  return {};
}

Result<void> TopicWatch::ask_policies(const Views& views, const PartitionNames& wanted) {
  std::map<std::string, std::string> policies;  // by topic; empty: the user may not see it
  for (const std::string& name : wanted) {
    if (!views.at(name)->policy_wanted) continue;
    const std::string topic = topic_of(name);
    if (!policies.contains(topic)) {
      auto settings = options_.client.settings_of(topic, kWatchTimeout);
      if (!settings) return settings.error();
      policies[topic] = (*settings)["cleanup.policy"];
    }
    views.at(name)->has_no_gaps = policies[topic] == "delete";
  }
  return {};
}

void TopicWatch::lose(const Views& views, const std::string& why) {
  const bool begins = !away_.exchange(true);
  for (const auto& [name, view] : views) {
    view->seen = Clock::time_point();
    if (begins) ++view->doubts;
  }
  wait_.begin(why);
}

}  // namespace weir::kafka
