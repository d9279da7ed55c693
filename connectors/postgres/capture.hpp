// Reads a table and then its changes, with nothing missing and nothing twice, wherever the reading is interrupted.
//
// The table is copied in the order of its primary key, under a snapshot whose place in the log is known. A snapshot ends with its
// connection, so after an interruption the copy goes on behind the last key under a new one. Each range of keys thus has its own place in
// the log. The log is read from the first of these, and a change is left out if the copy of its key's range already had it.
#pragma once

#include <atomic>

#include <weir/postgres/feed.hpp>
#include <weir/postgres/log_message.hpp>
#include <weir/postgres/postgres_changes.hpp>

namespace weir::postgres {

/// The columns of a primary key, as text.
using RowKey = std::vector<std::string>;

/// Reaches up to the next range.
struct CopiedRange {
  RowKey after;  // empty: from the first key
  Lsn lsn = 0;   // the copy has the transactions that commit before this
};
WEIR_RECORD(CopiedRange, after, lsn);

struct LogPlace {
  Lsn lsn = 0;              // the transactions that commit before this were read
  std::uint64_t steps = 0;  // and so much of the one that commits here
  friend auto operator<=>(const LogPlace&, const LogPlace&) = default;
};
WEIR_RECORD(LogPlace, lsn, steps);

/// One step of the reading; it is a record if it has a row.
struct Captured {
  enum class Kind : std::uint8_t { RangeBegins, Copied, CopyEnds, Logged };

  Kind kind = Kind::Logged;
  LogPlace place = {};      // of RangeBegins and Logged
  std::uint32_t table = 0;  // of RangeBegins
  RowKey key = {};          // of Copied
  std::optional<Tuple> before = {};
  std::optional<Tuple> after = {};
};

/// What checkpoints keep.
struct CaptureProgress {
  std::uint32_t table = 0;  // the server's number of it
  std::vector<CopiedRange> ranges;
  RowKey last_copied;
  bool copied = false;
  LogPlace place;

  void advance(const Captured& step);
};
WEIR_RECORD(CaptureProgress, table, ranges, last_copied, copied, place);

/// For the thread of a feed, except confirm().
class Capture {
 public:
  Capture(CaptureOptions options, std::vector<std::string> columns, CaptureProgress progress)
      : options_(std::move(options)), columns_(std::move(columns)), progress_(std::move(progress)) {}

  /// Goes on from where the last call got to. Ends only by throwing.
  void run(Feed<Captured>& feed);
  /// The job will never need the log before this place again.
  void confirm(Lsn lsn) { confirmed_ = lsn; }

 private:
  struct KeyColumn {
    std::string name;
    bool integer = false;  // compared as a number; others are compared by the bytes of their text
  };
  class LogDecoder;

  void inspect_table(Connection& server);
  void require_publication(Connection& server) const;
  void require_slot(Connection& server) const;
  std::string copy_query() const;
  void copy(Connection& server, Feed<Captured>& feed);
  void follow(Connection& server, Feed<Captured>& feed);
  bool is_behind(const RowKey& key, const RowKey& bound) const;
  bool was_copied(const RowKey& key, Lsn commit) const;
  void hand_on(Captured step, Feed<Captured>& feed, const std::function<void()>& meanwhile = {});

  const CaptureOptions options_;
  const std::vector<std::string> columns_;
  CaptureProgress progress_;  // of what the feed has taken
  std::uint32_t table_ = 0;
  bool partitioned_ = false;
  std::vector<KeyColumn> key_;
  std::atomic<Lsn> confirmed_{0};
};

}  // namespace weir::postgres
