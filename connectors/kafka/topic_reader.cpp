#include <weir/kafka/topic_reader.hpp>

#include <algorithm>
#include <utility>

#include <weir/connectors/warning.hpp>
#include <weir/dataflow/log_halts.hpp>
#include <weir/kafka/group_offsets.hpp>
#include <weir/kafka/partition_offsets.hpp>
#include <weir/kafka/partition_queue.hpp>
#include <weir/kafka/topic_watch.hpp>

namespace weir {
namespace {

constexpr Duration kFirstPatience{8'000};    // who starts a job with a wrong address hears of it within ten seconds
constexpr Duration kPatience{2'000};         // of a job that will wait anyway
constexpr Duration kOffsetPatience{10'000};  // of a cluster that has just answered

/// librdkafka would reset an offset without a word, so the reader does that, and the setting is taken out.
KafkaReset take_reset(std::map<std::string, std::string>& settings) {
  const auto setting = settings.extract("auto.offset.reset");
  const std::string value = setting ? setting.mapped() : "error";
  if (value == "error") return KafkaReset::Fail;
  if (value == "earliest" || value == "smallest" || value == "beginning") return KafkaReset::Earliest;
  if (value == "latest" || value == "largest" || value == "end") return KafkaReset::Latest;
  throw PermanentFailure("Kafka setting auto.offset.reset: it must be error, earliest or latest, not '" + value + "'");
}

KafkaOffsets told(const Result<KafkaOffsets>& offsets, const std::string& whose = {}) {
  if (!offsets) throw Failure("Kafka does not return the offsets of " + whose + offsets.error().message);
  return *offsets;
}

/// A client that sees offsets beyond the last stable one. Committed messages can lie there: those behind an open transaction, and those
/// of a transaction whose commit the broker has confirmed before writing its marker.
KafkaClient uncommitted_reader(KafkaCluster cluster) {
  cluster.settings["isolation.level"] = "read_uncommitted";
  return {KafkaClient::Role::Reader, cluster, {}};
}

void require_partitions(const KafkaOffsets& offsets, const kafka::PartitionNames& partitions, const std::string& option) {
  const auto wrong =
      std::ranges::find_if(offsets, [&](const auto& given) { return !partitions.contains(given.first) || given.second < 0; });
  if (wrong == offsets.end()) return;
  throw PermanentFailure("Kafka: " + option +
                         " needs partitions that the source reads and offsets from 0, as in {\"bids/3\", 1042}, not {\"" + wrong->first +
                         "\", " + std::to_string(wrong->second) + "}");
}

}  // namespace

TopicReader::TopicReader(KafkaReading reading)
    : reading_(std::move(reading)), choice_(reading_), reset_(take_reset(reading_.cluster.settings)) {
  if (reading_.start.kind() == KafkaStart::Kind::Committed && reading_.group.empty())
    throw PermanentFailure("Kafka: starting at committed offsets needs a consumer group; set .group");
  if (reading_.end != KafkaEnd::Committed) return;
  if (reading_.group.empty()) throw PermanentFailure("Kafka: ending at committed offsets needs a consumer group; set .group");
  reading_.commit = KafkaCommit::Never;
}

TopicReader::~TopicReader() = default;

void TopicReader::check_server(const StartCheck& check) const {
  const bool is_fresh = check.kind == StartCheck::Kind::Fresh;
  KafkaClient client(KafkaClient::Role::Reader, reading_.cluster, {});
  const auto found = choice_.find(client, is_fresh ? kFirstPatience : kPatience);
  if (!found && client.refused()) throw PermanentFailure(found.error().message);
  if (!found) throw Failure(found.error().message);
  if (is_fresh) choice_.require_in(*found, reading_.cluster.brokers);
}

void TopicReader::begin(OperatorContext& context, std::vector<std::string> known) {
  context_ = &context;
  take_known(context, known);
  asker_ = std::make_unique<KafkaClient>(KafkaClient::Role::Reader, reading_.cluster, KafkaClient::Settings{});
  const auto found = ask_partitions();
  if (!continued_) at_start_ = *found;
  kafka::PartitionNames all = at_start_;
  if (found) all.insert(found->begin(), found->end());
  const kafka::PartitionNames& present = found ? *found : at_start_;
  fit_fetcher(present);
  if (!continued_) starts_ = start_offsets(*found);
  if (reading_.bounded()) ends_ = end_offsets(*found);
  kafka::WatchOptions watching{.choice = choice_,
                               .client = *asker_,
                               .brokers = reading_.cluster.brokers,
                               .look_every = reading_.look_every,
                               .found = std::move(all),
                               .present = present,
                               .problem = found ? "" : found.error().message,
                               .shows_lag = !reading_.bounded()};
  watch_ = std::make_unique<kafka::TopicWatch>(std::move(watching), fetcher_, context);
  if (!reading_.group.empty() && reading_.commit != KafkaCommit::Never)
    group_ = std::make_unique<kafka::GroupOffsets>(reading_.cluster, *watch_, reading_.group, context.name());
}

void TopicReader::take_known(OperatorContext& context, const std::vector<std::string>& known) {
  continued_ = !known.empty();
  first_attempt_ = context.attempt().attempt <= 1;
  stored_ = &context.state().list<LastKafkaMessage>("last messages", ChunkKind::Union);
  for (const LastKafkaMessage& last : *stored_) last_messages_[last.partition] = last;
  stored_read_to_end_ = &context.state().list<std::string>("read to end", ChunkKind::Union);
  read_to_end_.insert(stored_read_to_end_->begin(), stored_read_to_end_->end());
  // A source that keeps none of its topics is more likely a mistake: the task misses their partitions, and fails.
  if (std::ranges::any_of(known, [&](const std::string& split) { return choice_.has(kafka::topic_of(split)); }))
    at_start_.insert(known.begin(), known.end());
}

Result<kafka::PartitionNames> TopicReader::ask_partitions() {
  auto found = choice_.find(*asker_, continued_ ? kPatience : kFirstPatience);
  if (!found && continued_ && !reading_.bounded() && !asker_->refused()) return found;
  if (!found && (continued_ || !first_attempt_)) throw Failure(found.error().message);
  if (!found) throw PermanentFailure(found.error().message);
  if (!continued_) choice_.require_in(*found, reading_.cluster.brokers);
  return found;
}

void TopicReader::fit_fetcher(const kafka::PartitionNames& partitions) {
  const auto is_own = [&](const std::string& split) { return number_of(split) % context_->parallelism() == context_->task(); };
  const auto own = static_cast<std::size_t>(std::ranges::count_if(partitions, is_own));
  const std::size_t share = reading_.prefetch_bytes / std::max<std::size_t>(1, own);
  if (!fetcher_ || fetcher_->share_bytes > share) make_fetcher(share);
}

void TopicReader::make_fetcher(std::size_t share_bytes) {
  fetcher_ = std::make_shared<kafka::Fetcher>(reading_.cluster, reading_.group, share_bytes);
  if (watch_) watch_->replace(fetcher_);
}

KafkaOffsets TopicReader::start_offsets(const kafka::PartitionNames& partitions) {
  KafkaOffsets starts;
  switch (reading_.start.kind()) {
    case KafkaStart::Kind::Beginning: break;
    case KafkaStart::Kind::End: return told(kafka::end_offsets(*asker_, partitions, kOffsetPatience));
    case KafkaStart::Kind::Committed: starts = committed_starts(partitions); break;
    case KafkaStart::Kind::Offsets:
      require_partitions(reading_.start.offsets(), partitions, ".start");
      starts = reading_.start.offsets();
      if (reading_.uncommitted && !reading_.group.empty()) starts.merge(committed_starts(partitions));
      break;
    case KafkaStart::Kind::Time: {
      // Later than all messages is the end, as it was before the question.
      KafkaClient client = uncommitted_reader(reading_.cluster);
      KafkaOffsets ends = told(kafka::end_offsets(client, partitions, kOffsetPatience));
      starts = told(kafka::offsets_at(client, partitions, reading_.start.time(), kOffsetPatience));
      starts.merge(ends);
      return starts;
    }
  }
  // A partition without a leader does not keep the job from starting: its beginning becomes an offset with its first fetch.
  if (const auto firsts = kafka::first_offsets(*asker_, partitions, kPatience)) starts.insert(firsts->begin(), firsts->end());
  return starts;
}

KafkaOffsets TopicReader::committed_starts(const kafka::PartitionNames& partitions) {
  KafkaOffsets starts = told(kafka::committed_offsets(fetcher_->client, partitions, kOffsetPatience), "group '" + reading_.group + "' in ");
  if (reading_.uncommitted == KafkaUncommitted::End) starts.merge(told(kafka::end_offsets(*asker_, partitions, kOffsetPatience)));
  const auto missing = std::ranges::find_if(partitions, [&](const std::string& split) { return !starts.contains(split); });
  if (reading_.uncommitted != KafkaUncommitted::Fail || missing == partitions.end()) return starts;
  throw PermanentFailure("Kafka: group '" + reading_.group + "' has committed no offset for " + *missing +
                         "; choose another start, or set auto.offset.reset to earliest or latest");
}

KafkaOffsets TopicReader::end_offsets(const kafka::PartitionNames& partitions) {
  if (!continued_) require_partitions(reading_.end_offsets, partitions, ".end_offsets");
  if (reading_.end == KafkaEnd::Never && reading_.end_offsets.empty()) return {};
  if (reading_.skips_partitions_without_end) return reading_.end_offsets;
  KafkaOffsets ends = reading_.end == KafkaEnd::Committed ? committed_ends(partitions) : high_watermarks(partitions);
  for (const auto& [split, given] : reading_.end_offsets) {
    const bool now_comes_first = reading_.end != KafkaEnd::Never && ends.contains(split) && ends.at(split) < given;
    if (!now_comes_first) ends[split] = given;
  }
  return ends;
}

KafkaOffsets TopicReader::high_watermarks(const kafka::PartitionNames& partitions) {
  KafkaClient client = uncommitted_reader(reading_.cluster);
  return told(kafka::end_offsets(client, partitions, kOffsetPatience));
}

// A consumer commits nothing for a partition from which it has read nothing, so an empty partition needs no offset.
KafkaOffsets TopicReader::committed_ends(const kafka::PartitionNames& partitions) {
  const std::string group = "group '" + reading_.group + "'";
  const KafkaOffsets committed = told(kafka::committed_offsets(fetcher_->client, partitions, kOffsetPatience), group + " in ");
  KafkaOffsets firsts = told(kafka::first_offsets(*asker_, partitions, kOffsetPatience));
  KafkaOffsets ends = told(kafka::end_offsets(*asker_, partitions, kOffsetPatience));
  const auto unknown = std::ranges::find_if(ends, [&](const auto& end) {
    const auto found = committed.find(end.first);
    return found == committed.end() ? firsts[end.first] != end.second : found->second > end.second;
  });
  if (unknown != ends.end())
    throw PermanentFailure("Kafka: " + group + " has committed no valid offset for " + unknown->first + "; choose another end");
  for (const auto& [split, offset] : committed) ends[split] = offset;
  return ends;
}

bool TopicReader::ends_with_log(const std::string& split) const {
  return ends_.contains(split) && !reading_.end_offsets.contains(split) && reading_.end != KafkaEnd::Committed;
}

SplitPosition TopicReader::start_of(const std::string& split) const {
  if (const auto start = starts_.find(split); start != starts_.end()) return {start->second + 1, start->second};
  // A partition that was added to a topic begins at 0, so that it is known what has expired since.
  const bool added = !at_start_.contains(split) && at_start_.contains(kafka::topic_of(split) + "/0");
  return added ? SplitPosition{1, 0} : SplitPosition{};
}

bool TopicReader::goes_on(const std::string& split) const {
  // What has ended in an earlier attempt of this job holds the watermark no more.
  const bool reads_on = choice_.has(kafka::topic_of(split)) && (!reading_.bounded() || first_attempt_);
  if (reads_on) at_start_ended_.insert(split);
  return reads_on;
}

/// The task only looks at what the watch has found.
std::optional<Duration> TopicReader::discovery_interval() const {
  return reading_.bounded() ? std::nullopt : std::optional(std::clamp<Duration>(reading_.look_every / 8, 250ms, 1s));
}

bool TopicReader::can_discover() const { return reading_.bounded() || !watch_->away(); }

std::vector<std::string> TopicReader::splits() {
  if (group_) group_->proceed();
  const kafka::PartitionNames partitions = watch_->partitions();
  if (std::exchange(discovered_, partitions.size()) != partitions.size()) fit_fetcher(watch_->present());
  return {partitions.begin(), partitions.end()};
}

std::optional<std::int64_t> TopicReader::end_of(const std::string& split) const {
  if (!choice_.has(kafka::topic_of(split))) return INT64_MIN;
  if (reading_.skips_partitions_without_end && !reading_.end_offsets.contains(split)) return INT64_MIN;
  if (const auto end = ends_.find(split); end != ends_.end()) return end->second;
  return ends_.empty() && reading_.end == KafkaEnd::Never ? std::nullopt : std::optional(INT64_MAX);  // the watch will say that it is gone
}

std::unique_ptr<PartitionReader> TopicReader::open_split(const std::string& split, const SplitPosition& from,
                                                         std::unique_ptr<messaging::Decoder> decoder, OperatorContext& context) {
  using Kind = KafkaStart::Kind;
  const Kind start = reading_.start.kind();
  if (!choice_.has(kafka::topic_of(split))) warn(context.name(), split + " is no longer among the source's topics, and is no longer read");
  if (!at_start_.empty() && split == *at_start_.begin()) warn_if_time_has_ended(context);
  LastKafkaMessage& last = last_messages_[split];
  last.partition = split;
  auto* halting = dynamic_cast<HaltingContext*>(&context);
  PartitionOptions options{.brokers = reading_.cluster.brokers,
                           .end = end_of(split),
                           .end_time = reading_.end_time,
                           .errors = reading_.errors,
                           .starts_now = starts_.contains(split) && start != Kind::Beginning && start != Kind::Offsets,
                           .reset = reset_,
                           .may_be_deleted = choice_.is_pattern(),
                           .view = watch(split, from.offset - 1),
                           .last = last,
                           .warned = warned_,
                           .ends_with_log = ends_with_log(split),
                           .renew_fetcher = [this] { make_fetcher(fetcher_->share_bytes); },
                           .halts = halting != nullptr ? &halting->halts() : reading_.halts.get()};
  return std::make_unique<PartitionReader>(fetcher_, split, std::move(options), from, std::move(decoder), context);
}

std::shared_ptr<kafka::PartitionView> TopicReader::watch(const std::string& split, std::int64_t next) {
  auto view = std::make_shared<kafka::PartitionView>();
  view->next = next;
  if (ends_with_log(split)) view->written = ends_.at(split);
  else if (read_to_end_.contains(split)) view->written = next;
  watch_->add(split, view);
  return view;
}

void TopicReader::warn_if_time_has_ended(OperatorContext& context) const {
  if (at_start_ended_ != at_start_ || !context.split_time({})) return;
  warn(context.name(),
       "it had ended in the job that this one continues; unless that job called pipeline.keep_windows_open(), its last windows have fired, "
       "and records for them are late");
}

void TopicReader::store_with(const SplitPositions& positions) {
  stored_->clear();
  stored_read_to_end_->clear();
  for (const auto& [split, position] : positions) {
    if (const auto last = last_messages_.find(split); last != last_messages_.end()) stored_->push_back(last->second);
    if (choice_.is_pattern() && watch_->is_read_to_end(split).value_or(read_to_end_.contains(split))) stored_read_to_end_->push_back(split);
  }
}

void TopicReader::on_snapshot(CheckpointId checkpoint, const SplitPositions& positions) {
  KafkaOffsets offsets;
  for (const auto& [split, position] : positions) {
    if (position.offset > 0 && choice_.has(kafka::topic_of(split))) offsets[split] = position.offset - 1;
  }
  if (group_) uncommitted_.add(checkpoint, std::move(offsets));
}

void TopicReader::on_complete(CheckpointId checkpoint) {
  if (auto offsets = uncommitted_.take(checkpoint)) group_->commit(*std::move(offsets));
}

}  // namespace weir
