// The SQL of a C++ job (runtime/bridge), for the layers that have no SQL. Its statements are planned together once the pipeline is complete.
#pragma once

#include <string>

namespace weir {

struct JobGraph;
struct PlanEffects;

class JobScript {
 public:
  virtual ~JobScript() = default;

  /// Adds the statements' operators. Throws Failure. The other functions may be called afterwards.
  virtual void add_to(JobGraph& graph) = 0;
  /// The script as its checkpoints store it.
  virtual std::string encoded() const = 0;
  /// Returns the effects of continuing the state of that encoded script.
  virtual PlanEffects effects_on(const std::string& earlier) const = 0;
};

}  // namespace weir
