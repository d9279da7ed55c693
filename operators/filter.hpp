// Keeps the records for which the predicate holds. Small ones are copied together, of others the batch keeps the numbers.
#pragma once

#include <weir/operators/stream.hpp>
#include <weir/operators/typed_operator.hpp>

namespace weir {

template <class T, class F>
class Filter final : public ContextOperator {
 public:
  explicit Filter(F predicate) : predicate_(std::move(predicate)) {}

  void process(BatchPtr batch, std::uint32_t) override {
    auto& in = batch_of<T>(*batch);
    const std::size_t kept = Records<T>::kPicked ? pick(in) : copy(in);
    in.times.resize(kept);
    context().emit(0, std::move(batch));
  }

  void on_split(const SplitEvent& event) override { context().forward(event); }

 private:
  std::size_t pick(Batch<T>& in) {
    const std::size_t count = in.records.size();
    std::vector<std::uint32_t> picks;
    picks.reserve(count);
    for (std::size_t i = 0; i < count; ++i) {
      if (!std::invoke(predicate_, in.records[i])) continue;
      in.times[picks.size()] = in.times[i];
      picks.push_back(static_cast<std::uint32_t>(i));
    }
    const std::size_t kept = picks.size();
    in.records.keep(std::move(picks));
    return kept;
  }

  /// A small record is cheaper to copy in vain than a branch that is guessed wrong.
  std::size_t copy(Batch<T>& in) {
    const std::size_t count = in.records.size();
    std::vector<T> copies(in.records.is_shared() ? count : 0);
    const T* const records = in.records.data();
    T* const copied = in.records.is_shared() ? copies.data() : in.records.own().data();
    EventTime* const times = in.times.data();
    std::size_t kept = 0;
    for (std::size_t i = 0; i < count; ++i) {
      const bool holds = std::invoke(predicate_, records[i]);
      copied[kept] = records[i];
      times[kept] = times[i];
      kept += holds ? 1 : 0;
    }
    if (in.records.is_shared()) in.records = std::move(copies);
    std::vector<T>& own = in.records.own();
    own.erase(own.begin() + static_cast<std::ptrdiff_t>(kept), own.end());
    return kept;
  }

  F predicate_;
};

template <class T>
template <class F>
Stream<T> Stream<T>::filter(F predicate, StepOptions options) const {
  constexpr bool valid = Predicate<F, T>;
  static_assert(valid, "filter: the predicate must take one record of the stream by const reference and return bool");
  if constexpr (valid) {
    return per_record_step<T>("filter", options, [predicate] { return std::make_unique<Filter<T, F>>(predicate); });
  } else {
    return *this;
  }
}

}  // namespace weir
