#include <weir/shell/postgres_session.hpp>

#include <algorithm>
#include <map>
#include <utility>

#include <weir/base/mapped.hpp>
#include <weir/shell/information_schema.hpp>
#include <weir/shell/postgres_dialect.hpp>
#include <weir/shell/postgres_text.hpp>
#include <weir/shell/postgres_values.hpp>
#include <weir/sql/postgres_output.hpp>

namespace weir::shell {
namespace {

constexpr std::size_t kLongestClientMessage = 128 << 10;  // bytes; twice the limit of a query
constexpr std::size_t kMostPrepared = 512;                // the JDBC driver caches 256
constexpr std::size_t kMostPreparedBytes = 2 << 20;       // per session
constexpr std::size_t kMostPortals = 8;                   // each may hold a result
constexpr std::uint32_t kTextOid = 25;

class QueryFailed final : public Failure {
 public:
  explicit QueryFailed(const QueryError& error) : Failure(error.message), fault_(error.fault) {}
  /// Its SQLSTATE.
  const char* state() const {
    return fault_ == QueryError::Fault::NotNow ? "55000" : fault_ == QueryError::Fault::Ended ? "57014" : "42000";
  }

 private:
  QueryError::Fault fault_;
};

std::string error_fields(const PostgresError& error) {
  const std::string severity = terminated(error.severity);
  return "S" + severity + "V" + severity + "C" + terminated(error.state) + "M" + terminated(error.message) + '\0';
}

/// Format codes. An empty list means text for all values, and a single code applies to all.
using Formats = std::vector<PostgresFormat>;

Formats take_formats(PostgresFields& fields) {
  Formats formats(fields.count());
  for (PostgresFormat& format : formats) format = fields.count() == 0 ? PostgresFormat::Text : PostgresFormat::Binary;
  return formats;
}

PostgresFormat format_at(const Formats& formats, std::size_t index) {
  return formats.empty() ? PostgresFormat::Text : formats[std::min(index, formats.size() - 1)];
}

std::string count_field(std::size_t count) { return big_endian(static_cast<std::int64_t>(count), 2); }

std::vector<std::uint32_t> oids_of(const rows::Fields& fields) {
  return mapped(fields, [](const rows::Field& field) { return postgres_type(field.type).oid; });
}

/// The state machine of one session. It holds the prepared statements and the portals. Parameters are substituted into the text as literals
/// at Bind, and a portal keeps its whole result until the client has fetched it.
class PostgresSession {
 public:
  PostgresSession(PostgresChannel& channel, QueryRunner& runner, const SessionStart& start)
      : channel_(channel), runner_(runner), start_(start), state_(start.startup.settings) {}

  void run() {
    for (const std::string& warning : start_.startup.warnings) warn(warning);
    ready();
    for (char kind = channel_.read(1)[0]; kind != 'X'; kind = channel_.read(1)[0]) {
      const std::string body = channel_.read_body(kLongestClientMessage);
      if (!skipping_) guarded(kind, PostgresFields(body));
      if (kind == 'S' || kind == 'Q') ready();
    }
  }

 private:
  struct Prepared {
    std::string text;
    std::vector<std::uint32_t> parameters;
    // The result types that were reported to the client, which decodes all later results by them.
    std::optional<std::vector<std::uint32_t>> described = {};
  };
  struct Portal {
    std::string text;
    Formats formats = {};
    std::string statement = {};
    std::optional<QueryRows> result = {};
    PostgresFields unsent{""};  // the rows that have not been sent yet
  };

  /// Handles one message. This is the session's only catch site. After an error, all messages up to the next Sync are skipped.
  void guarded(char kind, PostgresFields fields) {
    try {
      return on_message(kind, fields);
    } catch (const ConnectionOver&) {
      throw;
    } catch (const QueryFailed& failure) {
      send_error(channel_, {"ERROR", failure.state(), failure.what()});
    } catch (const Failure& failure) {
      send_error(channel_, {"ERROR", "42000", failure.what()});
    }
    skipping_ = true;
    channel_.flush();
  }

  void on_message(char kind, PostgresFields& fields) {
    switch (kind) {
      case 'Q': return query(fields.text());
      case 'P': return parse(fields);
      case 'B': return bind(fields);
      case 'D': return fields.bytes(1) == "S" ? describe(named(prepared_, fields.text())) : describe(named(portals_, fields.text()));
      case 'E': {
        Portal& portal = named(portals_, fields.text());
        return execute(portal, fields.number(4));
      }
      case 'C':
        if (fields.bytes(1) == "S") prepared_.erase(fields.text());
        else portals_.erase(fields.text());
        return channel_.send('3');
      case 'H': return channel_.flush();
      case 'S': return;
      default: throw ConnectionOver("Weir supports only queries, not COPY or the function call protocol");
    }
  }

  template <class T>
  static T& named(std::map<std::string, T>& all, const std::string& name) {
    const auto found = all.find(name);
    if (found == all.end()) throw Failure("there is no prepared statement or portal '" + name + "'");
    return found->second;
  }

  void warn(const std::string& message) { channel_.send('N', error_fields({"WARNING", "01000", message})); }

  void ready() {
    skipping_ = false;
    state_.end_implicit_transaction();
    if (!state_.in_transaction()) portals_.clear();
    if (reported_zone_ != state_.settings().zone_name) {
      reported_zone_ = state_.settings().zone_name;
      channel_.send('S', terminated("TimeZone") + terminated(reported_zone_));
    }
    channel_.send('Z', state_.in_transaction() ? "T" : "I");
    channel_.flush();
  }

  void query(const std::string& text) {
    const std::vector<std::string> statements = statements_in(text);
    if (statements.empty()) channel_.send('I');
    for (const std::string& statement : statements) {
      Portal portal{statement};
      if (!session_tag(statement)) describe(portal);
      execute(portal, 0);
    }
  }

  void parse(PostgresFields& fields) {
    const std::string name = fields.text();
    const std::vector<std::string> statements = statements_in(fields.text());
    if (statements.size() > 1) throw Failure("a prepared statement cannot contain multiple statements");
    Prepared prepared{statements.empty() ? "" : statements.front(), std::vector<std::uint32_t>(fields.count())};
    for (std::uint32_t& type : prepared.parameters) type = static_cast<std::uint32_t>(fields.number(4));
    prepared.parameters.resize(std::max(prepared.parameters.size(), parameter_count(prepared.text)));
    prepared_.erase(name);
    std::size_t bytes = 0;
    for (const auto& [other_name, other] : prepared_) bytes += other_name.size() + other.text.size() + 4 * other.parameters.size();
    if (prepared_.size() == kMostPrepared || bytes > kMostPreparedBytes) {
      throw Failure("a session can have at most 512 prepared statements, with 2 MiB in total");
    }
    prepared_.emplace(name, std::move(prepared));
    channel_.send('1');
  }

  void bind(PostgresFields& fields) {
    const std::string name = fields.text();
    const std::string statement = fields.text();
    const Prepared& prepared = named(prepared_, statement);
    const Formats formats = take_formats(fields);
    std::vector<std::string> literals(fields.count());
    if (literals.size() != prepared.parameters.size())
      throw Failure("the statement has " + std::to_string(prepared.parameters.size()) + " parameters");
    for (std::size_t i = 0; i < literals.size(); ++i)
      literals[i] = parameter_literal(fields.value(), prepared.parameters[i], format_at(formats, i));
    if (portals_.size() == kMostPortals && !portals_.contains(name)) throw Failure("a session can have at most 8 open portals");
    portals_[name] = {with_parameters(prepared.text, literals), take_formats(fields), statement};
    channel_.send('2');
  }

  static bool has_rows(const std::string& text) { return !text.empty() && !session_tag(text); }

  QueryRows answer(QueryOrder order) {
    const SessionSettings& settings = state_.settings();
    order.sql = in_weir_sql(order.sql, settings);
    order.live = settings.reading == sql::Reading::Live;
    order.from_postgres_client = true;
    order.time_zone = settings.zone.name();
    order.search_path = settings.search_path;
    start_.cancelled = false;
    auto found = runner_.answer(std::move(order), {channel_.socket(), &start_.cancelled, settings.time_limit});
    if (!found) throw QueryFailed(found.error());
    for (const std::string& notice : found->notices) warn(notice);
    return std::move(*found);
  }

  const QueryRows& result_of(Portal& portal) {
    if (portal.result) return *portal.result;
    portal.result = answer({portal.text});
    portal.unsent = PostgresFields(*portal.result->rows);
    return *portal.result;
  }

  void describe(Prepared& prepared) {
    std::string types = count_field(prepared.parameters.size());
    std::vector<std::string> literals;
    for (const std::uint32_t type : prepared.parameters) {
      types += big_endian(type == 0 ? kTextOid : type, 4);
      literals.push_back(sample_literal(type == 0 ? kTextOid : type));
    }
    channel_.send('t', types);
    if (!has_rows(prepared.text)) return channel_.send('n');
    const rows::Fields fields = answer({.sql = with_parameters(prepared.text, literals), .only_plans = true}).fields;
    prepared.described = oids_of(fields);
    send_fields(fields, {});
  }

  void describe(Portal& portal) {
    if (!has_rows(portal.text)) return channel_.send('n');
    const rows::Fields& fields = result_of(portal).fields;
    send_fields(fields, portal.formats);
    if (const auto made_of = prepared_.find(portal.statement); made_of != prepared_.end()) made_of->second.described = oids_of(fields);
  }

  void send_fields(const rows::Fields& fields, const Formats& formats) {
    std::string body = count_field(fields.size());
    for (std::size_t i = 0; i < fields.size(); ++i) {
      const PostgresType type = postgres_type(fields[i].type);
      body += terminated(fields[i].name) + big_endian(0, 6) + big_endian(type.oid, 4) + big_endian(type.bytes, 2) +
              big_endian(type.modifier, 4) + big_endian(static_cast<std::int64_t>(format_at(formats, i)), 2);
    }
    channel_.send('T', body);
  }

  /// Sends `most` rows, or all if that is not positive.
  void execute(Portal& portal, std::int64_t most) {
    if (portal.text.empty()) return channel_.send('I');
    if (const auto tag = session_tag(portal.text)) return carry_out(*tag, portal.text);
    const QueryRows& result = result_of(portal);
    const auto made_of = prepared_.find(portal.statement);
    if (made_of != prepared_.end() && made_of->second.described && made_of->second.described != oids_of(result.fields)) {
      throw Failure("the result types have changed since the statement was described; prepare it again, and CAST its parameters");
    }
    std::int64_t count = 0;
    for (; !portal.unsent.empty(); ++count) {
      if (count == most && most > 0) return channel_.send('s');
      std::string body = count_field(result.fields.size());
      for (std::size_t i = 0; i < result.fields.size(); ++i) {
        std::optional<std::string> value = portal.unsent.value();
        const rows::DataType& type = result.fields[i].type;
        if (value && format_at(portal.formats, i) == PostgresFormat::Binary) value = binary_value(*value, type);
        else if (value) value = sql::postgres_output(*value, type, state_.settings().zone);
        append_value_field(body, value);
      }
      channel_.send('D', body);
    }
    channel_.send('C', terminated("SELECT " + std::to_string(count)));
  }

  void carry_out(const std::string& tag, const std::string& text) {
    state_.execute(text);
    const std::string last_word = text.substr(text.rfind(' ') + 1);
    if (tag == "DEALLOCATE") prepared_.erase(last_word);
    if ((tag == "DEALLOCATE" || tag == "DISCARD ALL") && (last_word == "ALL" || last_word == "all")) prepared_.clear();
    channel_.send('C', terminated(tag));
  }

  PostgresChannel& channel_;
  QueryRunner& runner_;
  const SessionStart& start_;
  SessionState state_;
  std::string reported_zone_;
  std::map<std::string, Prepared> prepared_;
  std::map<std::string, Portal> portals_;
  bool skipping_ = false;
};

}  // namespace

void run_postgres_session(PostgresChannel& channel, QueryRunner& runner, const SessionStart& start) {
  PostgresSession(channel, runner, start).run();
}

void send_error(PostgresChannel& channel, const PostgresError& error) { channel.send('E', error_fields(error)); }

}  // namespace weir::shell
