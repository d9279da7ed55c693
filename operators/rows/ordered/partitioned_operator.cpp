#include <weir/rows/partitioned_operator.hpp>

namespace weir::rows {

void PartitionedOperator::open(OperatorContext& context) {
  ContextOperator::open(context);
  if (const auto before = context.state().label("holds", partitioning_.stored)) {
    throw PermanentFailure("operator '" + context.name() + "': the checkpoint holds " + *before + ", and the query now needs " +
                           partitioning_.stored + "; undo the edit or start without the checkpoint");
  }
}

Progress PartitionedOperator::on_processing_time(ProcessingTime time) {
  expire_until(time.ms);
  end_batch();
  return Progress::Done;
}

std::int64_t PartitionedOperator::begin_batch() {
  const std::int64_t now = context().now().ms;
  expire_until(now);
  return now;
}

void PartitionedOperator::end_batch() {
  if (const auto next = expiry_.earliest()) context().wake_at({*next});
}

void PartitionedOperator::keep_until(Slot partition, std::int64_t time) {
  const auto before = expiry_.time_of(partition);
  if (!before || *before < time) expiry_.set(partition, time);
}

void PartitionedOperator::expire_until(std::int64_t time) {
  Slot partition = expiry_.take_due(time);
  if (partition == kNoSlot) return;
  for (; partition != kNoSlot; partition = expiry_.take_due(time)) expire(partition, time);
  expired();
}

std::size_t usual_entry_bytes(const Fields& fields, std::size_t more) {
  constexpr std::size_t kOfNumber = 6;  // bytes of a packed number, of which most are small
  constexpr std::size_t kOfPointer = 8;
  for (const Field& field : fields) {
    if (field.type.storage() >= Storage::Text) return kOfPointer;  // no size is usual, and room that is not used would be lost
  }
  return more + kOfNumber * fields.size();
}

}  // namespace weir::rows
