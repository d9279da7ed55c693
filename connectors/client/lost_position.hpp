// An offset means something only in the topic, stream, table or object that it was read from. So a source stores beside its position what
// that is a position in, such as an id, a version or the hash of a message, and compares that whenever it connects. Where it differs, every
// source says so in one form:
//
//   throw lost_position({.source = "bids", .place = "bids/3 of Kafka at kafka:9092", .cause = PositionLoss::Replaced,
//                        .evidence = "the message at offset 1041 is not the one that was read"});
//
//   source 'bids' cannot continue: bids/3 of Kafka at kafka:9092 is no longer the same: the message at offset 1041 is not the one that was
//   read; to read it again and keep the job's other state, give the source another name and add --drop-state 'bids'; or start over
#pragma once

#include <cstdint>
#include <string>

#include <weir/base/result.hpp>

namespace weir {

enum class PositionLoss : std::uint8_t {
  Replaced,  // another one has its name
  WentBack,  // it was restored from a backup, or failed over to a replica that was behind
  Expired,   // it has dropped records that were not read yet
  Gone,      // there is none of that name
};

struct LostPosition {
  std::string source;  // its name in the pipeline
  std::string place;   // by name, with its server
  PositionLoss cause = PositionLoss::Replaced;
  std::string evidence;     // what was stored and what is found
  std::string way_on = {};  // "to …, set …", where the connector has a better way than a source of another name
};

/// "… is no longer the same: …": for a warning, where the source goes on all the same.
std::string what_happened(const LostPosition& lost);
/// The whole message.
std::string to_text(const LostPosition& lost);

inline PermanentFailure lost_position(const LostPosition& lost) { return PermanentFailure(to_text(lost)); }

}  // namespace weir
