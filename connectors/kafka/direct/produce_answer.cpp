#include <weir/kafka/produce_answer.hpp>

namespace weir::kafka {
namespace {

/// Each error code is followed by `more` numbers of eight bytes.
void require_each(Answer& answer, Partitions asked, int more) {
  for (std::int32_t topics = answer.count(); topics > 0; --topics) {
    const std::string topic = answer.text();
    for (std::int32_t partitions = answer.count(); partitions > 0; --partitions) {
      const std::int32_t number = answer.i32();
      answer.require_no_error();
      if (asked.erase({topic, number}) == 0) throw Failure("Kafka's response has a partition that was not in the request");
      for (int left = more; left > 0; --left) answer.i64();
    }
  }
  if (!asked.empty()) throw Failure("Kafka's response lacks a partition");
}

}  // namespace

void require_added(Answer& answer, Partitions asked) { require_each(answer, std::move(asked), 0); }

void require_produced(Answer& answer, Partitions asked) { require_each(answer, std::move(asked), 3); }

}  // namespace weir::kafka
