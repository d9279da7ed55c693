#include <weir/connectors/json_shapes.hpp>

namespace weir {

void JsonShapes::learn(std::string_view row, const std::vector<Found>& values) {
  const std::size_t most = values.size() + 1 + row.size() / ShortText::kSize;
  if (!useful() || steps_.size() + most > kMostSteps) return;
  spans_lines_ = spans_lines_ || row.find_first_of("\r\n") != std::string_view::npos;
  std::uint32_t at = 0;
  const char* from = row.data();
  for (const Found& value : values) {
    at = add(at, {from, value.begin},
             {.what = value.what, .usual = value.usual, .offset = value.offset, .type = value.type, .place = value.place});
    from = value.end;
  }
  add(at, {from, row.data() + row.size()}, {.what = JsonStep::What::End});
}

std::uint32_t JsonShapes::add(std::uint32_t at, std::string_view before, JsonStep step) {
  for (; before.size() > ShortText::kSize; before.remove_prefix(ShortText::kSize))
    at = add(at, {.before = ShortText(before.substr(0, ShortText::kSize))});
  step.before = ShortText(before);
  return add(at, step);
}

std::uint32_t JsonShapes::add(std::uint32_t at, const JsonStep& step) {
  std::uint32_t* place = &steps_[at].next;
  while (*place != 0) {
    if (steps_[*place].same(step)) return *place;
    place = &steps_[*place].other;
  }
  *place = static_cast<std::uint32_t>(steps_.size());
  steps_.push_back(step);
  return static_cast<std::uint32_t>(steps_.size() - 1);
}

}  // namespace weir
