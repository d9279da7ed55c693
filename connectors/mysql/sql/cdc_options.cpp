#include <weir/mysql_tables/cdc_options.hpp>

#include <algorithm>
#include <array>

#include <weir/base/text.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/mysql/connection.hpp>
#include <weir/mysql/gtid_set.hpp>
#include <weir/mysql_tables/mysql_address.hpp>

namespace weir::rows {
namespace {

MySqlStart specific_offset(const TableOptions& options) {
  const std::string prefix = "scan.startup.specific-offset.";
  const auto number = [&](const char* key) { return static_cast<std::uint64_t>(options.integer(prefix + key).value_or(0)); };
  MySqlStart start{.mode = MySqlStart::Mode::Offset,
                   .gtids = options.text(prefix + "gtid-set").value_or(""),
                   .file = options.text(prefix + "file").value_or(""),
                   .offset = number("pos"),
                   .skip_events = number("skip-events"),
                   .skip_rows = number("skip-rows")};
  if (!mysql::binlog::GtidSet::parse(start.gtids))
    options.refuse(prefix + "gtid-set", "must be like @@gtid_executed in MySQL, or like @@gtid_binlog_pos in MariaDB");
  if (start.gtids.empty() && (start.file.empty() || !options.has(prefix + "pos")))
    options.refuse_without("scan.startup.mode", {prefix + "gtid-set", prefix + "file", prefix + "pos"},
                           "needs '" + prefix + "gtid-set', or both '" + prefix + "file' and '" + prefix + "pos'");
  return start;
}

}  // namespace

MySqlServer cdc_server(const TableOptions& options) {
  const std::string names = options.required("hostname");
  try {
    mysql::parse_hosts(names);
  } catch (const PermanentFailure&) {
    options.refuse("hostname", "must be like 'db' or 'db1,db2:3307'");
  }
  std::vector<std::string> hosts;
  for (std::string_view rest = names; !rest.empty();) {
    std::string& host = hosts.emplace_back(ascii::trimmed(mysql::binlog::take_until(rest, ',')));
    if (!host.starts_with('[') && std::ranges::count(host, ':') > 1) host.insert(0, "[").append("]");
    if (host.ends_with(']') || host.find(':') == std::string::npos) host.append(":").append(std::to_string(*options.integer("port")));
  }
  return with_cdc_properties({joined(hosts, ","), options.required("username"), options.secret("password")}, options);
}

MySqlServer with_cdc_properties(MySqlServer server, const TableOptions& options) {
  const std::string prefix = "jdbc.properties.";
  server.connect_timeout = options.duration("connect.timeout").value_or(server.connect_timeout);
  if (const Secret password = options.secret("sslpassword"); !password.empty()) server.tls.key_password = password;
  std::map<std::string, std::string> properties;
  const TableOptions given = options.under(prefix);
  MySqlServer result = server;
  for (const auto& [name, value] : given.all()) {  // one more each time, so that an error names its option
    properties[name] = value;
    result = server;
    apply_driver_properties(result, properties, options, prefix + name);
  }
  // Flink CDC configures its two kinds of connections separately. The stricter mode applies to both.
  if (const auto index = options.choice("debezium.database.ssl.mode")) {
    const auto mode = static_cast<MySqlTls::Mode>(*index);
    result.tls.mode = result.tls.mode == MySqlTls::Mode::Preferred ? mode : std::max(result.tls.mode, mode);
  }
  return result;
}

MySqlStart cdc_start(const TableOptions& options) {
  using enum MySqlStart::Mode;
  constexpr std::array kDebeziumModes{Snapshot, Snapshot, SnapshotOnly, Now, Now, Now, Earliest};
  MySqlStart start{static_cast<MySqlStart::Mode>(*options.choice("scan.startup.mode"))};
  // Flink CDC passes the option on to Debezium only in its older mode.
  if (start.mode == Snapshot && !options.enabled("scan.incremental.snapshot.enabled"))
    start.mode = kDebeziumModes.at(*options.choice("debezium.snapshot.mode"));
  if (start.mode == MySqlStart::Mode::Timestamp) {
    options.required("scan.startup.timestamp-millis");
    start.time = {*options.integer("scan.startup.timestamp-millis")};
  }
  return start.mode == Offset ? specific_offset(options) : start;
}

mysql::cdc::NamePattern cdc_pattern(const TableOptions& options, std::string_view key) {
  const std::string text = options.required(key);
  try {
    return mysql::cdc::NamePattern::parse(text);
  } catch (const PermanentFailure& failure) {
    options.refuse(key, std::string("is invalid: ") + failure.what());
  }
}

std::size_t cdc_chunk_rows(const TableOptions& options) {
  return static_cast<std::size_t>(*options.integer("scan.incremental.snapshot.chunk.size"));
}

bool cdc_may_lock_tables(const TableOptions& options) {
  return ascii::lowercase(options.text("debezium.snapshot.locking.mode").value_or("")) != "none";
}

TimeZone cdc_zone(const TableSpec& table) {
  const std::optional<std::string> name = table.options.text("server-time-zone");
  const std::optional<TimeZone> zone = name ? TimeZone::named(*name) : table.zone;
  if (!zone) table.options.refuse("server-time-zone", "must be a time zone such as 'UTC', '+08:00' or 'Asia/Shanghai'");
  return *zone;
}

}  // namespace weir::rows
