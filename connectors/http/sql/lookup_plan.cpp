#include <weir/http_tables/lookup_plan.hpp>

#include <algorithm>

#include <weir/encoding/ascii.hpp>
#include <weir/http_tables/http_options.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::rows {
namespace {

HttpCache http_cache_of(const TableOptions& options) {
  if (options.is("lookup.cache", "NONE")) return {};
  const TableOptions partial = options.under("lookup.partial-cache.");
  if (!partial.has("max-rows") && !partial.has("expire-after-write") && !partial.has("expire-after-access"))
    options.refuse_without(
        "lookup.cache",
        {"lookup.partial-cache.max-rows", "lookup.partial-cache.expire-after-write", "lookup.partial-cache.expire-after-access"},
        "needs 'lookup.partial-cache.max-rows', '.expire-after-write' or '.expire-after-access'");
  return {static_cast<std::size_t>(partial.integer("max-rows").value_or(std::numeric_limits<std::int64_t>::max())),
          partial.duration("expire-after-write").value_or(Duration::max()),
          partial.duration("expire-after-access").value_or(Duration::max()), partial.enabled("cache-missing-key")};
}

/// Replaces the placeholders that 'http.request.url-map' names, which have one or two braces, by those of their columns.
std::string mapped_url(const TableOptions& options, const std::vector<std::string>& key) {
  std::map<std::string, std::string> columns;  // by placeholder
  for (const std::string& entry : comma_list(options, "http.request.url-map")) {
    const std::size_t colon = entry.find(':');
    if (colon == std::string::npos) options.refuse("http.request.url-map", "must have the form 'column:placeholder,column:placeholder'");
    std::string column(ascii::trimmed(std::string_view(entry).substr(0, colon)));
    std::string name(ascii::trimmed(std::string_view(entry).substr(colon + 1)));
    if (std::ranges::count(key, column) < std::ranges::count(key, name)) column.swap(name);  // Flink's manual describes both orders
    columns["{" + name + "}"] = columns["{{" + name + "}}"] = "{{" + column + "}}";
  }
  const std::string written = options.required("url");
  std::string url;
  for (std::string_view rest = written; !rest.empty();) {
    const auto found = std::ranges::find_if(columns, [&](const auto& entry) { return rest.starts_with(entry.first); });
    url += found != columns.end() ? std::string_view(found->second) : rest.substr(0, 1);
    rest.remove_prefix(found != columns.end() ? found->first.size() : 1);
  }
  return url;
}

http::RequestTemplate request_template_of(const TableOptions& options, const Fields& key) {
  for (const char* validated : {"http.source.lookup.query-creator", "http.source.lookup.result-type", "lookup-request.format"})
    options.choice(validated);
  const std::vector<std::string> names = mapped(key, &Field::name);
  const http::RequestShape shape{options.rule("lookup-method")->values[*options.choice("lookup-method")], mapped_url(options, names),
                                 options.text("http.request.body-template").value_or(""), options.list("http.request.query-param-fields"),
                                 options.list("http.request.body-fields")};
  try {
    return {shape, names};
  } catch (const PermanentFailure& failure) {
    throw TableError(failure.what());
  }
}

http::FetchOptions fetch_options_of(const TableOptions& options, const MessageSide& payload) {
  const TableOptions own = options.under("http.source.lookup.");
  return {http_endpoint_of(options, "http.source.lookup.", "lookup.max-retries"),
          http_framing_of(options, payload),
          static_cast<std::size_t>(*own.integer("request.thread-pool.size")),
          http_cache_of(options),
          status_codes_of(own, "success-codes"),
          status_codes_of(own, "ignored-response-codes")};
}

HttpLookupPlan::Column plan_column(HttpLookupPlan& plan, const TableColumn& column, FieldPath path) {
  if (column.metadata) {
    const std::vector<MetadataKey> keys = http_lookup_metadata();
    return {static_cast<HttpMetadata>(std::ranges::find(keys, *column.metadata, &MetadataKey::key) - keys.begin())};
  }
  path.front() = *index_among(plan.payload.columns, path.front());
  std::vector<FieldPath>& decoded = plan.reading.columns;
  const auto index = static_cast<std::size_t>(std::ranges::find(decoded, path) - decoded.begin());
  if (index == decoded.size()) decoded.push_back(std::move(path));
  return {.decoded = index, .nullable = column.type.nullable};
}

}  // namespace

std::vector<MetadataKey> http_lookup_metadata() {
  const DataType text = DataType::of(TypeId::VarChar);
  return {{"error-string", text},
          {"http-status-code", DataType::of(TypeId::Int)},
          {"http-headers-map", DataType::map(text, DataType::array(text))},
          {"http-completion-state", text}};
}

HttpLookupPlan plan_http_lookup(const TableSpec& table, const LookupPlan& lookup) {
  const MessageSide payload = http_payload_of(table);
  ColumnList ordered = lookup.key;
  const auto metadata = std::ranges::stable_partition(ordered, [&](std::uint32_t index) { return !table.columns[index].metadata; });
  const Fields key = fields_of(table, ColumnList(ordered.begin(), metadata.begin()));
  HttpLookupPlan plan{fetch_options_of(table.options, payload), request_template_of(table.options, key), payload, key};
  plan.zone = table.zone;
  plan.continues_on_error = table.options.enabled("http.source.lookup.continue-on-error");
  plan.has_metadata = payload.columns.size() < table.columns.size();
  plan.reading.fields = payload.fields;
  for (const std::uint32_t index : ordered) {
    const TableColumn& column = table.columns[index];
    if (column.type.is_nested()) throw TableError({.column = column.name}, "the key of an HTTP lookup cannot have a nested type");
    plan.key_places.push_back(*index_among(lookup.key, index));
    if (const auto field = plan_column(plan, column, {index}).metadata) {
      plan.key_metadata.push_back(*field);
      continue;
    }
    // A response need not repeat the key. In binary formats, nullability is part of the schema.
    if (plan.fetching.framing.kind != http::Framing::Kind::Whole)
      plan.reading.fields[plan.reading.columns.back().front()].type.nullable = true;
  }
  for (const FieldPath& path : lookup.columns) plan.columns.push_back(plan_column(plan, table.columns[path.front()], path));
  payload.format->check_reading(plan.reading);
  return plan;
}

}  // namespace weir::rows
