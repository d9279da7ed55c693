// A queue's reader makes one record of each message. A source that has no record type, or makes several rows of a message, gives a
// QueueTaker to QueueSplit::open_queue(). Only for the task of the source.
#pragma once

#include <weir/connectors/format.hpp>
#include <weir/queues/queue_input.hpp>

namespace weir {

class QueueTaker {
 public:
  virtual ~QueueTaker() = default;
  /// Whether take() can judge this message now. If not, the task is woken when it can.
  virtual bool can_take(const QueueMessage& message) = 0;
  /// `row` has the message's bytes and the number that errors call it by. An error makes a bad row of it.
  virtual std::optional<FormatError> take(const QueueMessage& message, const Row& row) = 0;
  /// As in RowParser.
  virtual std::string take_warning() = 0;
};

}  // namespace weir
