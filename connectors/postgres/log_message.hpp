// What a server sends on a replication connection with the plugin pgoutput, version 1, and the one answer it gets. Numbers are big-endian,
// and a name ends with a zero byte. Pure.
//
//   message  := 'k' end:u64 time:u64 answer:u8 | 'w' u64 u64 time:u64 content
//   content  := 'B' commit:u64 … | 'C' u8 commit:u64 end:u64 …
//             | 'R' table:u32 schema:name name u8 n:u16 (u8 column:name u32 u32){n}
//             | 'I' table:u32 'N' tuple | 'U' table:u32 old? 'N' tuple | 'D' table:u32 old | 'T' n:u32 u8 (table:u32){n}
//             | anything else, which is passed over
//   old      := 'O' tuple | 'K' tuple                            the whole row, or its key alone
//   tuple    := n:u16 ('n' | 'u' | 't' size:u32 byte*){n}        NULL, the same as in the old row, text
//   status   := 'r' received:u64 confirmed:u64 u64 time:u64 answer:u8
#pragma once

#include <weir/postgres/connection.hpp>

namespace weir::postgres {

/// A place in the server's log.
using Lsn = std::uint64_t;

/// "0/158AA80"
std::string lsn_text(Lsn lsn);
Lsn parse_lsn(std::string_view text);

struct LogMessage {
  enum class Kind : std::uint8_t { Other, Keepalive, Begin, Commit, Columns, Change, PartialChange, Truncate };

  Kind kind = Kind::Other;
  Lsn lsn = 0;  // Keepalive: how far the log was sent; Begin: where the commit begins; Commit: where it ends
  std::vector<std::uint32_t> tables;
  std::vector<std::string> columns;
  std::optional<Tuple> before;  // a PartialChange lacks the whole old row
  std::optional<Tuple> after;
};

/// Throws Failure when the bytes are malformed.
LogMessage parse_log_message(std::string_view bytes);

/// Lets the server drop its log before `confirmed`, and asks it for a keepalive.
std::string status_message(Lsn received, Lsn confirmed);

}  // namespace weir::postgres
