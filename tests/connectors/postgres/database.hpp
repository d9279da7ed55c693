// A real PostgreSQL server on loopback, for tests, and what they ask it by libpq alone. Its tables outlast a kill.
#pragma once

#include <csignal>
#include <fstream>
#include <memory>
#include <optional>

#include <libpq-fe.h>

#include <weir/connectors/secret.hpp>

#include "support/build_paths.hpp"
#include "support/loopback_port.hpp"
#include "support/process.hpp"
#include "support/temporary_directory.hpp"

namespace weir::testing {

class Database {
 public:
  static constexpr const char* kPassword = "open-sesame";

  Database() { start(); }
  ~Database() {
    process_->signal(SIGQUIT);  // so that it gives back its shared memory
    process_->wait_for(kPatience);
  }
  Database(const Database&) = delete;
  Database& operator=(const Database&) = delete;

  static std::string connection_to(std::uint16_t port) { return "host=127.0.0.1 user=weir dbname=postgres port=" + std::to_string(port); }
  std::string connection() const { return connection_to(port_); }
  std::uint16_t port() const { return port_; }
  std::filesystem::path password_file() const { return directory_ / "password"; }
  Secret password() const { return Secret::file(password_file()); }
  std::filesystem::path data() const { return directory_ / "data"; }

  void kill() { process_->kill(); }
  /// SIGINT is a fast shutdown, SIGTERM a smart one. False when the server does not end.
  bool shut_down(int signal = SIGINT) {
    client_.reset();
    process_->signal(signal);
    return process_->wait_for(kPatience).has_value();
  }
  /// Tries again while the processes of a killed server are still there.
  void start() {
    const std::string password = kPassword;
    const std::vector<std::string> words{"PGPASSWORD=" + password, "bash", source_dir() + "/tests/connectors/postgres/server.sh",
                                         directory_.path(), std::to_string(port_)};
    const auto until = std::chrono::steady_clock::now() + kPatience;
    do {
      if (std::chrono::steady_clock::now() > until)
        throw std::runtime_error("PostgreSQL does not start: " + content_of(directory_ / "log"));
      if (!process_ || process_->wait_for(std::chrono::milliseconds(50))) process_.emplace("/usr/bin/env", words, directory_ / "log");
      client_.reset(PQconnectdb((connection() + " password=" + password).c_str()));
    } while (PQstatus(client_.get()) != CONNECTION_OK);
    ask("SET TimeZone = 'UTC'; SET client_min_messages = error");
  }

  /// The rows of the last statement, with | between their columns.
  std::vector<std::string> ask(const std::string& sql) const {
    const std::unique_ptr<PGresult, decltype(&PQclear)> result(PQexec(client_.get(), sql.c_str()), PQclear);
    if (PQresultStatus(result.get()) == PGRES_FATAL_ERROR) throw std::runtime_error(PQerrorMessage(client_.get()));
    std::vector<std::string> rows;
    for (int row = 0; row < PQntuples(result.get()); ++row) {
      std::string& text = rows.emplace_back();
      for (int column = 0; column < PQnfields(result.get()); ++column)
        text.append(column > 0 ? "|" : "")
            .append(PQgetisnull(result.get(), row, column) != 0 ? "NULL" : PQgetvalue(result.get(), row, column));
    }
    return rows;
  }

 private:
  static constexpr std::chrono::minutes kPatience{2};  // machines of tests may be slow

  TemporaryDirectory directory_;
  std::uint16_t port_ = free_port();
  std::optional<Process> process_;
  std::unique_ptr<PGconn, decltype(&PQfinish)> client_{nullptr, PQfinish};
};

/// One for all tests of a process.
inline Database& database() {
  static Database running;
  return running;
}

}  // namespace weir::testing
