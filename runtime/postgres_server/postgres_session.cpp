#include <weir/shell/postgres_session.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/error_codes.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/encoding/utf8.hpp>
#include <weir/shell/postgres_error.hpp>
#include <weir/shell/postgres_executor.hpp>
#include <weir/sql/setting_definitions.hpp>

namespace weir::shell {
namespace {

constexpr std::size_t kLongestClientMessage = 512 << 10;  // bytes; it bounds the parameters of a statement

PostgresFormats take_formats(PostgresFields& fields) {
  PostgresFormats formats(fields.count());
  for (PostgresFormat& format : formats) format = fields.count() == 0 ? PostgresFormat::Text : PostgresFormat::Binary;
  return formats;
}

std::vector<sql::Oid> oids_of(const rows::Fields& fields, sql::PortDialect dialect) {
  return mapped(fields, [&](const rows::Field& field) { return sql::postgres_column_type(field.type, dialect).oid; });
}

class PostgresSession {
 public:
  PostgresSession(const PostgresConnection& connection, const SessionSettings& settings)
      : connection_(connection), channel_(connection.channel), transaction_(settings), executor_(connection, transaction_) {}

  void run() {
    ready();
    for (char kind = channel_.read(1)[0]; kind != 'X'; kind = channel_.read(1)[0]) {
      const std::string body = channel_.read_body(kLongestClientMessage);
      if (connection_.principal.is_revoked()) throw PostgresFailure("28000", "the token was revoked");
      if (std::exchange(is_ready_, false)) connection_.cancelled = false;
      if (!skipping_) guarded(kind, PostgresFields(body));
      if (kind == 'S' || kind == 'Q') ready();
    }
  }

 private:
  /// Handles one message. This is the session's only catch site. After an error, all messages up to the next Sync are skipped.
  void guarded(char kind, PostgresFields fields) {
    try {
      return on_message(kind, fields);
    } catch (const ConnectionOver&) {
      throw;
    } catch (const Failure& failure) {
      send_error(channel_, {"ERROR", sqlstate_or(failure.details(), sqlstate::kInvalidStatement), failure.what(), failure.details()});
    }
    transaction_.fail();
    skipping_ = true;
    channel_.flush();
  }

  void on_message(char kind, PostgresFields& fields) {
    switch (kind) {
      case 'Q': return query(fields.text());
      case 'P': return parse(fields);
      case 'B': return bind(fields);
      case 'D':
        if (fields.bytes(1) == "S") describe_statement(executor_.prepared(fields.text()));
        else if (!describe_portal(*executor_.portal(fields.text()))) channel_.send('n');
        return;
      case 'E': return execute(fields);
      case 'C':
        if (fields.bytes(1) == "S") executor_.deallocate(fields.text());
        else executor_.close_portal(fields.text());
        return channel_.send('3');
      case 'H': return channel_.flush();
      case 'S': return;
      default: throw ConnectionOver("Weir does not support COPY FROM or the function call protocol");
    }
  }

  void ready() {
    skipping_ = false;
    is_ready_ = true;
    executor_.end_implicit_transaction();
    if (reported_ != transaction_.settings()) report_settings();
    channel_.send('Z', {static_cast<char>(transaction_.status())});
    channel_.flush();
  }

  void report_settings() {
    for (const sql::SettingDefinition& setting : sql::setting_definitions()) {
      if (!setting.is_reported) continue;
      const std::string name = ascii::lowercase(setting.name);
      const std::string value = transaction_.settings()->value_of(name);
      if (!reported_ || reported_->value_of(name) != value) channel_.send('S', terminated(std::string(setting.name)) + terminated(value));
    }
    reported_ = transaction_.settings();
  }

  void query(const std::string& text) {
    std::vector<PostgresStatement> statements = parse_postgres_statements(text);
    if (statements.empty()) statements.emplace_back();
    for (PostgresStatement& statement : statements) {
      Portal portal{std::make_shared<PreparedStatement>(PreparedStatement{std::move(statement)})};
      describe_portal(portal);
      executor_.execute(portal, kAllRows);
    }
  }

  void parse(PostgresFields& fields) {
    const std::string name = fields.text();
    std::vector<PostgresStatement> statements = parse_postgres_statements(fields.text());
    if (statements.size() > 1) throw PostgresFailure("42601", "a prepared statement cannot contain multiple statements");
    statements.resize(1);
    std::vector<sql::Oid>& types = statements.front().types;
    const std::size_t declared = fields.count();
    types.resize(std::max(types.size(), declared));
    for (sql::Oid& type : std::span(types).first(declared)) {
      type = static_cast<sql::Oid>(fields.number(4));
      if (type == sql::oids::kUnknown) type = 0;
      if (type != 0 && sql::find_postgres_type(type) == nullptr)
        throw PostgresFailure("0A000",
                              "Weir does not support parameters of the type with OID " + std::to_string(type) + "; send text instead");
    }
    executor_.prepare(name, std::move(statements.front()));
    channel_.send('1');
  }

  void bind(PostgresFields& fields) {
    const std::string name = fields.text();
    Portal portal{executor_.prepared(fields.text())};
    const std::vector<sql::Oid>& types = portal.prepared->statement.types;
    const PostgresFormats formats = take_formats(fields);
    if (fields.count() != types.size()) throw PostgresFailure("08P01", "the statement has " + std::to_string(types.size()) + " parameters");
    bool has_types = portal.prepared->described.has_value();
    for (std::size_t i = 0; i < types.size(); ++i) {
      std::optional<std::string> value = fields.value();
      if (value && format_at(formats, i) == PostgresFormat::Binary) {
        if (types[i] == 0 && !std::exchange(has_types, true)) executor_.describe(portal.prepared);
        value = text_of_binary_parameter(*value, types[i]);
      }
      if (value && !is_utf8(*value)) throw PostgresFailure("22021", "parameter $" + std::to_string(i + 1) + " is not valid UTF-8");
      portal.parameters.push_back({types[i], std::move(value)});
    }
    portal.formats = take_formats(fields);
    executor_.add_portal(name, std::move(portal));
    channel_.send('2');
  }

  void describe_statement(const std::shared_ptr<PreparedStatement>& prepared) {
    const std::optional<rows::Fields> fields = executor_.describe(prepared);
    std::string types = big_endian(std::ssize(prepared->statement.types), 2);
    for (const sql::Oid type : prepared->statement.types) types += big_endian(type == 0 ? sql::oids::kText : type, 4);
    channel_.send('t', types);
    if (fields) send_fields({prepared}, *fields, transaction_.settings()->style.dialect);
    else channel_.send('n');
  }

  /// Returns false if the statement returns no rows.
  bool describe_portal(Portal& portal) {
    const PostgresRows* const rows = executor_.rows_of(portal);
    if (rows != nullptr) send_fields(portal, rows->fields(), rows->dialect());
    return rows != nullptr;
  }

  void send_fields(const Portal& portal, const rows::Fields& fields, sql::PortDialect dialect) {
    portal.prepared->described = oids_of(fields, dialect);
    std::string body = big_endian(std::ssize(fields), 2);
    for (std::size_t i = 0; i < fields.size(); ++i) {
      const sql::PostgresColumnType type = sql::postgres_column_type(fields[i].type, dialect);
      body += terminated(fields[i].name) + big_endian(0, 6) + big_endian(type.oid, 4) + big_endian(type.bytes, 2) +
              big_endian(type.modifier, 4) + big_endian(static_cast<std::int64_t>(format_at(portal.formats, i)), 2);
    }
    channel_.send('T', body);
  }

  void execute(PostgresFields& fields) {
    const std::shared_ptr<Portal> portal = executor_.portal(fields.text());
    const std::int64_t most = fields.number(4);
    const PostgresRows* const rows = executor_.rows_of(*portal);
    const auto& described = portal->prepared->described;
    if (rows != nullptr && described && described != oids_of(rows->fields(), rows->dialect()))
      throw PostgresFailure("0A000", kStalePlanMessage, error_codes::kStalePlan);
    executor_.execute(*portal, most > 0 ? most : kAllRows);
  }

  const PostgresConnection& connection_;
  PostgresChannel& channel_;
  PostgresTransaction transaction_;
  PostgresExecutor executor_;
  PostgresTransaction::SettingsPtr reported_;
  bool skipping_ = false;
  bool is_ready_ = false;  // no message has arrived since ReadyForQuery, so a cancellation refers to nothing
};

}  // namespace

void run_postgres_session(const PostgresConnection& connection, const StartupSettings& startup) {
  for (const std::string& warning : startup.warnings) send_warning(connection.channel, warning);
  PostgresSession(connection, startup.settings).run();
}

}  // namespace weir::shell
