// What a server sends on a replication connection with the plugin pgoutput, version 1, and the one answer it gets. Numbers are big-endian,
// a name ends with a zero byte, and times are microseconds since 2000. Pure.
//
//   message  := 'k' end:u64 time:u64 answer:u8 | 'w' u64 u64 time:u64 content
//   content  := 'B' commit:u64 time:u64 xid:u32 | 'C' u8 commit:u64 end:u64 …
//             | 'R' table:u32 schema:name name identity:u8 n:u16 (identifies:u8 column:name type:u32 modifier:u32){n}
//             | 'I' table:u32 'N' tuple | 'U' table:u32 old? 'N' tuple | 'D' table:u32 old | 'T' n:u32 u8 (table:u32){n}
//             | anything else, which is passed over
//   old      := 'O' tuple | 'K' tuple                            the whole row, or its key alone
//   tuple    := n:u16 ('n' | 'u' | 't' size:u32 byte*){n}        NULL, a large value that did not change (TOAST), text
//   status   := 'r' received:u64 confirmed:u64 u64 time:u64 answer:u8
#pragma once

#include <weir/base/time.hpp>
#include <weir/postgres/connection.hpp>

namespace weir::postgres {

/// A place in the server's log.
using Lsn = std::uint64_t;

/// "0/158AA80"
std::string lsn_text(Lsn lsn);
Lsn parse_lsn(std::string_view text);

struct LoggedColumn {
  std::string name;
  std::uint64_t type = 0;   // its number and, in the lower half, its modifier
  bool identifies = false;  // it belongs to the replica identity
};

struct LogMessage {
  enum class Kind : std::uint8_t { Other, Keepalive, Begin, Commit, Columns, Insert, Update, Delete, Truncate };

  Kind kind = Kind::Other;
  Lsn lsn = 0;               // Keepalive: how far the log was sent; Begin: where the commit begins; Commit: where it ends
  EventTime committed = {};  // of Begin
  std::uint32_t xid = 0;     // of Begin
  std::vector<std::uint32_t> tables = {};

  // Of Columns.
  std::string schema = {};
  std::string name = {};
  bool full_identity = false;
  std::vector<LoggedColumn> columns = {};

  // Of a change.
  std::optional<Tuple> before = {};  // an update may have none
  bool whole_before = false;         // otherwise it has NULL outside the replica identity
  std::optional<Tuple> after = {};
  std::vector<std::size_t> unchanged = {};  // the columns that neither tuple has a value of; they are NULL in `after`
};

/// Throws Failure when the bytes are malformed.
LogMessage parse_log_message(std::string_view bytes);

/// Lets the server drop its log before `confirmed`, and asks it for a keepalive.
std::string status_message(Lsn received, Lsn confirmed);

}  // namespace weir::postgres
