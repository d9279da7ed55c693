// The fields that the records of the log have gained since protocol 6. They are stored as a message (message.hpp), and evolve like one.
// A node of protocol 5 drops them from its snapshots, so they may be missing. Values.
#pragma once

#include <cstring>

#include <weir/coordination/job_change.hpp>
#include <weir/record/error_records.hpp>
#include <weir/wire/message.hpp>

namespace weir::wire {

/// Of a PlanStep or an EndedChange.
struct ChangeFields {
  std::string author = {};
  std::vector<api::Note> details = {};
  std::optional<BackfillStep> backfill = {};
  ChangeKind kind = ChangeKind::Other;
  std::string public_what = {};
  std::optional<ErrorDetails> failure = {};
};
WEIR_LAZY_RECORD(ChangeFields, author, details, backfill, kind, public_what, failure);

/// Stores a message in the member `fields` of a Cap'n Proto struct.
template <NamedRecord M>
void write_fields(const M& fields, auto stored) {
  const std::string bytes = encode(fields);
  std::memcpy(stored.initFields(static_cast<unsigned>(bytes.size())).begin(), bytes.data(), bytes.size());
}

/// Throws Failure if they are corrupt.
template <NamedRecord M>
M read_fields(const auto& stored) {
  if (!stored.hasFields()) return {};
  const auto bytes = stored.getFields();
  return decode<M>(std::string(bytes.begin(), bytes.end())).or_throw();
}

}  // namespace weir::wire
