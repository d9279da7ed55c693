#include <weir/kafka/topic_watch.hpp>

#include <algorithm>

#include <weir/kafka/library.hpp>
#include <weir/kafka/partition_offsets.hpp>

namespace weir::kafka {
namespace {

constexpr Duration kBetweenLooks{250};
constexpr Duration kLookHolds{1'000};      // then the cluster is no longer known to answer, though no question has failed yet
constexpr Duration kWatchPatience{2'000};  // for an answer, and so for the end of the task
constexpr Duration kMissingFor{3'000};     // until a partition counts as gone: a broker may hear late of a new one

}  // namespace

bool PartitionView::ends_at(std::int64_t offset) const { return Clock::now() - seen.load() < kLookHolds && offset >= written; }

TopicWatch::TopicWatch(WatchOptions options, OperatorContext& context)
    : options_(std::move(options)),
      waker_(context.waker()),
      wait_(context),
      next_search_(Clock::now() + options_.look_every),
      partitions_(options_.found) {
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

std::shared_ptr<PartitionView> TopicWatch::view(const std::string& partition) {
  auto view = std::make_shared<PartitionView>();
  const std::lock_guard lock(mutex_);
  views_[partition] = view;
  return view;
}

void TopicWatch::run() {
  std::unique_lock lock(mutex_);
  while (!stop_.wait_for(lock, kBetweenLooks, [&] { return stopping_; })) {
    const Views views = take_views();
    lock.unlock();
    look(views);
    std::int64_t lag = 0;
    for (const auto& [name, view] : views) lag += view->next < 0 ? 0 : std::max<std::int64_t>(0, view->end - view->next);
    if (lag_) lag_->value.store(static_cast<double>(lag), std::memory_order_relaxed);
    if (!views.empty()) waker_();
    lock.lock();
  }
}

/// With the lock.
TopicWatch::Views TopicWatch::take_views() {
  Views views;
  for (const auto& [name, held] : views_) {
    if (auto view = held.lock()) views.emplace(name, std::move(view));
  }
  return views;
}

/// Asks at most one question in vain, so that the task can end soon.
void TopicWatch::look(const Views& views) {
  options_.fetcher.hear();
  if (away_ || failures_ > 0 || !missing_.empty() || options_.client.lost() || Clock::now() >= next_search_) {
    if (const Result<void> searched = search(views); !searched) return lose(views, searched.error().message);
  }
  const Result<void> measured = measure(views);
  failures_ = measured ? 0 : failures_ + 1;
  if (measured) {
    away_ = false;
    wait_.end();
  } else if (options_.client.lost()) {
    lose(views, options_.client.problem());
  } else if (failures_ > 2) {  // fewer are a partition that moves to another broker
    lose(views, "Kafka at " + options_.brokers + " does not tell the offsets of " + measured.error().message);
  }
}

Result<void> TopicWatch::search(const Views& views) {
  const auto found = options_.choice.find(options_.client, kWatchPatience);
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
  return {};
}

Result<void> TopicWatch::measure(const Views& views) {
  PartitionNames present;
  PartitionNames wanted;
  for (const auto& [name, view] : views) {
    if (missing_.contains(name)) continue;
    present.insert(name);
    if (view->bounds_wanted) wanted.insert(name);
  }
  const auto firsts = first_offsets(options_.client, wanted, kWatchPatience);
  if (!firsts) return firsts.error();
  const auto ends = end_offsets(options_.client, present, kWatchPatience);
  if (!ends) return ends.error();
  for (const auto& [name, end] : *ends) {
    PartitionView& view = *views.at(name);
    std::int64_t fetched_first = -1;
    std::int64_t fetched_end = -1;  // as the last fetch has told it
    rd_kafka_get_watermark_offsets(options_.fetcher.handle(), topic_of(name).c_str(), number_in(name), &fetched_first, &fetched_end);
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

void TopicWatch::lose(const Views& views, const std::string& why) {
  const bool begins = !away_.exchange(true);
  for (const auto& [name, view] : views) {
    view->seen = Clock::time_point();
    if (begins) ++view->doubts;
  }
  wait_.begin(why);
}

}  // namespace weir::kafka
