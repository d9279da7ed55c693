#include <weir/actors/task_mirrors.hpp>

#include <algorithm>

#include <weir/wire/message.hpp>

namespace weir {

void TaskMirrors::serve_mirror(std::weak_ptr<MirrorEndpoint> endpoint) {
  std::erase_if(endpoints_, [&](const auto& known) { return known.expired() || known.lock() == endpoint.lock(); });
  endpoints_.push_back(std::move(endpoint));
}

wire::TaskViews TaskMirrors::ask_mirrors(const wire::ViewQuestion& wanted) {
  std::optional<api::MirrorCommand> command;
  if (!wanted.filter.empty()) command = wire::decode<api::MirrorCommand>(wanted.filter).or_throw();
  MirrorReports answer;
  for (const std::weak_ptr<MirrorEndpoint>& known : endpoints_) {
    if (const auto endpoint = known.lock()) answer.reports.push_back(endpoint->answer(command ? &*command : nullptr));
  }
  if (answer.reports.empty()) return {};
  return {.has_page = true, .rows = wire::encode(answer)};
}

}  // namespace weir
