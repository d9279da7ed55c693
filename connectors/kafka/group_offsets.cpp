#include <weir/kafka/group_offsets.hpp>

#include <span>
#include <utility>

#include <weir/connectors/warning.hpp>

namespace weir::kafka {
namespace {

constexpr int kCommitPatienceMs = 10'000;
constexpr Duration kLastCommitPatience{1'000};  // for each of two answers at the end of a task

using CommitAnswer = std::unique_ptr<rd_kafka_event_t, Destroyer<rd_kafka_event_destroy>>;

rd_kafka_resp_err_t error_in(rd_kafka_event_t& answer) {
  if (const auto error = rd_kafka_event_error(&answer); error != RD_KAFKA_RESP_ERR_NO_ERROR) return error;
  std::size_t count = 0;
  const auto* groups = rd_kafka_AlterConsumerGroupOffsets_result_groups(rd_kafka_event_AlterConsumerGroupOffsets_result(&answer), &count);
  for (const rd_kafka_group_result_t* group : std::span(groups, count)) {
    if (const rd_kafka_error_t* error = rd_kafka_group_result_error(group)) return rd_kafka_error_code(error);
    const rd_kafka_topic_partition_list_t* places = rd_kafka_group_result_partitions(group);
    for (int i = 0; places != nullptr && i < places->cnt; ++i) {
      if (places->elems[i].err != RD_KAFKA_RESP_ERR_NO_ERROR) return places->elems[i].err;
    }
  }
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}

/// Whether the group's coordinator is away or busy, which needs no warning of its own.
bool commit_may_succeed_later(rd_kafka_resp_err_t error) {
  switch (error) {
    case RD_KAFKA_RESP_ERR__TIMED_OUT:
    case RD_KAFKA_RESP_ERR__TIMED_OUT_QUEUE:
    case RD_KAFKA_RESP_ERR__TRANSPORT:
    case RD_KAFKA_RESP_ERR_REQUEST_TIMED_OUT:
    case RD_KAFKA_RESP_ERR_NOT_COORDINATOR:
    case RD_KAFKA_RESP_ERR_COORDINATOR_NOT_AVAILABLE:
    case RD_KAFKA_RESP_ERR_COORDINATOR_LOAD_IN_PROGRESS: return true;
    default: return false;
  }
}

}  // namespace

GroupOffsets::GroupOffsets(KafkaClient& client, const TopicWatch& watch, std::string group, std::string source)
    : client_(client), watch_(watch), group_(std::move(group)), source_(std::move(source)), answers_(rd_kafka_queue_new(client.handle())) {}

GroupOffsets::~GroupOffsets() {
  if (watch_.away() || (under_way_ && !hear(kLastCommitPatience)) || !unsent_) return;
  send();
  hear(kLastCommitPatience);
}

void GroupOffsets::commit(KafkaOffsets offsets) {
  newest_ = std::move(offsets);
  unsent_ = !newest_.empty();
  proceed();
}

void GroupOffsets::proceed() {
  if (under_way_) hear(Duration(0));
  if (!under_way_ && unsent_) send();
}

void GroupOffsets::send() {
  const Places places(rd_kafka_topic_partition_list_new(static_cast<int>(newest_.size())));
  for (const auto& [name, offset] : newest_)
    rd_kafka_topic_partition_list_add(places.get(), topic_of(name).c_str(), number_in(name))->offset = offset;
  const std::unique_ptr<rd_kafka_AdminOptions_t, Destroyer<rd_kafka_AdminOptions_destroy>> options(
      rd_kafka_AdminOptions_new(client_.handle(), RD_KAFKA_ADMIN_OP_ALTERCONSUMERGROUPOFFSETS));
  rd_kafka_AdminOptions_set_request_timeout(options.get(), kCommitPatienceMs, nullptr, 0);
  // Not the consumer's own commit: while that waits for a coordinator, its client cannot be destroyed.
  rd_kafka_AlterConsumerGroupOffsets_t* request = rd_kafka_AlterConsumerGroupOffsets_new(group_.c_str(), places.get());
  rd_kafka_AlterConsumerGroupOffsets(client_.handle(), &request, 1, options.get(), answers_.get());
  rd_kafka_AlterConsumerGroupOffsets_destroy(request);
  unsent_ = false;
  under_way_ = true;
}

bool GroupOffsets::hear(Duration limit) {
  const CommitAnswer answer(rd_kafka_queue_poll(answers_.get(), static_cast<int>(limit.count())));
  if (!answer) return false;
  under_way_ = false;
  const rd_kafka_resp_err_t error = error_in(*answer);
  if (commit_may_succeed_later(error)) {
    unsent_ = !newest_.empty();
    return true;
  }
  std::string cause = error == RD_KAFKA_RESP_ERR_NO_ERROR ? "" : rd_kafka_err2str(error);
  if (error == RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID) cause = "other consumers are members of it";
  if (std::exchange(warned_, cause) != cause && !cause.empty())
    warn(source_, "cannot commit offsets to group '" + group_ + "': " + cause + "; the job reads on, since its checkpoints have them");
  return true;
}

}  // namespace weir::kafka
