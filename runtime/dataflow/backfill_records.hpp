// The description of a backfill (runtime/sql/backfill/README.md) on its way from the request to the workers. Values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/record/record.hpp>

namespace weir {

/// What the user has chosen.
struct BackfillChoices {
  bool requested = false;                  // false: Weir has decided that the edit needs a backfill
  bool retained = false;                   // the rows that the sources still have are enough
  std::optional<std::uint32_t> rate = {};  // rows per second
  std::vector<std::string> accepted = {};  // aggregates that keep their values
  std::vector<std::string> rebuild = {};   // views and sinks that are recomputed even if they are unchanged

  friend bool operator==(const BackfillChoices&, const BackfillChoices&) = default;
};
WEIR_LAZY_RECORD(BackfillChoices, requested, retained, rate, accepted, rebuild);

/// What the leader needs. The node that receives an upgrade adds it to the request.
struct BackfillStep {
  BackfillChoices choices = {};
  std::vector<std::string> dropped = {};   // operators whose state is dropped at the switch
  std::vector<std::string> sources = {};   // all sources of the old script
  std::vector<std::string> replayed = {};  // the sources that are read again
  bool catches_up = false;                 // one of `sources` has to read on until it reaches another

  friend bool operator==(const BackfillStep&, const BackfillStep&) = default;
};
WEIR_LAZY_RECORD(BackfillStep, choices, dropped, sources, replayed, catches_up);

/// What a worker needs to run the new script's hidden operators beside the old script.
struct BackfillRun {
  BackfillChoices choices = {};
  std::uint64_t change = 0;                         // 0 asks for a report instead of a plan
  std::string bundle = {};                          // of the new script; a node replaces its hash by its path
  std::map<std::string, std::string> options = {};  // of the new script
  std::uint32_t parallelism = 1;                    // of the job
  std::string backend = {};                         // the job's option state.backend
  bool restores = false;                            // the report is about a savepoint instead, whose stored script is the text of `bundle`

  friend bool operator==(const BackfillRun&, const BackfillRun&) = default;
};
WEIR_LAZY_RECORD(BackfillRun, choices, change, bundle, options, parallelism, backend, restores);

}  // namespace weir
