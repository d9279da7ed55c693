#include <weir/http/pager.hpp>

#include <weir/base/hash.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/connectors/lost_position.hpp>
#include <weir/http/url.hpp>

namespace weir::http {
namespace {

using CursorType = HttpCursor::Type;

std::uint64_t hash_of_rows(std::span<const BodyMessage> rows) {
  std::uint64_t hash = 0;
  for (const BodyMessage& row : rows) hash = hash_join(hash, hash_bytes(*row.value));
  return hash;
}

}  // namespace

void check_cursor(const PollOptions& options) {
  const HttpCursor& cursor = options.cursor;
  const auto require = [](bool holds, const char* message) {
    if (!holds) throw PermanentFailure(message);
  };
  const bool is_in_json = cursor.type == CursorType::Body || cursor.type == CursorType::LastRow;
  const bool counts = cursor.type == CursorType::Offset || cursor.type == CursorType::Page;
  require(cursor.type != CursorType::None || (cursor.field + cursor.parameter + cursor.initial).empty(), "the cursor needs a type");
  require(!is_in_json || options.framing.kind == Framing::Kind::Json, "this type of cursor needs a JSON format");
  require(!(is_in_json || cursor.type == CursorType::Header) || !cursor.field.empty(), "this type of cursor needs a field");
  require(!(counts || cursor.type == CursorType::LastRow) || !cursor.parameter.empty(), "this type of cursor needs a parameter");
  require(cursor.type != CursorType::Link || cursor.parameter.empty(), "a link is a URL, so this type of cursor takes no parameter");
  for (const char* const separator : {"?", "&"}) {  // a server that takes the first of two values would return one page forever
    require(cursor.parameter.empty() || options.endpoint.url.find(separator + cursor.parameter + "=") == std::string::npos,
            "the URL already has the cursor's parameter; remove it there, and give its value as the initial cursor");
  }
  require(!counts || cursor.initial.empty() || parse_whole<std::uint64_t>(cursor.initial), "the initial cursor must be a whole number");
  require(cursor.type != CursorType::Page || cursor.restarts || !options.interval,
          "page numbers would miss rows that are added to the last page; use another type of cursor, or restart it at each poll");
}

Pager::Pager(const PollOptions& options, std::string source)
    : options_(options), source_(std::move(source)), place_("the feed at " + url_origin(options.endpoint.url)) {
  check_cursor(options);
}

PollPosition Pager::start() const {
  const HttpCursor& cursor = options_.cursor;
  const char* const first = cursor.type == CursorType::Offset ? "0" : cursor.type == CursorType::Page ? "1" : "";
  return {hash_bytes(url_path(options_.endpoint.url) + "?" + cursor.parameter), cursor.initial.empty() ? first : cursor.initial};
}

PollPosition Pager::resume(const PollPosition& stored) const {
  if (options_.cursor.type == CursorType::None && (!stored.cursor.empty() || stored.rows > 0)) return start();
  if (stored.resource == start().resource) return stored;
  if (!is_incremental()) return start();
  throw lost_position({source_, place_, PositionLoss::Replaced, "the stored cursor belongs to another path or parameter"});
}

Request Pager::request(const PollPosition& at) const {
  Request request{.url = options_.endpoint.url, .body = options_.request_body};
  if (const std::string& parameter = options_.cursor.parameter; !at.cursor.empty())
    request.url = parameter.empty() ? resolve_url(request.url, at.cursor) : with_parameter(request.url, parameter, at.cursor);
  if (!request.body.empty()) {
    request.method = "POST";
    request.headers.emplace_back("Content-Type", "application/json");
  } else if (options_.conditional) {
    if (!at.etag.empty()) request.headers.emplace_back("If-None-Match", at.etag);
    else if (!at.last_modified.empty()) request.headers.emplace_back("If-Modified-Since", at.last_modified);
  }
  return request;
}

Page Pager::page(const PollPosition& at, const Response& response) const {
  auto body = Body::split(response.body, options_.framing);
  if (!body) throw PermanentFailure("cannot read a response of " + place_ + ": " + body.error().message);
  Page page{std::move(*body), {at.resource, at.cursor}};
  const auto rows = page.body.messages();
  if (rows.size() < at.rows || hash_of_rows(rows.first(at.rows)) != at.rows_hash)
    throw lost_position({source_, place_, PositionLoss::Replaced, "its last page no longer begins with the rows that were read from it"});
  page.body.skip(at.rows);

  std::string cursor = next_cursor(at, response, rows);
  if (!cursor.empty() && options_.cursor.parameter.empty()) cursor = resolve_url(request(at).url, cursor);
  if (!cursor.empty() && cursor != at.cursor) {
    page.next.cursor = std::move(cursor);
    page.ends_poll = rows.empty() && is_incremental() && options_.interval;  // some feeds return a new cursor every time
    return page;
  }
  // A server that returns the same cursor may have further rows for it. Requesting it once more detects that.
  const bool is_suspect = !cursor.empty() && rows.size() > at.rows;
  if (is_suspect) page.ends_poll = false;
  if (is_incremental() || is_suspect) page.next = {at.resource, at.cursor, rows.size(), hash_of_rows(rows)};
  else page.next = start();
  // An unchanged page may have gained a successor, which the validators of its body do not cover.
  if (options_.cursor.type == CursorType::None || (is_incremental() && rows.empty())) {
    page.next.etag = response.tag;
    const std::string modified = header_value(response, "Last-Modified");
    if (modified != header_value(response, "Date")) page.next.last_modified = modified;  // or it may change again within that second
  }
  return page;
}

/// Empty on the last page.
std::string Pager::next_cursor(const PollPosition& at, const Response& response, std::span<const BodyMessage> rows) const {
  const HttpCursor& cursor = options_.cursor;
  if (cursor.type == CursorType::Body) return json_scalar_at(response.body, cursor.field);
  if (cursor.type == CursorType::Header) return header_value(response, cursor.field);
  if (cursor.type == CursorType::Link) return next_link(header_value(response, "Link")).value_or("");
  if (cursor.type == CursorType::None || rows.empty()) return {};
  if (cursor.type != CursorType::LastRow)
    return std::to_string(parse_whole<std::uint64_t>(at.cursor).value_or(0) + (cursor.type == CursorType::Page ? 1 : rows.size()));
  std::string value = json_scalar_at(*rows.back().value, cursor.field);
  if (value.empty()) throw PermanentFailure("the last row of a page of " + place_ + " has no cursor at the path '" + cursor.field + "'");
  return value;
}

}  // namespace weir::http
