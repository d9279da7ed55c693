// PostgreSQL for the contract test. Its tables take a row twice without complaint, and keep the order of arrival.
#pragma once

#include "contract/contract.hpp"
#include "postgres/database.hpp"

namespace weir::testing {

class ContractDatabase final : public ContractServer {
 public:
  /// A replication slot only moves forward.
  static ContractTerms source_terms() {
    return {.job = "postgres_contract", .password = Database::kPassword, .keeps_order = true, .goes_back = false, .can_start_now = true};
  }
  static ContractTerms sink_terms() {
    return {.job = "postgres_contract",
            .password = Database::kPassword,
            .keeps_order = true,
            .refused_bytes = 2'000,
            .refused_column = "column 'text'"};
  }

  Relay& relay() override { return relay_; }
  void kill() override { database().kill(); }
  void start() override { database().start(); }
  void create(const std::string& place) override {
    database().ask("CREATE TABLE " + place + " (arrival bigserial PRIMARY KEY, n bigint, key bigint, text text); ALTER TABLE " + place +
                   " REPLICA IDENTITY FULL");
  }
  void put(const std::string& place, const std::vector<ContractRow>& rows) override {
    std::string sql = "INSERT INTO " + place + " (n, key, text) VALUES ";
    for (const ContractRow& row : rows) sql += "(" + std::to_string(row.n) + "," + std::to_string(row.key) + ",$$" + row.text + "$$),";
    sql.pop_back();
    database().ask(sql);
  }
  std::vector<ContractRow> get(const std::string& place) override {
    std::vector<ContractRow> rows;
    for (const std::string& json : database().ask("SELECT to_json(t) FROM " + place + " t ORDER BY arrival"))
      rows.push_back(row_of_json(json));
    return rows;
  }

  void refuse_long_texts(const std::string& place) override { database().ask("ALTER TABLE " + place + " ALTER text TYPE varchar(100)"); }

  /// Puts a table in its place whose file is /dev/full.
  bool fill(const std::string& place) override {
    database().ask("BEGIN; ALTER TABLE " + place + " RENAME TO roomy; CREATE TABLE " + place + " (n bigint, key bigint, text text)");
    const auto file = database().data() / database().ask("SELECT pg_relation_filepath('" + place + "')").at(0);
    std::filesystem::remove(file);
    std::filesystem::create_symlink("/dev/full", file);
    database().ask("COMMIT");
    return true;
  }
  void make_room(const std::string& place) override { database().ask("DROP TABLE " + place + "; ALTER TABLE roomy RENAME TO " + place); }

  bool put_bad_row(const std::string& place) override {
    database().ask("INSERT INTO " + place + " DEFAULT VALUES");
    return true;
  }
  bool replace(const std::string& place) override {
    database().ask("DROP TABLE " + place);
    create(place);
    return true;
  }

 private:
  Relay relay_{database().port()};
};

}  // namespace weir::testing
