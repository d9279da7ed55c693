#include <weir/shell/slot_removal.hpp>

#include <sstream>

#include <weir/base/exception_text.hpp>
#include <weir/graph/run_cleanup.hpp>
#include <weir/node/bundle.hpp>
#include <weir/shell/backfill_job.hpp>
#include <weir/shell/sql_support.hpp>

namespace weir::shell {

api::ScriptInfo remove_generated_slots(const api::ScriptRequest& request) {
  api::ScriptInfo info;
  const auto attempt = [&](const auto& step) {
    try {
      step();
    } catch (...) {
      info.errors.push_back({current_exception_text()});
    }
  };
  attempt([&] {
    const JobDefinition job = sql_support().load(read_owned_bundle(request.name.value()));
    const JobGraph graph = job.build(Options(request.options));
    // The names are random, so each source finds only its own.
    for (const GraphNode& node : graph.nodes) {
      const auto* factory = node.make.target<FactoryWithCleanup>();
      if (factory == nullptr || !factory->drop_generated) continue;
      std::istringstream slots(request.script);
      for (std::string slot; std::getline(slots, slot);) attempt([&] { factory->drop_generated(slot); });
    }
  });
  return info;
}

}  // namespace weir::shell
