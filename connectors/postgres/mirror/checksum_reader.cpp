#include <weir/postgres/checksum_reader.hpp>

#include <weir/base/hex.hpp>
#include <weir/base/text.hpp>
#include <weir/postgres/mirror_dialect.hpp>

namespace weir::postgres {
namespace {

using databases::TargetColumn;

class PostgresChecksumSql final : public databases::ChecksumSql {
 public:
  std::string text_of(const TargetColumn& column) const override {
    using enum databases::TypeKind;
    const std::string& name = column.name;
    switch (column.source.kind) {
      case Boolean: return "left(" + name + "::text, 1)";
      case Binary: return "encode(" + name + ", 'hex')";
      case Instant: return "replace(" + name + "::text, '+00', '')";
      case Other: return "CASE WHEN " + name + "::text IS NOT NULL THEN format('%s', " + name + ") END";  // a cast adds /32 to an inet
      default: return name + "::text";
    }
  }

  std::string comparable_text_of(const TargetColumn& column) const override {
    using enum databases::TypeKind;
    std::string text = text_of(column);
    if (column.source.kind == Decimal)
      return "CASE WHEN strpos(" + text + ", '.') > 0 THEN rtrim(rtrim(" + text + ", '0'), '.') ELSE " + text + " END";
    if (column.source.kind == Char) return "rtrim(" + text + ")";
    if (column.source.kind != Float) return text;
    const std::string number = column.name + "::float8";
    const std::string exponent = "greatest(least(floor(ln(abs(" + number + ")) / ln(2::float8) + 0.123456), 1023), -1021)";
    return "CASE WHEN " + number + " = 0 THEN '0' WHEN " + number + " IN ('NaN', 'Infinity', '-Infinity') THEN " + text + " ELSE " +
           exponent + "::int || ':' || (" + number + " / 2 ^ " + exponent + " * 2 ^ 53::float8)::bigint END";
  }

  std::string bytes_of(const std::vector<std::string>& comparable_texts) const override {
    const auto value = [](const std::string& text) { return "coalesce(" + text + R"(, E'\x1e') COLLATE "C")"; };
    return "convert_to(" + comma_list(comparable_texts, value, R"( || E'\x1f' || )") + ", 'UTF8')";
  }

  std::string hash_of(const std::string& bytes) const override {
    return "('x' || encode(substr(sha256(" + bytes + "), 1, 7), 'hex'))::bit(56)::bigint";
  }

  std::string bytes_literal(std::string_view bytes) const override { return R"(E'\\x)" + hex_text(bytes) + "'"; }

  std::string compare(const std::vector<std::string>& columns, std::string_view comparison,
                      const std::vector<std::string>& literals) const override {
    return "(" + joined(columns, ", ") + ") " + std::string(comparison) + " (" + joined(literals, ", ") + ")";
  }
};

class PostgresChecksumReader final : public databases::DatabaseReader {
 public:
  PostgresChecksumReader(const Server& server, const StopSignal& stop, std::string publication)
      : server_(server, stop, Connection::Mode::Transactions), publication_(std::move(publication)) {}

  const databases::TargetDialect& dialect() const override { return *dialect_; }
  const databases::ChecksumSql& sql() const override { return sql_; }

  databases::TargetDatabase::Rows run(const std::string& query) override {
    return server_.run(has_snapshot_ ? query + "; ROLLBACK TO unlocked" : Connection::begin() + query + "; COMMIT");
  }

  /// The settings keep the rate limit meaningful, and the scans of ranges on the key's index.
  void begin_snapshot() override {
    end_snapshot();
    server_.run(Connection::begin() +
                "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ READ ONLY; SET LOCAL statement_timeout = 0; SET LOCAL jit = off; "
                "SET LOCAL idle_in_transaction_session_timeout = 0; SET LOCAL max_parallel_workers_per_gather = 0; "
                "SET LOCAL enable_sort = off; SET LOCAL row_security = off; SET LOCAL lock_timeout = '10s'; SELECT; SAVEPOINT unlocked");
    has_snapshot_ = true;
  }

  void end_snapshot() override {
    if (std::exchange(has_snapshot_, false)) server_.run("COMMIT");
  }

  bool has(databases::OptionalTable table) override {
    return run("SELECT to_regclass(" + quote_text(name_of(table)) + ")").at(0).at(0).has_value();
  }

  /// A table that inherits from another one is mirrored by itself.
  TableRows rows_of(const databases::TargetName& table) override {
    const std::string name = dialect_->quoted(table);
    const std::string filter =
        "(SELECT to_jsonb(t) ->> 'rowfilter' FROM pg_publication_tables t WHERE pubname = " + quote_text(publication_) +
        " AND schemaname = " + quote_text(table.schema) + " AND tablename = " + quote_text(table.name) + ")";
    const std::string has_filters =
        "(SELECT bool_or(to_jsonb(r) ->> 'prqual' IS NOT NULL) FROM pg_publication_rel r WHERE prrelid = c.oid)";
    const Tuple found = run("SELECT relkind = 'p', CASE WHEN " + has_filters + " THEN " + filter +
                            " END FROM pg_class c WHERE oid = " + quote_text(name) + "::regclass")
                            .at(0);
    return {(found[0] == "t" || publication_.empty() ? "" : "ONLY ") + name, found[1].value_or("true")};
  }

 private:
  Connection server_;
  const std::string publication_;
  const std::unique_ptr<databases::TargetDialect> dialect_ = make_mirror_dialect();
  const PostgresChecksumSql sql_{};
  bool has_snapshot_ = false;
};

}  // namespace

std::unique_ptr<databases::DatabaseReader> make_checksum_reader(const Server& server, const StopSignal& stop, std::string publication) {
  return std::make_unique<PostgresChecksumReader>(server, stop, std::move(publication));
}

}  // namespace weir::postgres
