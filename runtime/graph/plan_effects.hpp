// The result of comparing the plans of two scripts (runtime/sql/backfill/README.md), for the layers that have no SQL. Views and sinks
// have the names of their operators. Values.
#pragma once

#include <map>

#include <weir/dataflow/state_effects.hpp>

namespace weir {

struct PlanEffect {
  api::Note note;            // without its consent
  std::string consent = {};  // that it requires
  /// If one of these operators needs consent or is dropped, that covers this effect too.
  std::vector<std::string> implied_by = {};
};

struct BackfillEffects {
  StateNotes notes = {};                      // empty if no backfill is needed, or none is possible
  std::vector<std::string> incomplete = {};   // the views and sinks that are incomplete even so
  std::vector<std::string> keyed_sinks = {};  // the titles of the sinks with a primary key that receive earlier rows
  std::vector<std::string> other_sinks = {};  // and of those without one
  std::vector<std::string> deliveries = {};   // items of backfill::kSinksOption
  std::vector<std::string> dropped = {};      // the operators whose state is dropped at the switch
  std::vector<std::string> sources = {};      // all sources of the old script
  std::vector<std::string> replayed = {};     // the sources that are read again
  bool catches_up = false;                    // as in BackfillStep
};

struct PlanEffects {
  std::vector<PlanEffect> effects = {};                          // without a backfill, inputs first
  std::vector<std::string> incomplete = {};                      // the views and sinks that are incomplete afterwards
  std::map<std::string, std::vector<std::string>> removed = {};  // the operators of each removed view or sink
  bool is_compared = true;                                       // false if the old script could not be planned
  std::string obstacle = {};                                     // why a backfill is impossible, if it is
  BackfillEffects backfill = {};
};

}  // namespace weir
