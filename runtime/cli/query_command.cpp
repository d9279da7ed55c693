// `weir query`: one statement over the materialized views of a cluster's running jobs.
#include <weir/cli/invocation.hpp>

#include <iostream>
#include <memory>
#include <string>

#include <CLI/CLI.hpp>

#include <weir/base/mapped.hpp>
#include <weir/cli/answer.hpp>
#include <weir/cli/printable.hpp>
#include <weir/cli/query_text.hpp>
#include <weir/cli/text_table.hpp>

namespace weir::cli {

void print_result(const api::QueryResult& result) {
  for (const std::string& notice : result.notices) std::cerr << "weir: notice: " << printable(notice) << '\n';
  std::vector<TextTable::Column> columns;
  for (const api::QueryColumn& column : result.columns) {
    const std::string word = column.type.substr(0, column.type.find_first_of(" (<"));
    const bool is_number = word.ends_with("INT") || word == "DECIMAL" || word == "FLOAT" || word == "DOUBLE";
    columns.push_back({printable(column.name), is_number ? kRight : TextTable::Align::Left});
  }
  TextTable table(std::move(columns));
  for (const auto& row : result.rows) table.add(mapped(row, [](const auto& value) { return printable(value.value_or("NULL")); }));
  std::cout << table.text();
}

void add_query_command(CLI::App& app, Invocation& invocation) {
  const auto request = std::make_shared<api::QueryRequest>();  // owned by the command
  CLI::App* command = app.add_subcommand("query", "Read the materialized views of running jobs");
  command->add_option("statement", request->sql, "a SELECT, SHOW or DESCRIBE statement, or statements that change the catalog")->required();
  command->add_flag_callback("--live", [request] { request->live = true; }, "read the newest rows, not those of the newest checkpoint");
  add_connection_options(*command, invocation);
  command->callback([request, &invocation] {
    const std::string json = ApiClient(invocation.connection).post("/query", api::to_json(*request));
    if (invocation.json) std::cout << json << '\n';
    else print_result(answer<api::QueryResult>(json));
  });
}

}  // namespace weir::cli
