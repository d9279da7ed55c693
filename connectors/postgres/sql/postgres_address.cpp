#include <weir/postgres_tables/postgres_address.hpp>

#include <algorithm>
#include <array>
#include <map>
#include <utility>
#include <vector>

#include <weir/base/confinement.hpp>
#include <weir/base/sql_states.hpp>
#include <weir/connectors/value_texts.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/tables/jdbc_url.hpp>

namespace weir::rows {
namespace {

using Keywords = std::map<std::string, std::string>;  // libpq's

struct UrlParameter {
  std::string_view name;
  std::string_view keyword;  // empty: it only tunes Java's driver, or is MySQL's and ignored by it
};

constexpr auto kUrlParameters = std::to_array<UrlParameter>({{"user", "user"},
                                                             {"password", "password"},
                                                             {"ssl", "ssl"},
                                                             {"currentSchema", "schema"},
                                                             {"sslmode", "sslmode"},
                                                             {"sslrootcert", "sslrootcert"},
                                                             {"sslcert", "sslcert"},
                                                             {"sslkey", "sslkey"},
                                                             {"sslpassword", "sslpassword"},
                                                             {"sslfactory", "sslfactory"},
                                                             {"options", "options"},
                                                             {"ApplicationName", "application_name"},
                                                             {"connectTimeout", "connect_timeout"},
                                                             {"targetServerType", "target_session_attrs"},
                                                             {"assumeMinServerVersion", ""},
                                                             {"autoReconnect", ""},
                                                             {"binaryTransfer", ""},
                                                             {"characterEncoding", ""},
                                                             {"defaultRowFetchSize", ""},
                                                             {"hostRecheckSeconds", ""},
                                                             {"loggerLevel", ""},
                                                             {"loginTimeout", ""},
                                                             {"preferQueryMode", ""},
                                                             {"prepareThreshold", ""},
                                                             {"reWriteBatchedInserts", ""},
                                                             {"rewriteBatchedStatements", ""},
                                                             {"serverTimezone", ""},
                                                             {"socketTimeout", ""},
                                                             {"stringtype", ""},
                                                             {"tcpKeepAlive", ""},
                                                             {"useSSL", ""},
                                                             {"useUnicode", ""}});

std::vector<std::string_view> pieces_of(std::string_view text, char between) {
  std::vector<std::string_view> pieces;
  while (!text.empty()) text.remove_prefix(std::min(pieces.emplace_back(text.substr(0, text.find(between))).size() + 1, text.size()));
  return pieces;
}

/// "db1:5432,[::1]"
void add_hosts(std::string_view list, Keywords& keywords) {
  for (std::string_view host : pieces_of(list, ',')) {
    const std::size_t colon = host.ends_with(']') ? std::string_view::npos : host.rfind(':');
    const std::string_view port = colon == std::string_view::npos ? "5432" : host.substr(colon + 1);
    host = host.substr(0, colon);
    if (host.starts_with('[')) host = host.substr(1, host.size() - 2);
    const std::string_view comma = keywords.contains("host") ? "," : "";
    keywords["host"].append(comma).append(host);
    keywords["port"].append(comma).append(port);
  }
}

/// Java's driver has other words for TLS and for the kind of server.
Keywords with_values_of_libpq(Keywords keywords, const TableOptions& options) {
  const auto translate = [&](const char* keyword, const char* parameter, const Keywords& words) {
    const auto given = keywords.find(keyword);
    if (given == keywords.end()) return;
    const auto word = words.find(given->second);
    if (word == words.end())
      options.refuse("url", "has a value of '" + std::string(parameter) + "' that is not supported: '" + given->second + "'");
    given->second = word->second;
  };
  Keywords modes;
  for (const char* mode : {"disable", "allow", "prefer", "require", "verify-ca", "verify-full"}) modes[mode] = mode;
  translate("sslmode", "sslmode", modes);
  translate("sslfactory", "sslfactory",
            {{"org.postgresql.ssl.NonValidatingFactory", "trusts"}, {"org.postgresql.ssl.LibPQFactory", "checks"}});
  translate("target_session_attrs", "targetServerType",
            {{"any", "any"},
             {"primary", "primary"},
             {"master", "primary"},
             {"secondary", "standby"},
             {"slave", "standby"},
             {"preferSecondary", "prefer-standby"},
             {"preferSlave", "prefer-standby"}});
  const auto factory = keywords.extract("sslfactory");
  if (const auto ssl = keywords.extract("ssl"); ssl && ssl.mapped() != "false")
    keywords.try_emplace("sslmode", factory && factory.mapped() == "trusts" ? "require" : "verify-full");
  return keywords;
}

Keywords keywords_of_url(const TableOptions& options) {
  const JdbcUrl url = parse_jdbc_url(options, "url");
  Keywords keywords;
  add_hosts(url.hosts, keywords);
  keywords.try_emplace("host", "localhost");
  if (!url.database.empty()) keywords["dbname"] = url.database;
  for (const auto& [name, value] : url.parameters()) {
    const auto known = std::ranges::find(kUrlParameters, name, &UrlParameter::name);
    if (known == kUrlParameters.end()) options.refuse("url", "has a parameter that is not supported: '" + name + "'");
    if (!known->keyword.empty()) keywords[std::string(known->keyword)] = value;
  }
  return with_values_of_libpq(std::move(keywords), options);
}

/// Through a Unix socket, a server may authenticate a job as the node's operating system user. An empty host means the default socket.
void refuse_unix_sockets(const std::string& hosts) {
  const std::string list = "," + hosts + ",";
  if (list.find_first_of("/@") == std::string::npos && list.find(",,") == std::string::npos) return;
  throw TableError({}, "permission denied: connecting to PostgreSQL through a Unix socket requires the role admin; name a host",
                   sqlstate::kInsufficientPrivilege);
}

postgres::Server server_of(Keywords keywords, const TableOptions& options) {
  if (confinement() != nullptr) refuse_unix_sockets(keywords["host"]);
  postgres::Server server{{}, options.secret("password"), options.secret("sslpassword")};
  if (const auto password = keywords.extract("sslpassword")) server.key_password = Secret::text(password.mapped());
  if (const auto password = keywords.extract("password")) server.password = Secret::text(password.mapped());
  if (const auto user = options.text("username")) keywords.try_emplace("user", *user);
  for (const auto& [keyword, value] : keywords) {
    server.connection.append(keyword).append("='");
    for (const char c : value) server.connection.append(c == '\'' || c == '\\' ? "\\" : "") += c;
    server.connection += "' ";
  }
  return server;
}

}  // namespace

std::string server_name_of(std::string_view written) {
  if (written.size() > 2 && written.starts_with('"') && written.ends_with('"')) return std::string(written.substr(1, written.size() - 2));
  return ascii::lowercase(written);
}

PostgresAddress jdbc_address(const TableOptions& options) {
  Keywords keywords = keywords_of_url(options);
  const auto schema = keywords.extract("schema");
  const std::string written(without_blanks(options.required("table-name")));
  const bool is_query = written.starts_with('(');
  // Only the search path says in which of several schemas a table is. A pooler refuses that setting, so it is avoided.
  const bool by_path = schema && (is_query || schema.mapped().find(',') != std::string::npos);
  if (by_path) keywords["options"] += " -c search_path=" + schema.mapped();
  PostgresAddress address{server_of(keywords, options), {}, written};
  if (is_query) return address;
  std::vector<std::string_view> names = pieces_of(written, '.');
  if (names.size() == 3) {
    if (keywords.contains("dbname") && server_name_of(names.front()) != keywords["dbname"])
      options.refuse("table-name", "names another database than 'url'");
    names.erase(names.begin());
  }
  if (names.empty() || names.size() > 2) options.refuse("table-name", "must be like 'table' or 'schema.table'");
  if (names.size() == 1 && schema && !by_path) names.insert(names.begin(), schema.mapped());
  address.table = (names.size() == 2 ? server_name_of(names.front()) + "." : "") + server_name_of(names.back());
  address.from = postgres::quote_table(address.table);
  return address;
}

PostgresAddress cdc_address(const TableOptions& options) {
  Keywords keywords{{"host", options.required("hostname")},
                    {"port", std::to_string(*options.integer("port"))},
                    {"dbname", options.required("database-name")}};
  for (const std::string name : {"sslmode", "sslrootcert", "sslcert", "sslkey"}) {
    if (const auto value = options.text("debezium.database." + name)) keywords[name] = *value;
  }
  const std::string table = options.required("schema-name") + "." + options.required("table-name");
  PostgresAddress address{server_of(std::move(keywords), options), table, postgres::quote_table(table)};
  address.server.key_password = options.secret("debezium.database.sslpassword");
  return address;
}

}  // namespace weir::rows
