// Control messages as bytes. A message is a record (WEIR_LAZY_RECORD) that evolves by field name, as stored state does: a receiver skips
// the fields that it lacks, and keeps its defaults for those that the sender lacks. A symbol of a WEIR_ENUM that it lacks becomes 0.
//
//   message := head tail?                  two blocks of one row (record/columns.capnp)
//   head    := column*                     the fields that protocol 5 has (legacy/legacy_layouts.hpp); older nodes read no further
//   tail    := schema positions column*    the sender's schema as text, the position in it of each column of the head, the other columns
//
// A record that has not changed since protocol 5 has no tail. Every release reads the same bytes, so a sender need not know the receiver's
// release, and an older node relays a message without losing fields. Bytes that are not the expected message give an Error. Any thread.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include <weir/base/result.hpp>
#include <weir/record/codec.hpp>

namespace weir::wire {

/// The part of a message's codec that needs only its schema, and is therefore compiled once.
struct MessageFormat;
using ReadMessage = void (*)(Cursors& in, void* message);

/// The format is never freed, because threads may still send while the process exits.
const MessageFormat& make_format(Schema (*schema)());
std::string write_message(const MessageFormat& format, Columns row);
Result<void> read_message(const MessageFormat& format, const std::string& bytes, ReadMessage read, void* message);

template <NamedRecord M>
const MessageFormat& format_of() {
  static const MessageFormat& format = make_format(Codec<M>::schema);
  return format;
}

/// A message with a field that older releases have in another form declares these two functions, and legacy/ defines them.
template <class M>
concept HasLegacyForm = requires(M message) { from_legacy(with_legacy(message)); };

template <NamedRecord M>
std::string encode(const M& message) {
  Columns row(Codec<M>::columns);
  if constexpr (HasLegacyForm<M>) Codec<M>::write(row, 0, with_legacy(message));
  else Codec<M>::write(row, 0, message);
  return write_message(format_of<M>(), std::move(row));
}

template <NamedRecord M>
Result<M> decode(const std::string& bytes) {
  M message;
  const ReadMessage read = [](Cursors& in, void* into) { Codec<M>::read(in, 0, *static_cast<M*>(into)); };
  if (const Result<void> done = read_message(format_of<M>(), bytes, read, &message); !done) return done.error();
  if constexpr (HasLegacyForm<M>) return from_legacy(std::move(message));
  else return message;
}

}  // namespace weir::wire
