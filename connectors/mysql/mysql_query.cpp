#include <weir/mysql/mysql_query.hpp>

#include <mysql.h>

#include <weir/mysql/result_reader.hpp>

namespace weir::mysql {
namespace {

class StreamedQuery final : public relational::Query {
 public:
  StreamedQuery(QueryOptions options, const ValueType& row)
      : options_(std::move(options)), row_(row), parse_(tuple_parser(row, options_.rules)) {}

  std::optional<std::string> parse(const Tuple& tuple, void* record) override { return parse_(tuple, record); }

  void check_login(const StopSignal& stop) const override { const Connection server(options_.server, stop); }

  void run(const Output& output) override {
    Connection server(options_.server, output.stop);
    output.connected(server.title());
    server.run("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY");
    server.run(server.is_mariadb() ? "SET max_statement_time = 0" : "SET max_execution_time = 0");  // the job sets the pace
    ResultReader reader(server, row_, options_.rules);
    if (mysql_set_server_option(server.handle(), MYSQL_OPTION_MULTI_STATEMENTS_OFF) != 0) server.fail();
    const std::string query =
        options_.from.empty() ? options_.query : "SELECT " + reader.select_list(options_.from) + " FROM " + options_.from;
    server.each_row(query, [&](const RowView& row) { output.row(reader.tuple_of(row)); });
  }

 private:
  const QueryOptions options_;
  const ValueType& row_;
  const relational::ParseTuple parse_;
};

}  // namespace

std::unique_ptr<relational::Query> make_query(QueryOptions options, const ValueType& row) {
  if (options.query.empty() && options.from.empty()) throw PermanentFailure("MySQL: there is no query; set .query");
  relational::column_names(row, "MySQL");  // throws if there are none
  return std::make_unique<StreamedQuery>(std::move(options), row);
}

}  // namespace weir::mysql
