// Only a job's state knows the replication slots that it has named itself, but they must be found once the job has ended. So the source
// declares an annotation with the name of its slot, which a node can read in a manifest without fetching any state. Pure.
#pragma once

#include <optional>
#include <string>

#include <weir/state/annotations.hpp>
#include <weir/state/manifest.hpp>

namespace weir {

inline std::string generated_slot_annotation(const std::string& slot) { return annotation_name("generated slot " + slot); }

inline std::optional<std::string> generated_slot_of(const OperatorParts& source) {
  const std::string prefix = generated_slot_annotation("");
  for (const PartReference& part : source.parts) {
    if (part.table.starts_with(prefix)) return part.table.substr(prefix.size());
  }
  return std::nullopt;
}

/// The source of a slot is named after it, or after its database if the name of the slot is generated.
inline constexpr std::string_view kSlotSourcePrefix = "postgres-cdc/";

}  // namespace weir
