// Control messages as bytes and back.
#include <doctest/doctest.h>

#include <weir/base/bytes.hpp>
#include <weir/wire/control.hpp>
#include <weir/wire/job_change_codec.hpp>
#include <weir/wire/legacy_changes.hpp>
#include <weir/wire/message.hpp>

using namespace weir;

TEST_CASE("a message comes as it was sent") {
  const wire::Refused sent{"of another cluster", 7};
  const auto read = wire::decode<wire::Refused>(wire::encode(sent));
  REQUIRE(read.ok());
  CHECK(read->why == sent.why);
  CHECK(read->over == sent.over);
}

TEST_CASE("a message that says all by its name has no fields, and bytes nonetheless") {
  const std::string bytes = wire::encode(wire::KillWorker{});
  CHECK_FALSE(bytes.empty());
  CHECK(wire::decode<wire::KillWorker>(bytes).ok());
}

TEST_CASE("bytes that are no message, or another one, are an error") {
  CHECK_FALSE(wire::decode<wire::Refused>("nonsense").ok());
  CHECK_FALSE(wire::decode<wire::KillWorker>("").ok());
  CHECK_FALSE(wire::decode<wire::KillWorker>("nonsense").ok());
  CHECK_FALSE(wire::decode<wire::KillWorker>(wire::encode(wire::FetchBundle{"", 0})).ok());
  CHECK_FALSE(wire::decode<wire::FetchBundle>(wire::encode(wire::KillWorker{})).ok());
}

namespace later_release {

enum class Zone : std::uint8_t { Unknown, North, East, West };
WEIR_ENUM(Zone, Unknown, North, East, West);

struct Member {
  Zone zone = Zone::East;
  std::string address = {};
  std::uint64_t node = 0;
};
WEIR_RECORD(Member, zone, address, node);

struct Heartbeat {
  std::uint64_t incarnation = 0;
  std::string leader = {};
  std::uint64_t lease_ms = 500;
  std::uint64_t term = 0;
  std::vector<Member> members = {};
  bool draining = false;
};
WEIR_RECORD(Heartbeat, incarnation, leader, lease_ms, term, members, draining);

struct Lease {
  std::string holder = {};
  std::vector<Zone> zones = {};
};
WEIR_RECORD(Lease, holder, zones);

}  // namespace later_release

namespace earlier_release {

enum class Zone : std::uint8_t { Unknown, West };
WEIR_ENUM(Zone, Unknown, West);

struct Lease {
  std::vector<Zone> zones = {};
};
WEIR_RECORD(Lease, zones);

/// Returns the part of a message that a node of protocol 5 reads.
inline std::string head_of(const std::string& message) {
  return std::string(as_text(pack(unpack(as_span(message)).or_throw()).or_throw()));
}

}  // namespace earlier_release

TEST_CASE("a message gains fields at any position and depth, and its head keeps the bytes of protocol 5") {
  const std::string later = wire::encode(later_release::Heartbeat{1, "a", 70, 2, {{later_release::Zone::West, "b", 3}}, true});
  const std::string today = wire::encode(wire::Heartbeat{1, "a", 2, {{3, "b"}}, true});
  CHECK(earlier_release::head_of(later) == earlier_release::head_of(today));
  CHECK(wire::encode(wire::decode<wire::Heartbeat>(later).or_throw()) == today);
  CHECK(wire::encode(wire::decode<later_release::Heartbeat>(later).or_throw()) == later);
  const auto with_defaults = wire::decode<later_release::Heartbeat>(today).or_throw();
  CHECK(with_defaults.lease_ms == 500);
  CHECK(with_defaults.members.at(0).zone == later_release::Zone::East);
  CHECK(with_defaults.members.at(0).node == 3);
}

TEST_CASE("the symbols of an enum in a message match by name, and an unknown one becomes 0") {
  const std::string bytes = wire::encode(later_release::Lease{"a", {later_release::Zone::West, later_release::Zone::North}});
  const std::vector expected{earlier_release::Zone::West, earlier_release::Zone::Unknown};
  CHECK(wire::decode<earlier_release::Lease>(bytes).or_throw().zones == expected);
  CHECK_FALSE(wire::decode<wire::Open>(bytes).ok());
}

TEST_CASE("a damaged message with a schema never throws") {
  const std::string bytes = wire::encode(later_release::Heartbeat{.members = {{}, {}}});
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    for (const int bits : {1, 4, 0x7f}) {
      std::string damaged = bytes;
      damaged[at] = static_cast<char>(damaged[at] ^ bits);
      CHECK_NOTHROW((void)wire::decode<wire::Heartbeat>(damaged));
    }
    CHECK(wire::decode<wire::Heartbeat>(bytes.substr(0, at)).ok() == (at == earlier_release::head_of(bytes).size()));
  }
}

TEST_CASE("a worker gets its backfill from a leader of either protocol") {
  wire::StartWorker start;
  start.options = {{"own", "1"}};
  start.backfill = BackfillRun{{.requested = true, .rate = 9, .accepted = {"a;b"}}, 4, "hash", {{"x", ""}, {"y", "\\;"}}, 3, "disk"};
  for (const std::string& bytes : {wire::encode(start), earlier_release::head_of(wire::encode(start))}) {
    const auto read = wire::decode<wire::StartWorker>(bytes).or_throw();
    CHECK(read.options == start.options);
    CHECK(read.backfill == start.backfill);
  }
}

TEST_CASE("the log has the author, links and backfill of a change in the forms of both protocols") {
  PlanStep step;
  step.author = "alice";
  step.links = "0,,;";
  step.backfill = BackfillStep{{.requested = true, .retained = true}, {"a", "b"}, {"c"}, {}};
  const PlanStep older = wire::legacy::downgraded(step);
  CHECK(older.notes.at(0) == "requested by alice");
  CHECK(older.options.at("weir-catalog") == "0,,;");
  CHECK(older.options.at("weir.backfill") == "retained");
  CHECK(older.options.at("weir.backfill-dropped") == "a;b");
  CHECK(wire::decode_plan_step(wire::encode(older)) == step);
  step.backfill->choices.rebuild = {"view"};
  CHECK(wire::decode_plan_step(wire::encode(step)) == step);
}
