#include <weir/cli/token_command.hpp>

#include <iostream>
#include <memory>

#include <CLI/CLI.hpp>

#include <weir/cli/answer.hpp>
#include <weir/cli/printable.hpp>
#include <weir/cli/text_table.hpp>
#include <weir/node/job_owner.hpp>
#include <weir/node/token_types.hpp>

namespace weir::cli {
namespace {

/// Standard output has only the token, so that it can be redirected to a file.
void create_token(const Invocation& invocation, const api::TokenRequest& request) {
  const std::string json = ApiClient(invocation.connection).post("/tokens", api::to_json(request));
  if (invocation.json) return print_json(json);
  std::cerr << "created the token '" << request.name << "' with the role " << request.role << "; it cannot be shown again\n";
  std::cout << printable(answer<api::TokenInfo>(json).token.value_or("")) << '\n';
}

void list_tokens(const Invocation& invocation) {
  const std::string json = ApiClient(invocation.connection).get("/tokens");
  if (invocation.json) return print_json(json);
  TextTable table({{"NAME"}, {"ROLE"}, {"CREATED"}, {"BY"}});
  for (const api::TokenInfo& token : answer<api::TokenList>(json).tokens)
    table.add({token.name, token.role, time_text(token.created_ms), token.created_by});
  std::cout << table.text();
}

void revoke_token(const Invocation& invocation, const std::string& name) {
  or_misuse([&] { check_token_name(name).or_throw(); });
  ApiClient(invocation.connection).remove("/tokens/" + name);
  if (invocation.json) return print_json("{}");
  std::cout << "revoked the token '" << name << "'; any jobs that it owns keep running\n";
}

}  // namespace

void add_token_command(CLI::App& app, Invocation& invocation) {
  const auto request = std::make_shared<api::TokenRequest>();  // owned by the commands
  CLI::App* token = app.add_subcommand("token", "Create, list and revoke named access tokens")->require_subcommand(1);
  CLI::App* create = token->add_subcommand("create", "Create a token and print it");
  CLI::App* list = token->add_subcommand("list", "List the names and roles of all tokens");
  CLI::App* revoke = token->add_subcommand("revoke", "Revoke a token and close its connections");
  for (CLI::App* command : {create, revoke}) command->add_option("NAME", request->name, "the name of the token")->required();
  create->add_option("--role", request->role, "reader (views and metrics), developer (also SQL jobs) or admin")
      ->option_text("ROLE")
      ->required();
  for (CLI::App* command : {create, list, revoke}) add_connection_options(*command, invocation);
  create->callback([request, &invocation] { create_token(invocation, *request); });
  list->callback([&invocation] { list_tokens(invocation); });
  revoke->callback([request, &invocation] { revoke_token(invocation, request->name); });
}

}  // namespace weir::cli
