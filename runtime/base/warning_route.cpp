#include <weir/base/warning_route.hpp>

#include <algorithm>
#include <mutex>
#include <utility>
#include <vector>

namespace weir {
namespace {

struct WarningRoutes {
  std::mutex mutex;  // also held while a handler runs, so that its route stays alive
  std::vector<const WarningRoute*> oldest_first;
};

/// Never destroyed, since a job in a static variable may end later.
WarningRoutes& warning_routes() {
  static auto* const routes = new WarningRoutes;
  return *routes;
}

thread_local const WarningRoute* joined_route = nullptr;

}  // namespace

WarningRoute::WarningRoute(std::function<void(const std::string&)> handler) : handler_(std::move(handler)) {
  const std::lock_guard lock(warning_routes().mutex);
  warning_routes().oldest_first.push_back(this);
}

WarningRoute::~WarningRoute() {
  const std::lock_guard lock(warning_routes().mutex);
  std::erase(warning_routes().oldest_first, this);
}

void WarningRoute::join() const { joined_route = this; }

bool WarningRoute::send(const std::string& text) {
  const std::lock_guard lock(warning_routes().mutex);
  const auto& routes = warning_routes().oldest_first;
  if (routes.empty()) return false;
  (std::ranges::count(routes, joined_route) > 0 ? joined_route : routes.back())->handler_(text);
  return true;
}

}  // namespace weir
