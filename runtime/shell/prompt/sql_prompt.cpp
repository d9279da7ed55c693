#include <weir/shell/sql_prompt.hpp>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <iostream>
#include <optional>

#include <sys/wait.h>
#include <unistd.h>

#include <weir/base/error_details.hpp>
#include <weir/base/exception_text.hpp>
#include <weir/cli/answer.hpp>
#include <weir/cli/printable.hpp>
#include <weir/cli/query_text.hpp>
#include <weir/node/exit_status.hpp>
#include <weir/shell/catalog_command.hpp>
#include <weir/shell/line_editor.hpp>
#include <weir/shell/postgres_settings.hpp>
#include <weir/shell/postgres_statement.hpp>
#include <weir/shell/script_source.hpp>
#include <weir/sql/deep_stack.hpp>
#include <weir/sql/parser.hpp>

namespace weir::shell {
namespace {

constexpr const char* kOfferedKeywords[] = {"ALTER",  "BETWEEN",   "BIGINT",  "COUNT",  "CREATE",    "DECIMAL",   "DESCRIBE", "DISTINCT",
                                            "DOUBLE", "DROP",      "EXPLAIN", "FROM",   "GROUP",     "HAVING",    "INSERT",   "INTERVAL",
                                            "INTO",   "JOIN",      "LIMIT",   "ORDER",  "PARTITION", "SELECT",    "SHOW",     "STRING",
                                            "TABLE",  "TIMESTAMP", "UNION",   "VALUES", "VIEW",      "WATERMARK", "WHERE",    "WITH"};

std::optional<cli::Connection> connection_in(const std::vector<std::string>& words) {
  if (std::ranges::count(words, "--node") == 0) return std::nullopt;
  cli::Connection connection;
  if (const char* ca = std::getenv("WEIR_CA")) connection.ca = ca;
  for (std::size_t i = 0; i < words.size(); i += 2) {
    if (i + 1 == words.size()) throw Failure(words[i] + " needs a value");
    if (words[i] == "--node") connection.node = words[i + 1];
    else if (words[i] == "--ca") connection.ca = words[i + 1];
    else if (words[i] == "--token-file") connection.token_file = words[i + 1];
    else throw Failure("the prompt accepts only --node, --ca and --token-file, not " + words[i]);
  }
  return connection;
}

/// Splits the input into statements. Returns none while the last one is incomplete. A statement set counts as one, despite its semicolons.
std::vector<std::string> ended_statements(const std::string& input) {
  std::vector<std::string> statements = catalog_statements_in(input + "\nx");
  if (statements.empty() || statements.back() != "x") return {};
  statements.pop_back();
  const auto opens_set = [](const std::string& statement) {
    return sql::in_capitals(statement.substr(0, 30)).find("STATEMENT SET") != std::string::npos;
  };
  std::vector<std::string> ended;
  bool in_set = false;
  for (const std::string& statement : statements) {
    if (in_set) ended.back() += ";\n" + statement;
    else ended.push_back(statement);
    in_set = in_set ? !sql::in_capitals(statement).starts_with("END") : opens_set(statement);
  }
  return in_set ? std::vector<std::string>() : ended;
}

/// What the prompt needs to know about a statement.
struct TypedStatement {
  bool defines = false;
  bool defines_and_runs = false;
  bool has_password = false;
  std::vector<std::string> names = {};
};

TypedStatement look_at(const std::string& statement) {
  using Kind = sql::syntax::Statement::Kind;
  TypedStatement typed;
  sql::ScriptText text("prompt", statement);
  sql::run_on_deep_stack([&] {
    const sql::ParsedScript parsed = sql::parse_script(text, [](const std::string& name) { return name; });
    typed.has_password = text.shown() != text.text();
    for (const sql::syntax::Statement& one : parsed.statements) {
      typed.defines = !one.is_mirror() && one.kind >= Kind::CreateTable && one.kind <= Kind::Reset &&
                      (one.kind != Kind::Set || !one.table.options.empty());
      typed.defines_and_runs = one.materialized || (one.kind == Kind::CreateTable && one.query);
      if (!one.name.empty()) typed.names.push_back(one.name.back().text);
      for (const sql::syntax::Column& column : one.table.columns) typed.names.push_back(column.name.text);
    }
  });
  return typed;
}

/// Returns the tokens in upper case and without quotes, apart from symbols.
std::vector<std::string> words_of_input(const std::string& input) {
  sql::ScriptText text("input", input, sql::Grammar::Postgres);
  std::vector<std::string> words;
  for (const sql::Token& token : sql::tokens_of(text, {})) {
    if (token.kind != sql::Token::Kind::Symbol && token.kind != sql::Token::Kind::End) words.push_back(sql::in_capitals(token.text));
  }
  return words;
}

bool asks_to_leave(const std::string& input) {
  const std::vector<std::string> words = words_of_input(input);
  return input == "\\q" || (words.size() == 1 && (words[0] == "QUIT" || words[0] == "EXIT"));
}

/// Runs `work` in a child process, which alone is ended by Ctrl-C. Returns the status from waitpid().
int run_in_child(const std::function<int()>& work) {
  std::cout.flush();
  const pid_t child = ::fork();
  if (child < 0) throw Failure("cannot start a process for the statement");
  if (child == 0) {
    static_cast<void>(std::signal(SIGINT, SIG_DFL));
    int status = kFailed;
    try {
      status = work();
    } catch (...) {
      std::cerr << cli::printable(current_exception_text()) << '\n';
    }
    std::cout.flush();
    std::_Exit(status);
  }
  int status = 0;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {}
  if (WIFSIGNALED(status)) std::cout << '\n';
  return status;
}

class Prompt {
 public:
  Prompt(const std::vector<std::string>& words, const RunScript& run) : run_(run) {
    for (const char* keyword : kOfferedKeywords) editor_.offer(keyword);
    if (const auto connection = connection_in(words)) cluster_.emplace(*connection);
    if (!cluster_) return;
    offer_catalog();
    const api::QueryResult names = query("SELECT table_name, column_name FROM information_schema.`columns`");
    for (const auto& row : names.rows) {
      for (const auto& name : row) editor_.offer(cli::printable(name.value_or("")));
    }
  }

  void run() {
    std::cout << "End each statement with a semicolon. Tab completes names, Ctrl-C cancels a statement, and Ctrl-D exits.\n";
    std::string input;
    while (true) {
      const LineEditor::Line line = LineEditor::read(input.empty() ? "weir> " : "  ... ");
      if (line.kind != LineEditor::Line::Kind::Text) std::cout << '\n';
      if (line.kind == LineEditor::Line::Kind::End) return;
      input += (input.empty() ? "" : "\n") + line.text;
      if (asks_to_leave(input)) return;
      const std::vector<std::string> statements = ended_statements(input);
      if (line.kind == LineEditor::Line::Kind::Interrupted || !statements.empty() || catalog_statements_in(input).empty()) input.clear();
      if (line.kind == LineEditor::Line::Kind::Interrupted) continue;
      for (const std::string& statement : statements) {
        if (!carry_out(statement)) break;
      }
    }
  }

 private:
  void offer_catalog() {
    for (const CatalogObject& object : cluster_->catalog()) {
      editor_.offer(cli::printable(object.name));
      for (const CatalogObject::Column& column : object.columns) editor_.offer(cli::printable(column.name));
    }
  }

  api::QueryResult query(const std::string& statement) {
    api::QueryRequest request{statement};
    if (session_.reading == sql::Reading::Live) request.live = true;
    return cli::answer<api::QueryResult>(cluster_->post("/query", api::to_json(request)));
  }

  /// Returns true on success. After a failure the remaining statements of the line are skipped.
  bool carry_out(const std::string& statement) {
    try {
      const TypedStatement typed = look_at(statement);
      if (!typed.has_password) editor_.remember(statement + ";");
      if (!(cluster_ ? ask_cluster(statement) : run_here(statement, typed))) return false;
      for (const std::string& name : typed.names) editor_.offer(name);
      if (cluster_ && catalog_verb_of(statement).value_or(CatalogCommand::Verb::List) < CatalogCommand::Verb::Drop) offer_catalog();
      return true;
    } catch (const Failure& failure) {
      std::cerr << cli::printable_lines(message_with_hint({cli::printable(failure.what()), failure.details()})) << '\n';
      return false;
    }
  }

  /// Closing the child's connection cancels the query on the node.
  bool ask_cluster(const std::string& statement) {
    const std::vector<std::string> words = words_of_input(statement);
    if (words.size() > 1 && (words[0] == "SET" || words[0] == "RESET") && words[1] == "READ") {
      for (const PostgresStatement& parsed : parse_postgres_statements(statement))
        session_.assign("read", parsed.assignments.at(0).value.value_or("checkpoint"));
      return true;
    }
    return run_in_child([&] {
             cli::print_result(query(statement));
             return kDone;
           }) == 0;
  }

  bool run_here(const std::string& statement, const TypedStatement& typed) {
    if (typed.defines_and_runs)
      throw Failure("CREATE TABLE ... AS and CREATE MATERIALIZED VIEW are not supported at the prompt; put them in a script");
    const std::string script = definitions_ + statement + "\n;";
    const sql::Script session{.name = "prompt", .text = script, .time_zone = machine_time_zone(), .replayed_bytes = definitions_.size()};
    if (run_in_child([&] { return run_(session); }) != 0) return false;
    if (typed.defines) definitions_ = script + "\n";
    return true;
  }

  const RunScript& run_;
  LineEditor editor_;
  std::optional<cli::ApiClient> cluster_;
  SessionSettings session_;  // the settings for queries on the cluster
  std::string definitions_;
};

}  // namespace

void run_prompt(const std::vector<std::string>& words, const RunScript& run) { Prompt(words, run).run(); }

}  // namespace weir::shell
