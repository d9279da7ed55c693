// `weir cert`: a cluster's authority and the certificates of its nodes.
#include <weir/cli/invocation.hpp>

#include <iostream>
#include <memory>

#include <CLI/CLI.hpp>

#include <weir/node/certificates.hpp>
#include <weir/node/usage_text.hpp>

namespace weir::cli {
namespace {

constexpr std::uint32_t kMostDays = 36'500;

void print(const Result<std::vector<std::filesystem::path>>& made) {
  if (!made) throw Failure(made.error().message);
  for (const auto& file : *made) std::cout << file.string() << '\n';
}

CLI::Option* add_days(CLI::App& command, Validity& validity) {
  return command.add_option("--days", validity.days, "validity in days")
      ->option_text("N [" + std::to_string(validity.days) + "]")
      ->check(whole_number(1, kMostDays));
}

void add_ca(CLI::App& cert) {
  auto options = std::make_shared<AuthorityOptions>();  // owned by the command
  CLI::App* command = cert.add_subcommand("ca", "Create a private CA: DIR/ca.pem for every node, and DIR/ca.key, which no node needs");
  command->add_option("--out", options->directory, "output directory")->required()->option_text("DIR");
  add_days(*command, options->validity);
  command->callback([options] { print(make_authority(*options)); });
}

void add_node(CLI::App& cert) {
  auto options = std::make_shared<NodeCertificateOptions>();  // owned by the command
  CLI::App* command = cert.add_subcommand("node", "Create a node's certificate DIR/NAME.pem and key DIR/NAME.key, and copy ca.pem there");
  command->add_option("--ca", options->authority, "output directory of 'weir cert ca'")->required()->option_text("DIR");
  command->add_option("--name", options->name, "the node's name")->required()->option_text("NAME");
  add_repeatable_option(*command, "--host", options->hosts, "HOST [NAME]",
                        "host name or IP address of the node; localhost is always included");
  command->add_option("--out", options->directory, "output directory")->required()->option_text("DIR");
  add_days(*command, options->validity);
  command->callback([options] { print(make_node_certificate(*options)); });
}

}  // namespace

void add_cert_command(CLI::App& app, Invocation&) {
  CLI::App* cert = app.add_subcommand("cert", "Create a CA and node certificates for mutual TLS");
  cert->require_subcommand(1);
  add_ca(*cert);
  add_node(*cert);
}

}  // namespace weir::cli
