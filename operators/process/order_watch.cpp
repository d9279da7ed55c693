#include <weir/operators/order_watch.hpp>

#include <weir/base/operator_warning.hpp>

namespace weir {

void OrderWatch::see(const AnyBatch& batch, const std::string& operator_name) {
  constexpr Duration kFarBehind = std::chrono::minutes(1);  // live partitions, which are read as they are written, differ by less
  if (warned_ || batch.times.empty() || !batch.origin.split) return;
  const EventTime time = batch.times.front();
  if (time == EventTime::min()) return;
  if (time >= greatest_) {
    greatest_ = time;
    origin_ = batch.origin;
  } else if (time + kFarBehind < greatest_ && *batch.origin.split != *origin_.split) {
    warned_ = true;
    warn(operator_name, "records arrive out of event-time order: " + to_text(time) + " from " + *batch.origin.split + " came after " +
                            to_text(greatest_) + " from " + *origin_.split +
                            "; if the function depends on their order, put sorted() before process()");
  }
}

}  // namespace weir
