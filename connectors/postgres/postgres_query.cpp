#include <weir/postgres/postgres_query.hpp>

#include <weir/postgres/lock_wait.hpp>

namespace weir::postgres {
namespace {

class ServerQuery final : public relational::Query {
 public:
  ServerQuery(QueryOptions options, const ValueType& row) : options_(std::move(options)), row_(row), parser_(row, options_.decimals) {
    const std::string query = options_.query.substr(0, options_.query.find_last_not_of("; \t\r\n") + 1);
    if (query.empty()) throw PermanentFailure("PostgreSQL: there is no query; set .query");
    sql_ = fields_from(query);
  }

  void open(OperatorContext& context) override { lock_wait_.emplace(options_.server, context); }
  std::optional<std::string> parse(const Tuple& tuple, void* record) override { return parser_.parse(tuple, record); }

  void check_login(const StopSignal& stop) const override { const Connection server(options_.server, stop); }

  void run(const Output& output) override {
    Connection server(options_.server, output.stop);
    output.connected(server.title());
    lift_time_limits(server);
    // A scan begins at the table's first row each time.
    server.run("SET default_transaction_read_only = on; SET synchronize_seqscans = off");
    lock_wait_->run(server, sql_ + " LIMIT 0", output.stop);  // needs the same locks
    server.each_row(options_.adapt ? fields_from(options_.adapt(server)) : sql_, output.row);
  }

 private:
  std::string fields_from(const std::string& query) const {
    return "SELECT " + quote_names(column_names(row_)) + " FROM (" + query + "\n) weir_query";
  }

  const QueryOptions options_;
  const ValueType& row_;
  TupleParser parser_;
  std::string sql_;
  std::optional<LockWait> lock_wait_;
};

}  // namespace

std::unique_ptr<Rows> query_rows(QueryOptions options, const ValueType& row) {
  const BadRowOptions errors = options.errors;
  return relational::query_rows(std::make_unique<ServerQuery>(std::move(options), row), errors);
}

}  // namespace weir::postgres
