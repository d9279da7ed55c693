// The parsers of the binary log and of DDL, on seeded mutations of what a real server has logged.
#include <doctest/doctest.h>

#include <random>

#include <weir/base/hex.hpp>
#include <weir/base/mapped.hpp>
#include <weir/mysql/binary_json.hpp>
#include <weir/mysql/image_decoder.hpp>
#include <weir/mysql/json_patch.hpp>
#include <weir/mysql/logged_statement.hpp>
#include <weir/mysql/table_syntax.hpp>
#include <weir/mysql/transaction_buffer.hpp>

#include "mysql/test_server.hpp"
#include "support/effort.hpp"
#include "support/seeds.hpp"

namespace weir::mysql::binlog {
namespace {

constexpr const char* kLoggedStatements = R"(
  CREATE TABLE mutated (id INT PRIMARY KEY, a DECIMAL(40, 12), b FLOAT, c DOUBLE, d BIT(11), e TIME(3), f DATETIME(6), g TIMESTAMP(1) NULL,
    h DATE, i YEAR, j CHAR(90), k VARCHAR(9) CHARSET utf16, l TEXT, m ENUM('a', 'b'), n SET('a', 'b'), o JSON, p POINT, q BINARY(16));
  BEGIN;
  INSERT INTO mutated VALUES (1, -1.5, 2, 3, 4, '-1:2:3', NOW(), NOW(), '2024-02-29', 2000, 'é', 'ü', REPEAT('x', 260), 2, 3,
    JSON_OBJECT('a', JSON_ARRAY(1, 2.5, 1e30, NOW(), 'text', 100000)), POINT(1, 2), 'b');
  SAVEPOINT s; UPDATE mutated SET id = 2; COMMIT;
  XA START 'x'; DELETE FROM mutated; XA END 'x'; XA PREPARE 'x'; XA COMMIT 'x';
  ALTER TABLE mutated ADD r INT DEFAULT -1 AFTER a, CHANGE b s TEXT(9) FIRST, DROP c, ADD FOREIGN KEY (r) REFERENCES mutated (id);
  RENAME TABLE mutated TO mutated2; DROP TABLE mutated2;)";

/// A file without checksums that has the statements twice, the second time compressed.
std::vector<std::string> logged_events() {
  testing::TestMySql& server = testing::test_mysql();
  const StopSignal stop;
  Connection connection(server.server(), stop);
  connection.run(
      "SET GLOBAL binlog_checksum = NONE, GLOBAL binlog_row_metadata = FULL, @master_binlog_checksum = 'CRC32', @mariadb_slave_capability "
      "= 4");
  const std::string file = *connection.run("SHOW BINARY LOGS").back().at(0);
  const std::string compress =
      connection.is_mariadb() ? "SET GLOBAL log_bin_compress = " : "SET gtid_next = 'AUTOMATIC:tag', binlog_transaction_compression = ";
  connection.run(kLoggedStatements + compress + "ON;" + kLoggedStatements + compress + "OFF");
  connection.send_command(18, *parse_hex("04000000010099000000") + file);  // ends with the log
  std::vector<std::string> events;
  for (auto packet = connection.read_packet(); packet.starts_with('\0'); packet = connection.read_packet())
    events.emplace_back(packet.substr(1));
  server.ask("SET GLOBAL binlog_checksum = DEFAULT, GLOBAL binlog_row_metadata = DEFAULT");
  return events;
}

class WholeDecoder {
 public:
  /// Returns the number of row images.
  std::size_t decode(const std::vector<std::string>& events) {
    EventReader reader;
    TransactionBuffer buffer;
    for (const std::string& bytes : events) {
      reader.feed(bytes);
      while (const auto event = reader.next()) {
        if (event->type == EventType::MariaGtidList) server_.is_mariadb = true;
        if (event->type == EventType::MariaGtidList) GtidSet::decode_mariadb(event->body).text();
        if (event->type == EventType::PreviousGtids) GtidSet::decode_mysql(event->body).text();
        buffer.add(*event);
        decode(*event);
      }
    }
    return images_;
  }

 private:
  void decode(const Event& event) {
    if (event.is_query()) apply(parse_query(event));
    if (event.type == EventType::TableMap) {
      const auto columns = parse_columns(parse_table_map(event), server_.is_mariadb ? Dialect::MariaDb : Dialect::MySql);
      decoder_.emplace(mapped(columns, [&](const LoggedColumn& column) {
        return ImageColumn{column, true, column.name == "q" ? CharContent::Address : CharContent::Text,
                           column.name == "k" ? &utf16_ : &gb18030_};
      }));
    }
    if (!event.has_rows() || !decoder_) return;
    std::string row;
    for (RowImages rows = parse_rows(event); !rows.images.rest.empty(); ++images_) decoder_->decode(rows.images, row);
  }

  void apply(const Query& query) {
    using enum cdc::TableOperation::Kind;
    const cdc::StatementContext context{server_, "shop", query.sql_mode};
    for (const cdc::TableOperation& operation : table_operations(query.text, context)) {
      if (operation.kind == Create) schema_ = created_schema(operation.name, {operation.clauses}, context, "utf8mb4_bin");
      if (operation.kind == Alter) schema_ = altered_schema(operation.name, {operation.clauses}, context, schema_).schema;
      schema_.definition(operation.name);
    }
  }

  cdc::ServerDialect server_{.character_sets = {{"utf8mb4", {"utf8mb4_bin", 4}}, {"utf16", {"utf16_bin", 4}}}};
  cdc::TableSchema schema_;
  CharacterSet utf16_{"utf16", {}};
  CharacterSet gb18030_{"gb18030", std::identity()};
  std::optional<ImageDecoder> decoder_;
  std::size_t images_ = 0;
};

void mutate_bytes(std::string& bytes, std::mt19937_64& random) {
  for (auto count = 1 + random() % 3; count > 0 && !bytes.empty(); --count) {
    const std::size_t at = random() % bytes.size();
    if (random() % 4 == 0) bytes.erase(at, 1 + random() % 30);
    else bytes[at] = random() % 2 == 0 ? static_cast<char>(random()) : "\xff\xfe\1(),'`"[random() % 9];
  }
  bytes.shrink_to_fit();  // so that a sanitizer sees a read past the end
}

TEST_CASE("a mutated binary log is decoded or rejected") {
  const std::vector<std::string> events = logged_events();
  REQUIRE(WholeDecoder().decode(events) == 8);
  const testing::Seeds seeds(testing::effort(1'000, 100'000));
  std::size_t rejected = 0;
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    INFO("WEIR_SEED=", seed);
    std::mt19937_64 random(seed);
    std::vector<std::string> mutated(events.begin(), events.end());
    std::string& event = mutated[random() % mutated.size()];
    mutate_bytes(event, random);
    std::string size;
    append_little(size, event.size(), 4);
    if (event.size() > 13) event.replace(9, 4, size);
    try {
      WholeDecoder().decode(mutated);
    } catch (const PermanentFailure&) {
      ++rejected;
    }
  }
  CHECK((seeds.replay || (rejected > 0 && rejected < seeds.count)));

  std::vector<std::string> unknown = events;
  unknown.back()[4] = 99;
  CHECK_THROWS_WITH(WholeDecoder().decode(unknown), doctest::Contains("unknown type 99"));
  unknown.front().back() ^= 1;
  CHECK_THROWS_WITH(WholeDecoder().decode(unknown), doctest::Contains("wrong checksum"));
}

TEST_CASE("binary JSON is printed, and a document that contains itself is rejected") {
  std::string text;
  append_binary_json(text, *parse_hex("00010018000b000100020c006102000c0005ffff0c0a000122"));
  CHECK(text == R"({"a": [-1, "\""]})");
  CHECK_THROWS_AS(append_binary_json(text, *parse_hex("0202000a00020000020000")), MalformedEvent);
}

TEST_CASE("the differences of a JSON value are applied, and mutated ones are applied or rejected") {
  const auto difference = [](char operation, const std::string& path) {
    const std::string seven = operation == 2 ? "" : *parse_hex("03050700");
    return std::string{operation, static_cast<char>(path.size())} + path + seven;
  };
  const std::string before = R"({"a": [1, "],", {"b": 2}], "c\"d": {}})";
  const std::string differences = difference(0, "$.a[last].b") + difference(2, "$.a[0]") + difference(1, "$.a[9]") +
                                  difference(1, R"($."c\"d".e)") + difference(1, "$.zz");
  CHECK(patched_json(before, differences) == R"({"a": ["],", {"b": 7}, 7], "zz": 7, "c\"d": {"e": 7}})");
  const testing::Seeds seeds(testing::effort(5'000, 500'000));
  std::size_t rejected = 0;
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    INFO("WEIR_SEED=", seed);
    std::mt19937_64 random(seed);
    std::string mutated = differences;
    mutate_bytes(mutated, random);
    try {
      patched_json(before, mutated);
    } catch (const MalformedEvent&) {
      ++rejected;
    }
  }
  CHECK((seeds.replay || (rejected > 0 && rejected < seeds.count)));
}

TEST_CASE("sets of GTIDs merge their intervals and keep their tags") {
  const std::string uuid = "3e11fa47-71ca-11e1-9e33-c80aa9429562";
  const GtidSet set = GtidSet::parse(uuid + ":7:1-3:Blue:2,\n" + uuid + ":4-5").value();
  CHECK(set.text() == uuid + ":1-5:7," + uuid + ":blue:2");
  CHECK(GtidSet::decode_mysql(set.encode_mysql()).text() == set.text());
  CHECK(set.contains(*GtidSet::parse(uuid + ":2-5")));
  CHECK(!set.contains(*GtidSet::parse(uuid + ":5-7")));
  CHECK(GtidSet::parse("0-2-9,1-1-4")->contains(*GtidSet::parse("0-1-8")));
  for (const std::string& malformed : {uuid + ":0", uuid + ":3-2", std::string("0-1"), std::string("0-1-2'")})
    CHECK(!GtidSet::parse(malformed));
}

}  // namespace
}  // namespace weir::mysql::binlog
