// One clause of the contract at work: a new place on the server, the job's process, and the rows that must have come through by now.
// Rows go from a file to the server when a sink is tested, and from the server to a file when a source is.
#pragma once

#include <functional>
#include <optional>

#include "contract/contract.hpp"
#include "support/process.hpp"
#include "support/temporary_directory.hpp"

namespace weir::testing {

class ContractRun {
 public:
  /// `role`: see contract_job.hpp.
  ContractRun(ContractServer& server, const ContractTerms& terms, std::string role);
  /// Leaves the relay open and fast, also when the clause has failed.
  ~ContractRun();
  ContractRun(const ContractRun&) = delete;
  ContractRun& operator=(const ContractRun&) = delete;

  /// Kills the job if it runs, and starts it with these options of the engine.
  void start(const std::vector<std::string>& options);
  /// The same from its last checkpoint, if it has one.
  void resume(int parallelism, const std::vector<std::string>& options = {});
  void kill() { process_.reset(); }
  /// Asks the job to end, which it must do without a failure.
  void stop();
  /// The exit status.
  int await_end();
  void forget_checkpoints() const { std::filesystem::remove_all(path("state")); }
  void set_password(const std::string& password) const;

  /// Offers the job the next rows.
  void feed(std::int64_t count);
  /// The rows from `first` on will come once more.
  void expect_again(std::int64_t first);
  std::vector<ContractRow> arrived();
  void await_all();
  /// Checks what has arrived against the terms.
  void check();

  /// Fails the test when the job ends first.
  void await(const std::string& what, const std::function<bool()>& holds);
  /// Until the job says that it waits for the server, and names its address.
  void await_waiting();
  std::string printed() const { return content_of(path("printed")); }
  std::size_t memory_bytes() const;
  std::string path(const std::string& name) const { return directory_ / name; }
  bool reads() const { return role_.starts_with("read"); }
  bool has_printed(const std::string& text) const { return printed().find(text) != std::string::npos; }
  /// How many rows were fed.
  std::int64_t fed() const { return std::ssize(expected_); }

  ContractServer& server;
  const ContractTerms& terms;
  std::string place;

 private:
  std::vector<int> count(const std::vector<ContractRow>& rows) const;

  std::string role_;
  TemporaryDirectory directory_;
  std::vector<int> expected_;  // how often each row must arrive
  std::optional<Process> process_;
};

}  // namespace weir::testing
