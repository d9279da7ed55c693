#include <weir/kafka/group_offsets.hpp>

#include <utility>

#include <weir/connectors/warning.hpp>

namespace weir::kafka {
namespace {

constexpr Duration kLastCommitTimeout{1'000};  // for each of two answers at the end of a task

KafkaCluster for_commits(KafkaCluster cluster, const std::string& group) {
  cluster.settings["group.id"] = group;
  cluster.settings["enable.auto.commit"] = "false";
  cluster.settings["session.timeout.ms"] = "1000";  // for which a commit waits for a coordinator
  cluster.settings["socket.timeout.ms"] = "3000";   // and then for its answer
  return cluster;
}

rd_kafka_resp_err_t error_in(rd_kafka_event_t& answer) {
  if (const auto error = rd_kafka_event_error(&answer); error != RD_KAFKA_RESP_ERR_NO_ERROR) return error;
  const rd_kafka_topic_partition_list_t* places = rd_kafka_event_topic_partition_list(&answer);
  for (int i = 0; places != nullptr && i < places->cnt; ++i) {
    if (places->elems[i].err != RD_KAFKA_RESP_ERR_NO_ERROR) return places->elems[i].err;
  }
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}

/// Whether the group's coordinator is away or busy, which needs no warning of its own.
bool commit_may_succeed_later(rd_kafka_resp_err_t error) {
  switch (error) {
    case RD_KAFKA_RESP_ERR__TIMED_OUT:
    case RD_KAFKA_RESP_ERR__TIMED_OUT_QUEUE:
    case RD_KAFKA_RESP_ERR__TRANSPORT:
    case RD_KAFKA_RESP_ERR__WAIT_COORD:
    case RD_KAFKA_RESP_ERR_REQUEST_TIMED_OUT:
    case RD_KAFKA_RESP_ERR_NOT_COORDINATOR:
    case RD_KAFKA_RESP_ERR_COORDINATOR_NOT_AVAILABLE:
    case RD_KAFKA_RESP_ERR_COORDINATOR_LOAD_IN_PROGRESS: return true;
    default: return false;
  }
}

}  // namespace

GroupOffsets::GroupOffsets(const KafkaCluster& cluster, const TopicWatch& watch, std::string group, std::string source)
    : client_(KafkaClient::Role::Reader, for_commits(cluster, group), {}),
      watch_(watch),
      group_(std::move(group)),
      source_(std::move(source)),
      answers_(rd_kafka_queue_new(client_.handle())) {}

GroupOffsets::~GroupOffsets() {
  if (watch_.away() || (under_way_ && !hear(kLastCommitTimeout)) || !unsent_) return;
  send();
  hear(kLastCommitTimeout);
}

void GroupOffsets::commit(KafkaOffsets offsets) {
  newest_ = std::move(offsets);
  unsent_ = !newest_.empty();
  proceed();
}

void GroupOffsets::proceed() {
  client_.hear();
  if (under_way_) hear(Duration(0));
  if (!under_way_ && unsent_) send();
}

void GroupOffsets::send() {
  const Places places(rd_kafka_topic_partition_list_new(static_cast<int>(newest_.size())));
  for (const auto& [name, offset] : newest_)
    rd_kafka_topic_partition_list_add(places.get(), topic_of(name).c_str(), number_in(name))->offset = offset;
  under_way_ = rd_kafka_commit_queue(client_.handle(), places.get(), answers_.get(), nullptr, nullptr) == RD_KAFKA_RESP_ERR_NO_ERROR;
  unsent_ = !under_way_;
}

bool GroupOffsets::hear(Duration limit) {
  const Event answer(rd_kafka_queue_poll(answers_.get(), static_cast<int>(limit.count())));
  if (!answer) return false;
  under_way_ = false;
  const rd_kafka_resp_err_t error = error_in(*answer);
  if (error == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART) return true;  // the others are committed, and its reader reports a deleted one
  if (commit_may_succeed_later(error)) {
    unsent_ = !newest_.empty();
    return true;
  }
  std::string cause = error == RD_KAFKA_RESP_ERR_NO_ERROR ? "" : rd_kafka_err2str(error);
  if (error == RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID) cause = "other consumers are members of it";
  if (std::exchange(warned_, cause) != cause && !cause.empty())
    warn(source_,
         "cannot commit offsets to group '" + group_ + "': " + cause + "; the job continues, since its checkpoints store the offsets");
  return true;
}

}  // namespace weir::kafka
