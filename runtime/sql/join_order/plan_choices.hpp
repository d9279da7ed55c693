// What the planner has decided for a job beyond what its script says. A value type. Its text is the plan record of
// dataflow/plan_record.hpp.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace weir::sql {

struct PlanChoices {
  enum class Kind : std::uint8_t {
    Written,    // as up to version 0.15: joins in their written order, no implied filters, and the streaming operators
    Streaming,  // the streaming operators, in either runtime mode
    Batch,      // the batch operators, if the script allows them
  };

  Kind kind = Kind::Batch;
  std::map<std::string, std::string> trees = {};  // by key: the text of a JoinTree, or whether a link is merged

  /// Throws PermanentFailure if the text is not a plan record of this version.
  static PlanChoices parse(std::string_view record);
  std::string record() const;
};

}  // namespace weir::sql
