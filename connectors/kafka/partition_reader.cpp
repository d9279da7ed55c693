#include <weir/kafka/partition_reader.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/hash.hpp>
#include <weir/connectors/connector_terms.hpp>
#include <weir/connectors/warning.hpp>
#include <weir/dataflow/log_halts.hpp>
#include <weir/dataflow/operator_clock.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/kafka/direct_fetcher.hpp>
#include <weir/kafka/partition_queue.hpp>
#include <weir/kafka/topic_watch.hpp>

namespace weir {
namespace {

constexpr std::size_t kHashedBytes = 256;   // of a message's key and value: with its time and size they tell it from others
constexpr std::size_t kMostWarnings = 16;   // of a task's decoders; their texts have names from outside
constexpr std::int64_t kLookBack = 16;      // offsets before a start; those right before it may be markers of transactions
constexpr Duration kLongestStall{120'000};  // twice the time after which librdkafka gives a fetch up
constexpr Duration kEndTimeGrace{2'000};    // for messages that are older than the end and still on their way

/// Checkpoints keep it.
std::uint64_t hash_of_message(const messaging::Message& message) {
  const std::string_view value = message.value.value_or("");
  std::uint64_t hash = hash_join(static_cast<std::uint64_t>(message.time.ms), value.size());
  hash = hash_join(hash, hash_bytes(message.key.value_or("").substr(0, kHashedBytes)));
  return hash_join(hash, hash_bytes(value.substr(0, kHashedBytes)));
}

/// Whether librdkafka goes on by itself. Whether a topic that it does not find is gone, the watch finds out.
bool passes(int error) {
  switch (error) {
    case RD_KAFKA_RESP_ERR__PARTITION_EOF:
    case RD_KAFKA_RESP_ERR__TRANSPORT:
    case RD_KAFKA_RESP_ERR__TIMED_OUT:
    case RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN:
    case RD_KAFKA_RESP_ERR__RESOLVE:
    case RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC:
    case RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION:
    case RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART:
    case RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE:
    case RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION:
    case RD_KAFKA_RESP_ERR_REQUEST_TIMED_OUT: return true;
    default: return false;
  }
}

}  // namespace

PartitionReader::PartitionReader(const std::shared_ptr<kafka::Fetcher>& fetcher, std::string name, PartitionOptions options,
                                 const SplitPosition& from, std::unique_ptr<messaging::Decoder> decoder, OperatorContext& context)
    : fetcher_(fetcher),
      name_(std::move(name)),
      options_(std::move(options)),
      context_(context),
      decoder_(std::move(decoder)),
      bad_messages_(name_, options_.errors, context),
      next_(from.offset - 1) {
  if (context.metrics() != nullptr) context.metrics()->show_peer("Kafka at " + options_.brokers);
  const bool is_beyond_log = options_.ends_with_log && next_ > *options_.end;
  unchecked_ = is_beyond_log || (options_.ends_with_log && next_ == *options_.end && options_.last.offset >= 0);
  if (at_end()) return;
  if (is_beyond_log) {
    fetched_ = next_;
    await_bounds(Stage::OutOfRange);
  } else if (options_.starts_now && next_ > 0) {
    fetch_from(std::max<std::int64_t>(0, next_ - kLookBack));  // so that there is a last message before the first one comes
  } else {
    fetch_again();
  }
}

PartitionReader::~PartitionReader() = default;

SplitPosition PartitionReader::position() const { return {next_ + 1, std::max<std::int64_t>(next_, 0)}; }

SplitLag PartitionReader::split_lag() const {
  if (at_end() || stage_ == Stage::Gone) return {.records = 0, .bounded = bounded()};
  const std::int64_t told = options_.view->end;
  const std::int64_t end = options_.end ? *options_.end : told;
  // Before the first message, and with none coming, it is only known where an empty partition begins.
  const std::int64_t next = next_ >= 0 ? next_ : end == 0 ? 0 : options_.view->first.load();
  if (end < 0 || next < 0) return {};
  return {.records = static_cast<std::uint64_t>(std::max<std::int64_t>(end - next, 0)), .bounded = bounded()};
}

ReadResult PartitionReader::read_any(AnyBatch& batch, std::size_t max_records) {
  const bool stores_start = !at_end() && std::exchange(options_.starts_now, false);
  if (!at_end() && !stores_start) heed_watch();
  const ReadResult result = stores_start ? ReadResult::store_position() : queue_ && !at_end() ? read_messages(batch, max_records) : wait();
  decoder_->flush(batch);
  if (stores_start) return result;
  options_.view->next.store(next_, std::memory_order_relaxed);
  bad_messages_.flush();
  pass_on_warnings();
  return at_end() ? ReadResult::end() : result;
}

void PartitionReader::pass_on_warnings() {
  while (const FormatWarning warning = decoder_->next_warning()) {
    std::string gist = warning.reason;  // reasons that differ only in their numbers are repetitions
    std::erase_if(gist, ascii::is_digit);
    if (options_.warned.size() < kMostWarnings && options_.warned.insert(std::move(gist)).second) warn(context_.name(), warning.text());
  }
}

ReadResult PartitionReader::wait() {
  if (stage_ == Stage::Gone) return ReadResult::nothing_new();
  const bool awaits_transaction = options_.ends_with_log && next_ >= 0 && next_ < *options_.end && options_.view->end == next_;
  if (awaits_transaction && options_.warned.insert("transaction").second)
    warn(context_.name(), name_ + " has an open transaction at offset " + std::to_string(next_) + "; waiting until it ends or times out");
  if (stage_ != Stage::Fetching || !options_.view->ends_at(next_)) return ReadResult::cannot_read();
  if (options_.end_time && wall_time(context_).ms - kEndTimeGrace.count() >= options_.end_time->ms) stage_ = Stage::Ended;
  return ReadResult::nothing_new();
}

void PartitionReader::renew_stalled_fetcher() {
  const kafka::PartitionView& view = *options_.view;
  if (!view.is_fresh() || (view.end == next_ && !awaits_last_)) return stalled_since_.reset();
  const auto now = std::chrono::steady_clock::now();
  if (!stalled_since_) stalled_since_ = now;
  if (now - *stalled_since_ < stall_patience_ || !queue_->is_filled_by(*fetcher_)) return;
  stall_patience_ = std::min(2 * stall_patience_, kLongestStall);
  options_.renew_fetcher();
}

ReadResult PartitionReader::read_messages(AnyBatch& batch, std::size_t max_messages) {
  const messaging::Message* newest = nullptr;
  const auto remember_newest = [&] {
    if (newest != nullptr) remember(*std::exchange(newest, nullptr));
  };
  const std::int64_t first = next_;
  const std::int64_t halt = options_.halts != nullptr ? options_.halts->of(name_) : INT64_MAX;
  std::optional<ReadResult> waits;
  std::size_t messages = 0;
  for (std::size_t taken = 0; taken < max_messages && !waits && queue_ && !at_end();) {
    if (queue_->is_used_up()) remember_newest();
    const messaging::Messages pending = queue_->pending();
    if (pending.empty()) {
      if (std::exchange(markers_may_follow_, false)) next_ = std::max(next_, queue_->passed());
      if (taken == 0) waits = wait();
      renew_stalled_fetcher();
      break;
    }
    stalled_since_.reset();
    const messaging::Message& front = pending.front();
    const int event = queue_->event_at(0);
    if (passes_over_last(front.offset, event)) {
      await_bounds(Stage::LastMissing);
      return ReadResult::cannot_read();
    }
    if (event != 0) {
      queue_->pop(1);
      ++taken;
      markers_may_follow_ = false;  // after an event, passed() of librdkafka 2.8 is one too far
      remember_newest();
      count(std::exchange(messages, 0));
      take_event(event, front.offset, std::string(front.value.value_or("")));
      continue;
    }
    const bool is_new = front.offset >= next_;
    if (is_new && lies_behind_end(front)) {
      next_ = front.offset;
      stage_ = Stage::Ended;
      break;
    }
    if (is_new && front.offset >= halt) {
      next_ = front.offset;
      waits = ReadResult::cannot_read();
      break;
    }
    if (!recognize(front)) return ReadResult::more();
    std::size_t done = 1;
    if (is_new) {
      if (next_ == first) batch.origin.position = front.offset;
      const std::size_t run = run_length(pending.first(std::min(pending.size(), max_messages - taken)), halt);
      done = decoder_->decode(pending.first(run), batch, bad_messages_);
      if (done < run) waits = ReadResult::cannot_read();
      if (done == 0) break;
      next_ = pending[done - 1].offset + 1;
      messages += done;
    }
    queue_->pop(done);
    taken += done;
    markers_may_follow_ = true;
    unchecked_ = awaits_last_ = false;
    newest = &pending[done - 1];
  }
  remember_newest();
  count(messages);
  if (messages > 0 && !is_direct_ && fetcher_->direct && direct_retry_.is_due() && queue_ && !at_end()) fetch_again();
  return waits.value_or(ReadResult::more());
}

std::size_t PartitionReader::run_length(messaging::Messages pending, std::int64_t halt) const {
  std::size_t length = 1;
  for (; length < pending.size() && queue_->event_at(length) == 0; ++length) {
    const messaging::Message& message = pending[length];
    if (message.offset <= pending[length - 1].offset || message.offset == options_.last.offset || lies_behind_end(message)) break;
    if (message.offset >= halt) break;
  }
  return length;
}

void PartitionReader::count(std::size_t messages) {
  if (messages == 0) return;
  direct_retry_.count(messages);
  if (is_direct_) return;
  if (!library_messages_ && context_.metrics() != nullptr)
    library_messages_ = context_.metrics()->metric({"librdkafka_messages", MetricKind::Counter, 0, 0, {}, {}, {}});
  if (library_messages_) library_messages_->add(library_messages_->count, std::uint64_t{messages});
}

bool PartitionReader::lies_behind_end(const messaging::Message& message) const {
  if (options_.end && message.offset >= *options_.end) return true;
  return options_.end_time && message.time.ms >= options_.end_time->ms;
}

bool PartitionReader::passes_over_last(std::int64_t offset, int event) const {
  return awaits_last_ && (event == 0 || event == RD_KAFKA_RESP_ERR__PARTITION_EOF) && offset > options_.last.offset;
}

bool PartitionReader::recognize(const messaging::Message& message) {
  if (message.offset != options_.last.offset || hash_of_message(message) == options_.last.hash) return true;
  lose_position(PositionLoss::Replaced, "the message at offset " + std::to_string(message.offset) + " is not the one that was read");
  await_bounds(Stage::Resetting);
  return false;
}

void PartitionReader::remember(const messaging::Message& message) {
  if (message.offset <= options_.last.offset) return;
  options_.last.offset = message.offset;
  options_.last.hash = hash_of_message(message);
}

void PartitionReader::take_event(int error, std::int64_t offset, const std::string& text) {
  if (error == kafka::PartitionQueue::kGaveUp) {
    direct_retry_.give_up();
    return options_.last.offset < 0 ? fetch_from(queue_start_) : fetch_again();
  }
  if (error == RD_KAFKA_RESP_ERR__PARTITION_EOF) {
    next_ = std::max(next_, offset);  // behind markers and aborted messages
    unchecked_ = false;
  }
  if (passes(error)) return;
  if (error != RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET)
    throw Failure("cannot read " + name_ + " at offset " + std::to_string(next_) + ": " + text);
  fetched_ = offset;
  await_bounds(Stage::OutOfRange);
}

void PartitionReader::heed_watch() {
  const kafka::PartitionView& view = *options_.view;
  if (view.gone) {
    if (stage_ != Stage::Gone) take_deletion();
  } else if (stage_ == Stage::Gone) {
    if (options_.may_be_deleted) fetch_again();  // a new topic of the pattern
    else await_bounds(Stage::Resetting);
  } else if (stage_ != Stage::Fetching) {
    if (!view.bounds_wanted) judge_bounds();
  } else if (view.doubts != doubts_ || !queue_->is_filled_by(*fetcher_)) {
    fetch_again();
  }
}

void PartitionReader::take_deletion() {
  const std::string reached = "it was read up to offset " + std::to_string(std::max<std::int64_t>(next_, 0));
  if (!options_.may_be_deleted || !options_.view->is_read_to_end()) lose_position(PositionLoss::Gone, reached);
  else if (next_ >= 0) warn(context_.name(), name_ + " was deleted: " + reached + ", which was its last known end");
  queue_.reset();
  options_.view->written = next_ = options_.last.offset = -1;
  stage_ = bounded() ? Stage::Ended : Stage::Gone;
}

void PartitionReader::fetch_from(std::int64_t offset) {
  queue_.reset();
  stage_ = Stage::Fetching;
  doubts_ = options_.view->doubts;
  markers_may_follow_ = false;
  stalled_since_.reset();
  awaits_last_ = offset >= 0 && offset == options_.last.offset;
  queue_start_ = offset;
  is_direct_ = fetcher_->direct && direct_retry_.is_due() && offset >= 0;
  kafka::PartitionQueue::Start start{name_, offset, context_.waker(), &options_.view->fetched_end};
  queue_ = is_direct_ ? fetcher_->direct->open(fetcher_, std::move(start)) : kafka::open_library_queue(fetcher_, std::move(start));
}

void PartitionReader::fetch_again() { fetch_from(options_.last.offset < 0 ? next_ : std::min(options_.last.offset, next_)); }

void PartitionReader::await_bounds(Stage stage) {
  queue_.reset();
  stage_ = stage;
  options_.view->policy_wanted = stage == Stage::LastMissing;
  options_.view->bounds_wanted = true;
}

void PartitionReader::judge_bounds() {
  const std::int64_t first = options_.view->first;
  const std::int64_t end = options_.view->end;
  const std::int64_t last = options_.last.offset;
  if (last >= first) options_.last.offset = -1;  // an expired one is kept: only a recreated topic can have a message at its offset again
  unchecked_ = false;
  if (stage_ == Stage::LastMissing) {
    if (last < first) return fetch_from(next_);
    const std::string gap = " has no message at offset " + std::to_string(last) + ", where one was read";
    if (!options_.view->has_no_gaps) {
      if (options_.warned.insert("compaction").second)
        warn(context_.name(), name_ + gap + "; assuming compaction. If the topic was recreated or truncated instead, messages are skipped");
      return fetch_from(next_);
    }
    lose_position(PositionLoss::Replaced, "it" + gap);
  }
  if (stage_ == Stage::OutOfRange) {
    if (next_ < 0) return fetch_from(next_);
    if (fetched_ < first && first <= next_ && next_ <= end) return fetch_from(first);  // only what was read has expired
    const std::string reached = "the job continues at offset " + std::to_string(next_);
    if (next_ < first) lose_position(PositionLoss::Expired, reached + ", and its first message is at " + std::to_string(first));
    else lose_position(PositionLoss::WentBack, reached + ", but the partition ends before that; the topic may have been recreated");
  }
  next_ = options_.reset == KafkaReset::Latest ? end : first;
  fetch_from(next_);
}

void PartitionReader::lose_position(PositionLoss cause, const std::string& evidence) const {
  LostPosition lost{.source = context_.name(), .place = name_ + " of Kafka at " + options_.brokers, .cause = cause, .evidence = evidence};
  if (options_.reset == KafkaReset::Fail) {
    lost.way_on = "to continue from its first message and keep the job's state, set " + term::kResetToEarliest.text();
    throw PermanentFailure(to_text(lost), term::kResetToEarliest);
  }
  warn(context_.name(), what_happened(lost) + "; continuing from its " + (options_.reset == KafkaReset::Latest ? "end" : "first message") +
                            ", as auto.offset.reset says");
}

}  // namespace weir
