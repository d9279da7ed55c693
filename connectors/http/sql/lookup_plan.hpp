// How a lookup join reads an HTTP table: the request for a key, and where each column of the result comes from. Values.
#pragma once

#include <weir/http/fetcher.hpp>
#include <weir/http/request_template.hpp>
#include <weir/tables/message_side.hpp>

namespace weir::rows {

/// In the order of http_lookup_metadata().
enum class HttpMetadata : std::uint8_t { Error, Status, Headers, CompletionState };
std::vector<MetadataKey> http_lookup_metadata();
void push_metadata(Vector& values, HttpMetadata field, const http::Fetched& fetched);

struct HttpLookupPlan {
  struct Column {
    std::optional<HttpMetadata> metadata = {};
    std::size_t decoded = 0;  // otherwise its index among the decoded columns
    bool nullable = true;
  };

  http::FetchOptions fetching;
  http::RequestTemplate request;
  MessageSide payload;
  Fields key = {};                              // its physical columns
  std::vector<HttpMetadata> key_metadata = {};  // the other columns that the join compares
  ColumnList key_places = {};                   // of both, in this order, among the vectors that the join passes
  FormatReading reading = {};                   // its first columns are those of the key
  std::vector<Column> columns = {};
  TimeZone zone = {};
  bool continues_on_error = false;
  bool has_metadata = false;  // as in Flink, an ignored response then yields a row
};

/// Throws TableError.
HttpLookupPlan plan_http_lookup(const TableSpec& table, const LookupPlan& lookup);
LookupFactory http_lookup(HttpLookupPlan plan);

}  // namespace weir::rows
