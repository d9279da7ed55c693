#include <weir/http_tables/http_options.hpp>

#include <algorithm>
#include <sstream>

#include <weir/base/parse_whole.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/http/url.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::rows {
namespace {

constexpr std::uint64_t kMaxResponseBytes = 1 << 30;  // JSON documents have 32-bit positions

void add_http_headers(std::vector<HttpHeader>& headers, const TableOptions& options) {
  for (const auto& option : options.all()) {
    const std::string name(secret_key_of(option.first));
    checked_option(options, option.first, [&] { http::check_header_name(name); });
    headers.push_back({name, options.secret(name)});
  }
}

HttpRetries http_retries_of(const TableOptions& request, std::int64_t max_retries) {
  const Duration fixed = *request.duration("retry-strategy.fixed-delay.delay");
  HttpRetries retries{static_cast<int>(max_retries), fixed, 1, fixed, status_codes_of(request, "retry-codes")};
  if (request.is("retry-strategy.type", "fixed-delay")) return retries;
  const TableOptions exponential = request.under("retry-strategy.exponential-delay.");
  retries.delay = *exponential.duration("initial-backoff");
  retries.max_delay = *exponential.duration("max-backoff");
  retries.multiplier = *exponential.real("backoff-multiplier");
  if (retries.multiplier < 1) exponential.refuse("backoff-multiplier", "must be at least 1");
  return retries;
}

HttpOAuth http_oauth_of(const TableOptions& token) {
  HttpOAuth oauth{token.text("endpoint.url").value_or(""), token.secret("request"), *token.duration("expiry.reduction")};
  if (oauth.token_url.empty() != oauth.request.empty()) token.refuse(oauth.request.empty() ? "request" : "endpoint.url", "is missing");
  if (!oauth.token_url.empty()) checked_option(token, "endpoint.url", [&] { http::url_origin(oauth.token_url); });
  return oauth;
}

}  // namespace

OptionRules getindata_rules(const TableOptions& options, const std::string& connector) {
  const std::string prefix = "gid.connector.";
  const OptionRules& declared = find_option_table(OptionTable::Kind::Connector, connector)->rules;
  OptionRules rules;
  for (const auto& option : options.all()) {
    if (!option.first.starts_with(prefix + "http.")) continue;
    const std::string key = option.first.substr(prefix.size());
    const auto rule = std::ranges::find_if(declared, [&](const OptionRule& each) {
      if (each.key.ends_with('*')) return key.starts_with(std::string_view(each.key).substr(0, each.key.size() - 1));
      return each.key == (each.type == OptionType::Secret ? secret_key_of(key) : std::string_view(key));
    });
    if (rule != declared.end()) rules.push_back({key, option.first, rule->type});
  }
  return rules;
}

HttpEndpoint http_endpoint_of(const TableOptions& options, const std::string& prefix, const std::string& retries_key) {
  const TableOptions request = options.under(prefix);
  const TableOptions security = options.under("http.security.");
  const auto seconds = parse_whole<std::uint32_t>(request.required("request.timeout"));
  HttpEndpoint endpoint{.url = options.required("url")};
  endpoint.timeout = seconds ? Duration(std::chrono::seconds(*seconds)) : *request.duration("request.timeout");
  endpoint.connect_timeout = *request.duration("connection.timeout");
  endpoint.retries = http_retries_of(request, *options.integer(retries_key));
  endpoint.max_response_bytes = *options.bytes("http.response.max-size");
  if (endpoint.max_response_bytes > kMaxResponseBytes) options.refuse("http.response.max-size", "must be at most 1 GB");
  endpoint.tls = {comma_list(security, "cert.server"), security.text("cert.client").value_or(""), security.text("key.client").value_or(""),
                  security.enabled("cert.server.allowSelfSigned")};
  endpoint.oauth = http_oauth_of(security.under("oidc.token."));
  endpoint.raw_authorization = request.enabled("use-raw-authorization-header");
  add_http_headers(endpoint.headers, request.under("header."));
  add_http_headers(endpoint.headers, options.under("http.header."));
  if (const auto host = request.text("proxy.host")) {
    endpoint.proxy = {*host + ":" + std::to_string(*request.integer("proxy.port")), request.text("proxy.username").value_or(""),
                      request.secret("proxy.password")};
  }
  return endpoint;
}

HttpStatusCodes status_codes_of(const TableOptions& options, const std::string& key) {
  return checked_option(options, key, [&] { return HttpStatusCodes(options.required(key).c_str()); });
}

std::vector<std::string> comma_list(const TableOptions& options, const std::string& key) {
  std::vector<std::string> items;
  std::istringstream text(options.text(key).value_or(""));
  for (std::string item; std::getline(text, item, ',');) items.emplace_back(ascii::trimmed(item));
  return items;
}

MessageSide http_payload_of(const TableSpec& table) {
  const ColumnList columns = physical_columns(table);
  return message_side(table.options, "format", columns, fields_of(table, columns));
}

http::Framing http_framing_of(const TableOptions& options, const MessageSide& payload) {
  const std::string format = options.required("format");
  const bool has_header = options.enabled("http.source.scan.skip-header");
  if (has_header && format != "csv") options.refuse_without("http.source.scan.skip-header", {"format"}, "needs the format 'csv'");
  if (format.ends_with("json")) return {.kind = http::Framing::Kind::Json, .path = options.text("http.response.rows-path").value_or("")};
  if (options.has("http.response.rows-path")) options.refuse("http.response.rows-path", "needs a JSON format");
  if (format != "csv") return {};
  return {http::Framing::Kind::Lines, [csv = std::static_pointer_cast<const TableFormat>(payload.format)] { return csv->scanner(); },
          has_header};
}

}  // namespace weir::rows
