#include <weir/kafka/producer_fence.hpp>

#include <weir/base/error_codes.hpp>
#include <weir/base/hash.hpp>
#include <weir/base/mapped.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/kafka/marker_topic.hpp>
#include <weir/kafka/message_producer.hpp>
#include <weir/kafka/new_topic.hpp>
#include <weir/kafka/topic_rules.hpp>

namespace weir::kafka {

ProducerFence::ProducerFence(const KafkaWriting& writing, const PublisherContext& context)
    : writing_(writing),
      context_(context),
      scope_("fence-" + std::to_string(hash_join(context.generation.job, hash_bytes(context.sink)))),
      own_{context.generation.number, context.task} {}

void ProducerFence::enter(const TakeId& take) {
  if (!writing_.fencing->has_claimed) write({own_}, context_.sink);
  std::vector<Claim> share = older_claims();
  writing_.fencing->has_claimed = true;
  // Any old task may have had this task's keys, so all must be fenced. Each task begins with its share, and little is left after that.
  const std::size_t others = std::erase_if(share, [&](const Claim& claim) { return claim.task % context_.parallelism != own_.task; });
  revoke(share, take);
  if (others > 0) revoke(older_claims(), take);
}

bool ProducerFence::has_never_worked() const try {
  if (writing_.fencing->has_claimed) return false;
  if (!is_topic_name(writing_.markers)) return true;
  KafkaClient client(KafkaClient::Role::Writer, writing_.cluster, {{"allow.auto.create.topics", "false"}});
  return !has_topic(client, writing_.markers) || read_marker_keys(writing_, scope_, context_.stop).empty();
} catch (const Failure& failure) {
  return failure.is(error_codes::kAccessDenied);
}

std::vector<ProducerFence::Claim> ProducerFence::older_claims() const {
  std::vector<Claim> older;
  for (const std::string& key : read_marker_keys(writing_, scope_, context_.stop)) {
    const std::string_view member = std::string_view(key).substr(key.find('/') + 1);
    const auto generation = parse_whole<std::uint64_t>(member.substr(0, member.find('-')));
    const auto task = parse_whole<std::uint32_t>(member.substr(member.find('-') + 1));
    if (!generation || !task) continue;
    if (*generation > own_.generation) throw Superseded("Kafka at " + writing_.cluster.brokers);
    if (*generation < own_.generation || *task >= context_.parallelism) older.push_back({*generation, *task});
  }
  return older;
}

void ProducerFence::revoke(const std::vector<Claim>& claims, const TakeId& take) const {
  for (const Claim& claim : claims) take(scope_ + "-" + claim.member());
  if (!claims.empty()) write(claims, std::nullopt);
}

void ProducerFence::write(const std::vector<Claim>& claims, std::optional<std::string_view> value) const {
  constexpr std::size_t kClaimBatchBytes = 16 << 10;  // far below any limit that is in use
  KafkaWriting plain = writing_;
  plain.cluster.settings["enable.idempotence"] = "false";  // duplicates do no harm, and librdkafka is slow to get a producer ID
  plain.cluster.settings.erase("enable.gapless.guarantee");
  const auto keys = mapped(claims, [&](const Claim& claim) { return scope_ + "/" + claim.member(); });
  const auto messages =
      mapped(keys, [&](const std::string& key) { return StagedKafkaMessage{.key = key, .value = value, .partition = 0}; });
  MessageProducer(plain, {"", kClaimBatchBytes}, context_).send_markers(messages);
}

}  // namespace weir::kafka
