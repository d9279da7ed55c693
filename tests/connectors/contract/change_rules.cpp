#include "contract/change_rules.hpp"

#include <set>

#include <doctest/doctest.h>

#include "contract/contract_run.hpp"
#include "contract/server_process.hpp"
#include "support/daemons.hpp"

namespace weir::testing {
namespace {

/// A run whose job is on a node.
class NodeRun : public ContractRun {
 public:
  NodeRun(ContractServer& server, const ContractTerms& terms, const std::string& role)
      : ContractRun(server, terms, role), nodes(path("node"), 1) {
    std::vector<std::string> words{"--checkpoint-interval", "100ms", "--parallelism", "2"};
    const auto set = [&](const std::string& name, const std::string& value) { words.insert(words.end(), {"--set", name + "=" + value}); };
    set("role", role);
    set("file", path("rows.json"));
    set("place", place);
    set("port", std::to_string(server.relay().port()));
    set("password-file", path("password"));
    for (std::size_t i = 0; i < terms.options.size(); i += 2) set(terms.options[i].substr(2), terms.options.at(i + 1));
    feed(kRows);
    job = nodes.submit(terms.job, words);
    id = std::to_string(job);
    await_rows();
  }

  /// The next rows have one at which the new code fails.
  void upgrade_to_bug(const std::string& probation) {
    nodes.ask({"upgrade", id, "--set", "fails-at=" + std::to_string(fed() + kRows / 2), "--probation", probation});
    feed(kRows);
  }

  void await_rows() {
    eventually("all rows", [&] {
      if (const JobStatus now = nodes.status(job); now.ended()) FAIL("the job has ended: ", now.message);
      std::set<std::int64_t> numbers;
      for (const ContractRow& row : arrived()) numbers.insert(row.n);
      return std::ssize(numbers) >= fed();
    });
  }

  static constexpr std::int64_t kRows = 100;  // fed at a time

  Daemons nodes;
  std::uint64_t job = 0;
  std::string id;
};

void outlasts_bad_code(NodeRun&& run) {
  const std::string plan = run.nodes.ask({"upgrade", run.id, "--set", "name=other", "--drop-state", "server", "--dry-run"});
  CHECK_MESSAGE((plan.find("'server'") != std::string::npos && plan.find("drop") != std::string::npos), plan);
  if (run.reads()) {  // a sink that has published all may have no state
    const std::string refusal = run.nodes.refusal({"upgrade", run.id, "--set", "name=other"});
    CHECK_MESSAGE((!refusal.starts_with("not refused") && refusal.find("--drop-state") != std::string::npos), refusal);
  }

  run.upgrade_to_bug("1h");
  run.await_rows();
  CHECK(run.nodes.ask({"changes", run.id}).find("failed on probation") != std::string::npos);

  run.upgrade_to_bug("0s");
  REQUIRE(run.nodes.await_end(run.job).status == "failed");
  run.nodes.ask({"upgrade", run.id, "--unset", "fails-at"});
  run.feed(NodeRun::kRows);
  run.nodes.ask({"rescale", run.id, "1"});
  run.feed(NodeRun::kRows);
  run.await_rows();
  run.nodes.ask({"stop", run.id, "--wait"});
  run.check();
}

}  // namespace

void check_change_rules(ContractServer& server, const ContractTerms& terms, const std::string& role) {
  SUBCASE("an upgrade says what it drops, is on probation, and revives a failed job") { outlasts_bad_code({server, terms, role}); }
}

}  // namespace weir::testing
