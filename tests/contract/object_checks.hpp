// What sources and sinks of all object stores do beyond the contract. `sink_at(place)` describes a sink that writes there.
#pragma once

#include <doctest/doctest.h>

#include <weir/objects/object_sink.hpp>
#include <weir/objects/object_source.hpp>

#include "contract/driven.hpp"
#include "contract/object_server.hpp"

namespace weir::testing {

/// Rows of 100 kB, so that few of them fill pieces and blocks.
inline std::vector<ContractRow> wide_rows(std::int64_t first, std::int64_t end) {
  std::vector<ContractRow> rows = contract_rows(first, end);
  for (ContractRow& row : rows) row.text.append(100'000, static_cast<char>('a' + row.n % 26));
  return rows;
}

template <class T, class Server>
ObjectSource<T, Server> source_at(const ObjectSink<Server>& sink) {
  return {.server = sink.server, .path = sink.directory};
}

void check_large_part(ObjectContractServer& server, const auto& sink_at) {
  server.create("large");
  auto sink = sink_at("large");
  sink.format = RowFormat::Csv;
  const auto odd = sink.partitioned_by([](const ContractRow&) { return "day=1, 2/ü +%41?#;"; });
  Stored stored;
  {
    DrivenSink<ContractRow> dying(odd);
    dying.write(wide_rows(0, 120));
    dying.write(wide_rows(120, 130));  // waits until a piece is up
    stored = dying.snapshot();
    dying.write(wide_rows(130, 280));
    dying.write({});
    CHECK(server.visible_names("large").empty());
  }
  DrivenSink<ContractRow>(odd, stored).await([&] { return server.visible_names("large").size() == 1; });
  CHECK(server.visible_names("large")[0].starts_with("day=1, 2/ü +%41?#;/part-"));
  // A second restore finds the part complete.
  DrivenSink<ContractRow>(sink, stored).publish(wide_rows(130, 131)).await([&] { return server.visible_names("large").size() == 2; });

  auto source = source_at<ContractRow>(sink_at("large"));
  source.format = RowFormat::Csv;
  source.side_by_side = 1;
  stored.clear();
  for (const auto& [first, end] : {std::pair(0, 3), std::pair(3, 70)}) {
    DrivenSource reader(source, stored);
    CHECK(reader.read(static_cast<std::size_t>(end - first)) == wide_rows(first, end));
    stored = reader.snapshot();
  }
  CHECK(DrivenSource(source, stored).read() == wide_rows(70, 131));
  server.put_object("large", server.visible_names("large")[0], "n,key,text\n");
  WEIR_CHECK_REFUSED("was changed while it was read", DrivenSource(source, stored).read());
}

void check_names_and_bad_rows(ObjectContractServer& server, const auto& sink_at) {
  server.create("names");
  for (const char* name : {"a.txt", "b &<'c>/d.txt", "e.log", "_SUCCESS", ".hidden.txt", "_temporary/f.txt"})
    server.put_object("names", name, name);
  server.put_object("names", "empty.txt", "");
  auto lines = source_at<std::string>(sink_at("names"));
  lines.side_by_side = 1;
  CHECK(DrivenSource(lines).read() == std::vector<std::string>{"a.txt", "b &<'c>/d.txt", "e.log"});
  lines.names = "*.log";
  CHECK(DrivenSource(lines).read() == std::vector<std::string>{"e.log"});
  lines.names = "*.csv";
  WEIR_CHECK_REFUSED("has a name like '*.csv'", DrivenSource(lines).read());

  server.put_object("names", "bad.csv", "text,key,n\na,1,1\nb,2,two\n\"open,3,3\nd,4,4");
  auto rows = source_at<ContractRow>(sink_at("names"));
  rows.path += "bad.csv";
  rows.format = RowFormat::Csv;
  WEIR_CHECK_REFUSED("/names/bad.csv:3:5: ", DrivenSource(rows).read());
  rows.errors.rows = BadRows::Skip;
  CHECK(DrivenSource(rows).read() == std::vector<ContractRow>{{1, 1, "a"}, {4, 4, "d"}});
}

void check_rolling(ObjectContractServer& server, const auto& sink_at) {
  server.create("rolled");
  auto sink = sink_at("rolled");
  sink.roll_bytes = 250'000;
  DrivenSink<ContractRow>(sink).publish(wide_rows(0, 7)).await([&] { return server.get("rolled").size() == 7; });
  CHECK(server.visible_names("rolled").size() == 3);
  WEIR_CHECK_REFUSED("cannot be a partition", DrivenSink<ContractRow>(sink.partitioned_by(&ContractRow::text)).write({{0, 0, "../up"}}));
}

void check_objects(ObjectContractServer& server, const auto& sink_at) {
  SUBCASE("a large part ends where its checkpoint has it and is read on from any row") { check_large_part(server, sink_at); }
  SUBCASE("objects are chosen by name and their bad rows are named") { check_names_and_bad_rows(server, sink_at); }
  SUBCASE("parts roll by size and stay in their directory") { check_rolling(server, sink_at); }
}

}  // namespace weir::testing
