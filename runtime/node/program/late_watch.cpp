#include <weir/node/late_watch.hpp>

namespace weir {

std::vector<std::string> LateWatch::new_warnings() {
  if (Clock::now() < next_check_) return {};
  next_check_ = Clock::now() + kInterval;
  std::vector<api::OperatorFiguresInfo> operators = progress_.operators();
  std::erase_if(operators, [this](const auto& one) { return one.records_late.value_or(0) == 0 || !warned_.insert(one.name).second; });
  std::vector<std::string> lines = late_lines(operators, language_);
  for (std::string& line : lines) line.insert(0, "so far, ");
  return lines;
}

}  // namespace weir
