// Decides which page a polling source requests next, and which rows of a response are new. Pure; one thread.
//
// The last page of a feed may have rows but no next cursor. It is requested again at each poll, so the position has the number and the hash of
// its rows that were emitted. These are skipped, and the source fails if they have changed.
#pragma once

#include <weir/connectors/bad_rows.hpp>
#include <weir/http/body.hpp>
#include <weir/http/session.hpp>

namespace weir {

struct HttpCursor {
  /// Where the cursor of the next page comes from.
  enum class Type : std::uint8_t {
    None,
    Body,     // the value at the path `field` of the response
    Header,   // the header `field`
    Link,     // the Link header's relation "next"
    LastRow,  // the value at the path `field` of the last row
    Offset,   // the number of rows so far
    Page,     // the number of the page; an empty page is the last
  };

  Type type = Type::None;
  std::string field = {};
  std::string parameter = {};  // the query parameter that carries the cursor; empty: the cursor is a URL
  std::string initial = {};    // empty: 0 for Offset, 1 for Page, and otherwise the first request has no cursor
  bool restarts = false;       // each poll reads all pages again
};

namespace http {

struct PollPosition {
  std::uint64_t resource = 0;  // a hash of the URL's path and the cursor's parameter
  std::string cursor = {};
  std::uint64_t rows = 0;  // of the page at the cursor that were emitted
  std::uint64_t rows_hash = 0;
  std::string etag = {};  // the validators of that page
  std::string last_modified = {};
};
WEIR_LAZY_RECORD(PollPosition, resource, cursor, rows, rows_hash, etag, last_modified);

struct PollOptions {
  HttpEndpoint endpoint;
  Framing framing;
  std::optional<Duration> interval = {};
  HttpCursor cursor = {};
  std::string request_body = {};
  bool conditional = true;
  BadRowOptions errors = {};
};

/// Throws PermanentFailure if the options contradict each other.
void check_cursor(const PollOptions& options);

struct Page {
  Body body;  // the new rows
  PollPosition next;
  bool ends_poll = true;
};

class Pager {
 public:
  /// Borrows the options. `source` is its name in the pipeline.
  Pager(const PollOptions& options, std::string source);

  PollPosition start() const;
  /// Returns the position at which a restored source continues. Throws PermanentFailure if its cursor belongs to another resource.
  PollPosition resume(const PollPosition& stored) const;
  Request request(const PollPosition& at) const;
  /// For a successful response. Throws PermanentFailure if it is malformed.
  Page page(const PollPosition& at, const Response& response) const;

 private:
  bool is_incremental() const { return options_.cursor.type != HttpCursor::Type::None && !options_.cursor.restarts; }
  std::string next_cursor(const PollPosition& at, const Response& response, std::span<const BodyMessage> rows) const;

  const PollOptions& options_;
  const std::string source_;
  const std::string place_;
};

}  // namespace http
}  // namespace weir
