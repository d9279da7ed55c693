// Elements that an overtaking barrier passed are part of its checkpoint: the state of the channel (Chandy and Lamport, 1985).
// This is how they are stored and read back.
//
//   chunk := batch: rows of (event time, record, origin of the batch in the first row), its schema that of the tuple
//          | watermark: one row of a time
//   table := ("dealt:" | "in:" | "out:") edge ":" sender ":" receiver
//
// "in" was recorded by the channel's receiver and "out" by its sender. "dealt" was recorded by the receiver, and was in flight already under
// an earlier plan: it is older than what any channel of its edge has brought since. So are merged fragments, and all records
// from a combiner, whose group of senders may differ after a restore.
#pragma once

#include <string>

#include <weir/dataflow/element.hpp>
#include <weir/state/table.hpp>

namespace weir {

/// Whether an element is worth storing: batches and watermarks; all others are told again after a restore.
inline bool belongs_to_state(const Element& element) {
  return is_batch(element) || std::holds_alternative<Watermark>(element);
}

/// Of elements that belong to state.
StateChunk in_flight_chunk(std::string table, const Element& element);

bool is_watermark(const StateChunk& chunk);

/// The element again. `type` is that of the edge's batches. Throws Failure when the rows cannot be read as such.
Element in_flight_element(const StateChunk& chunk, const RecordType& type);

}  // namespace weir
