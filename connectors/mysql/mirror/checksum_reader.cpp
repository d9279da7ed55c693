#include <weir/mysql/checksum_reader.hpp>

#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>
#include <weir/mysql/mirror_dialect.hpp>

namespace weir::mysql {
namespace {

using databases::TargetColumn;

class MySqlChecksumSql final : public databases::ChecksumSql {
 public:
  std::string text_of(const TargetColumn& column) const override {
    using enum databases::TypeKind;
    const std::string& name = column.name;
    const databases::TypeKind kind = column.source.kind;
    if (kind == Boolean) return "CASE WHEN " + name + " THEN 't' WHEN NOT " + name + " THEN 'f' END";
    if (kind == Binary) return "LOWER(HEX(" + name + "))";
    if (column.declared.starts_with("bit")) return "LPAD(BIN(" + name + "), " + std::to_string(column.source.size) + ", '0')";
    // The sums remove the zeros of ZEROFILL, and keep all digits of a FLOAT.
    const bool is_exact_number = kind == Integer || kind == Unsigned || column.declared.starts_with("decimal");
    return "CONVERT(" + name + (kind == Float ? " + 0e0" : is_exact_number ? " + 0" : "") + " USING utf8mb4)";
  }

  std::string comparable_text_of(const TargetColumn& column) const override {
    using enum databases::TypeKind;
    const databases::TypeKind kind = column.source.kind;
    std::string text = text_of(column);
    if (kind == Char) return "RTRIM(" + text + ")";
    if (kind == Float) {
      const std::string exponent = "GREATEST(LEAST(FLOOR(LOG2(ABS(" + column.name + ")) + 0.123456e0), 1023), -1021)";
      return "IF(" + column.name + " = 0, '0', CONCAT(CAST(" + exponent + " AS SIGNED), ':', CAST(" + column.name + " / POW(2, " +
             exponent + ") * POW(2, 53) AS SIGNED)))";
    }
    const bool has_date = kind == Date || kind == Timestamp || kind == Instant;
    if (has_date || kind == Decimal || kind == Time || kind == Elapsed)
      text = "IF(INSTR(" + text + ", '.'), TRIM(TRAILING '.' FROM TRIM(TRAILING '0' FROM " + text + ")), " + text + ")";
    return has_date ? "IF(LEFT(" + text_of(column) + ", 10) = '0000-00-00', '-infinity', " + text + ")" : text;
  }

  std::string bytes_of(const std::vector<std::string>& comparable_texts) const override {
    const auto value = [](const std::string& text) { return "COALESCE(CAST(" + text + " AS BINARY), X'1e')"; };
    return "CONCAT_WS(X'1f', " + joined(mapped(comparable_texts, value), ", ") + ")";
  }

  std::string hash_of(const std::string& bytes) const override {
    return "CAST(CONV(LEFT(SHA2(" + bytes + ", 256), 14), 16, 10) AS UNSIGNED)";
  }
  std::string bytes_literal(std::string_view bytes) const override { return quote_bytes(bytes); }

  /// Servers do not use an index for (a, b) > (x, y).
  std::string compare(const std::vector<std::string>& columns, std::string_view comparison,
                      const std::vector<std::string>& literals) const override {
    std::vector<std::string> ranges;
    std::string equal_prefix;
    for (std::size_t place = 0; place < columns.size(); ++place) {
      const std::string_view strictly = place + 1 < columns.size() ? comparison.substr(0, 1) : comparison;
      ranges.emplace_back(equal_prefix).append(columns[place]).append(strictly).append(literals[place]);
      equal_prefix.append(columns[place]).append("=").append(literals[place]).append(" AND ");
    }
    return "(" + joined(ranges, " OR ") + ")";
  }
};

class MySqlChecksumReader final : public databases::DatabaseReader {
 public:
  explicit MySqlChecksumReader(std::unique_ptr<Connection> connection)
      : server_(std::move(connection)),
        dialect_(make_mirror_dialect(server_->is_mariadb() ? databases::Product::MariaDb : databases::Product::MySql, {})) {
    server_->run(
        std::string("SET wait_timeout = 2147483, lock_wait_timeout = 10, sql_big_selects = 1, sql_mode = 'ALLOW_INVALID_DATES', ") +
        (server_->is_mariadb() ? "max_statement_time = 0" : "max_execution_time = 0"));
  }

  const databases::TargetDialect& dialect() const override { return *dialect_; }
  const databases::ChecksumSql& sql() const override { return sql_; }
  databases::TargetDatabase::Rows run(const std::string& query) override {
    return server_->run(has_snapshot_ ? query + "; ROLLBACK TO SAVEPOINT unlocked" : query);
  }

  void begin_snapshot() override {
    end_snapshot();
    server_->run(
        "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY; SAVEPOINT unlocked");
    has_snapshot_ = true;
  }

  void end_snapshot() override {
    if (std::exchange(has_snapshot_, false)) server_->run("COMMIT");
  }

  bool has(databases::OptionalTable table) override { return has_table(*server_, name_of(table)); }
  TableRows rows_of(const databases::TargetName& table) override { return {dialect_->quoted(table)}; }

 private:
  const std::unique_ptr<Connection> server_;
  const std::unique_ptr<databases::TargetDialect> dialect_;
  const MySqlChecksumSql sql_{};
  bool has_snapshot_ = false;
};

}  // namespace

std::unique_ptr<databases::DatabaseReader> make_checksum_reader(std::unique_ptr<Connection> connection) {
  return std::make_unique<MySqlChecksumReader>(std::move(connection));
}

bool has_table(Connection& server, const std::string& table) {
  return !server.run("SELECT 1 FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name = " + quote_text(table))
              .empty();
}

}  // namespace weir::mysql
