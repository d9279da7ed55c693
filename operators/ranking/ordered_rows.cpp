#include <weir/operators/ordered_rows.hpp>

namespace weir {

void OrderedRows::add(EventTime time, std::uint32_t row) {
  if (runs_.empty() || runs_.back().back().time <= time) {
    if (runs_.empty() || runs_.back().size() == kLongest) runs_.emplace_back();
    runs_.back().push_back({time, row});
    return;
  }
  auto run = std::partition_point(runs_.begin(), runs_.end(), [&](const Run& other) { return other.front().time <= time; });
  if (run != runs_.begin()) --run;
  if (run->size() == kLongest) run = cut(run, time);
  run->insert(std::partition_point(run->begin(), run->end(), [&](const Place& place) { return place.time <= time; }), {time, row});
}

std::vector<OrderedRows::Run>::iterator OrderedRows::cut(std::vector<Run>::iterator run, EventTime time) {
  const auto middle = run->begin() + kLongest / 2;
  Run later(middle, run->end());
  run->erase(middle, run->end());
  const auto second = runs_.insert(run + 1, std::move(later));
  return second->front().time <= time ? second : second - 1;
}

}  // namespace weir
