#include <weir/kafka/fetch_request.hpp>

#include <map>

namespace weir::kafka {
namespace {

constexpr std::int32_t kFetchBytes = 50 << 20;  // of all partitions: Kafka's default

FetchedPartition read_partition(Answer& answer, std::int64_t from, const FetchRequest& request) {
  FetchedPartition partition;
  const std::int16_t error = answer.i16();
  partition.written = answer.i64();
  const std::int64_t stable = answer.i64();
  partition.readable = request.committed_only ? stable : partition.written;
  answer.i64();  // its first offset
  AbortedTransactions aborted;
  for (std::int32_t left = answer.count(); left > 0; --left) {
    const std::int64_t producer = answer.i64();
    const std::int64_t first = answer.i64();
    if (request.committed_only) aborted.emplace(first, producer);
  }
  partition.bytes = answer.bytes();
  try {
    partition.committed = committed_batches(partition.bytes.view(), from, std::move(aborted));
    partition.is_good = error == 0 && partition.readable >= 0;
  } catch (const Failure&) {
    partition.is_good = false;
  }
  return partition;
}

}  // namespace

Fields body_of(const FetchRequest& request) {
  Fields body;
  body.i32(-1).i32(request.wait.count()).i32(1).i32(kFetchBytes);  // no replica asks; one byte will do
  body.i8(request.committed_only ? 1 : 0).i32(0).i32(-1);          // no session
  body.i32(std::ssize(request.partitions));
  for (const WantedPartition& wanted : request.partitions) {  // a topic may come again, which keeps the order
    body.text(wanted.topic).i32(1).i32(wanted.number);
    body.i32(-1).i64(wanted.offset).i64(-1).i32(static_cast<std::int64_t>(request.partition_bytes));  // any epoch of its leader
  }
  body.i32(0);  // partitions to forget
  return body;
}

FetchAnswer read_answer(const FetchRequest& request, Answer answer) {
  std::map<std::pair<std::string_view, std::int32_t>, std::size_t> places;
  for (std::size_t i = 0; const WantedPartition& wanted : request.partitions) places[{wanted.topic, wanted.number}] = i++;
  FetchAnswer fetched{Duration(std::max(answer.i32(), 0)), std::vector<FetchedPartition>(request.partitions.size())};
  answer.require_no_error();
  answer.i32();  // the session
  const std::int32_t topics = answer.count();
  if (topics == 0 && fetched.throttle > Duration(0)) fetched.partitions.clear();
  for (std::int32_t left = topics; left > 0; --left) {
    const std::string topic = answer.text();
    for (std::int32_t partitions = answer.count(); partitions > 0; --partitions) {
      const auto place = places.find({topic, answer.i32()});
      if (place == places.end()) throw Failure("Kafka's response has a partition that was not fetched");
      fetched.partitions[place->second] = read_partition(answer, request.partitions[place->second].offset, request);
    }
  }
  answer.finish();
  return fetched;
}

}  // namespace weir::kafka
