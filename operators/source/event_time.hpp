// Gives records the event times that the job's author says they have; the watermarks that follow from these: watermark_maker.hpp.
// Results must not depend on batch size, so before a record that would be late by the records before it, the batch is cut and the
// watermark goes first: lateness is as if a watermark followed every record.
#pragma once

#include <algorithm>
#include <memory>
#include <utility>

#include <weir/base/make_as.hpp>
#include <weir/operators/stream.hpp>
#include <weir/operators/watermark_maker.hpp>

namespace weir {

template <class T, class F>
class AssignEventTime final : public WatermarkMaker {
 public:
  AssignEventTime(F time_of, const EventTimeOptions& options) : WatermarkMaker(options), time_of_(std::move(time_of)) {}

  void process(BatchPtr batch, std::uint32_t) override {
    auto& in = batch_of<T>(*batch);
    SplitTimes::Entry& split = split_of(in);
    read_times(in);
    EventTime greatest = split.second.greatest;
    std::vector<EventTime> trusted;
    if (has_untrusted(in)) trusted = trusted_times(in, greatest);
    const std::vector<EventTime>& times = trusted.empty() ? in.times : trusted;
    std::size_t start = 0;
    Found found = Found::NoLateRecord;
    in.origin.watermark = EventTime::min();
    for (std::size_t i = 0; (i = find_late(times, i, greatest)) < times.size(); ++i) {
      const bool moved = greatest > split.second.greatest && is_late_per_split();
      const bool rose = advance(split, greatest);
      if (rose || moved) emit_range(in, std::exchange(start, i), i);
      if (rose) tell();
      in.origin.watermark = split_watermark(greatest);
      found = Found::LateRecord;
    }
    watch_future(in, greatest, found);
    const bool rose = advance(split, greatest);
    if (start == 0) context().emit(0, std::move(batch));
    else emit_range(in, start, in.records.size());
    if (rose) tell();
  }

 private:
  static constexpr std::size_t kLine = 64;                            // bytes of a cache line
  static constexpr std::size_t kAhead = sizeof(T) > kLine ? 16 : 64;  // records

  /// The beginning of a large record lies in two or three lines.
  [[gnu::always_inline]] static void prefetch(const T* record) {
    __builtin_prefetch(record);
    if constexpr (sizeof(T) > kLine) __builtin_prefetch(reinterpret_cast<const char*>(record) + kLine);
    if constexpr (sizeof(T) > 2 * kLine) __builtin_prefetch(reinterpret_cast<const char*>(record) + 3 * kLine / 2);
  }

  /// Often the first to read records, which may come from far away; how far ahead it fetches them is not critical.
  void read_times(Batch<T>& in) {
    const T* const records = in.records.data();
    const std::size_t count = in.records.size();
    EventTime* const times = in.times.data();
    for (std::size_t i = 0; sizeof(T) > kLine && i < std::min(kAhead, count); ++i) prefetch(records + i);
    for (std::size_t i = 0; i < count; ++i) {
      if (i + kAhead < count) prefetch(records + i + kAhead);
      times[i] = weir::event_time_of(std::invoke(time_of_, records[i]));
    }
  }

  EventTime time_of_first(const AnyBatch& batch) const override {
    return weir::event_time_of(std::invoke(time_of_, static_cast<const Batch<T>&>(batch).records[0]));
  }

  void emit_range(Batch<T>& in, std::size_t begin, std::size_t end) {
    auto out = std::make_unique<Batch<T>>();
    out->origin = in.origin;
    out->reserve(end - begin);
    for (std::size_t i = begin; i < end; ++i) out->push(in.records.take(i), in.times[i]);
    context().emit(0, std::move(out));
  }

  F time_of_;
};

template <class T>
template <class F>
Stream<T> Stream<T>::event_time(F time_of, EventTimeOptions options) const {
  constexpr bool valid = TimeFunction<F, T>;
  static_assert(valid, "event_time: give a member or a function of one record that is a weir::EventTime, Timestamp or Date");
  if constexpr (valid) {
    // As parallel as what it reads, so that it shares the source's task and sees its splits.
    const StepOptions beside{.name = {}, .parallelism = graph().nodes[node()].parallelism};
    const auto timed =
        per_record_step<T>("event_time", beside, [time_of, options] { return make_as<Operator, AssignEventTime<T, F>>(time_of, options); });
    graph().nodes[timed.node()].times = GraphNode::Times::Given;
    return timed;
  } else {
    return *this;
  }
}

}  // namespace weir
