// A node's store: whom it answers, and when. The test is the leader and the disk's thread.
#include <doctest/doctest.h>

#include <chrono>
#include <filesystem>
#include <future>
#include <optional>
#include <string>
#include <vector>

#include <caf/all.hpp>

#include <weir/actors/long_packets.hpp>
#include <weir/actors/remote_messages.hpp>
#include <weir/actors/store_actor.hpp>
#include <weir/base/bytes.hpp>
#include <weir/wire/control.hpp>

#include "support/checkpoint_samples.hpp"
#include "support/temporary_directory.hpp"

using namespace weir;
using weir::testing::TemporaryDirectory;

namespace {

constexpr std::chrono::seconds kPatience(60);  // bounds a hung run; no test waits for it to pass

/// Work of the disk's thread that goes no further before it is let.
class Gate {
 public:
  explicit Gate(SerialThread& disk) {
    disk.run([this] {
      reached_.set_value();
      opened_.get_future().wait();
    });
  }
  void await() { REQUIRE(reached_.get_future().wait_for(kPatience) == std::future_status::ready); }
  void open() { opened_.set_value(); }

 private:
  std::promise<void> reached_;
  std::promise<void> opened_;
};

/// The store of job 1, which has a checkpoint without parts.
class Bench {
 public:
  Bench() : system_(config_), leader_(system_) {
    StoreActorOptions options;
    options.node = 1;
    options.job = 1;
    options.directory = directory_ / "jobs" / "1";
    options.disk = &disk_;
    options.others = std::make_shared<const NodeActors>();
    store_ = system_.spawn(store_actor, std::move(options));
  }
  ~Bench() {
    caf::anon_send_exit(store_, caf::exit_reason::user_shutdown);
    leader_->wait_for(store_);
    disk_.stop();
  }

  std::filesystem::path place(const std::string& name) const { return directory_ / name; }
  SerialThread& disk() { return disk_; }

  void wants_savepoint(const std::string& name) {
    const std::string manifest(as_text(encode(testing::sample_manifest(7, {}))));
    say(wire::ExportSavepoint{manifest, place(name).string()});
  }
  /// Until the store has taken in all that was said before; whether it said meanwhile that a savepoint is there.
  bool told_of_savepoint() {
    say(wire::StoreParts{1, {1}, {}});
    return next_kind() == name_of<wire::SavepointWritten>() && next_kind() == name_of<wire::PartsStored>();
  }
  /// What comes next of the store.
  std::string next_kind() {
    std::optional<std::string> kind;
    leader_->receive([&](const message::Packet& packet) { kind = packet.kind; }, caf::after(kPatience) >> [] {});
    REQUIRE(kind);
    return *kind;
  }

 private:
  template <NamedRecord M>
  void say(const M& content) {
    leader_->send(store_, message::make_packet(1, 1, content));
  }

  const TemporaryDirectory directory_;
  SerialThread disk_;
  caf::actor_system_config config_;
  caf::actor_system system_;
  caf::scoped_actor leader_;
  caf::actor store_;
};

/// The stores of job 1 on node 1 and node 2. The test is a worker on node 1 and, if there is no second store, node 2.
class TwoNodes {
 public:
  enum class Second : std::uint8_t { Store, Played };

  explicit TwoNodes(Second second) : system_(config_), worker_(system_), other_(system_) {
    first_ = store(1);
    if (second == Second::Store) second_ = store(2);
    worker_->send(first_, message::OtherNodes{std::make_shared<const NodeActors>(NodeActors{{2, second_ ? second_ : caf::actor(other_)}})});
    if (second_) worker_->send(second_, message::OtherNodes{std::make_shared<const NodeActors>(NodeActors{{1, first_}})});
  }
  ~TwoNodes() {
    for (const caf::actor& store : {first_, second_}) {
      if (!store) continue;
      caf::anon_send_exit(store, caf::exit_reason::user_shutdown);
      worker_->wait_for(store);
    }
    disk_.stop();
  }

  template <NamedRecord M>
  void ask(const M& content) {
    worker_->send(first_, message::make_packet(1, 1, content));
  }
  template <NamedRecord M>
  M answer() {
    return receive<M>(worker_);
  }
  /// Until the first store has done all that it does because of what was said before.
  void settle() {
    ask(wire::StoreParts{99, {1}, {}});
    CHECK(answer<wire::PartsStored>().request == 99);
  }
  SerialThread& disk() { return disk_; }
  template <NamedRecord M>
  M asked_of_other() {
    return receive<M>(other_);
  }
  /// What has come to the node that the test plays, and nothing more.
  std::vector<message::Packet> arrived() {
    std::vector<message::Packet> packets;
    for (bool more = true; more;) {
      other_->receive([&](const message::Packet& packet) { packets.push_back(packet); },
                      caf::after(std::chrono::seconds(0)) >> [&] { more = false; });
    }
    return packets;
  }
  template <NamedRecord M>
  void answer_as_other(const M& content) {
    other_->send(first_, message::make_packet(1, 1, content));
  }

 private:
  caf::actor store(ClusterNodeId node) {
    StoreActorOptions options;
    options.node = node;
    options.job = 1;
    options.directory = directory_ / std::to_string(node) / "1";
    options.disk = &disk_;
    options.others = std::make_shared<const NodeActors>();
    return system_.spawn(store_actor, std::move(options));
  }

  template <NamedRecord M>
  static M receive(caf::scoped_actor& self) {
    std::optional<M> content;
    self->receive([&](const message::Packet& packet) { message::on<M>(packet, [&](const M& m) { content = m; }); },
                  caf::after(kPatience) >> [] {});
    REQUIRE(content);
    return *content;
  }

  const TemporaryDirectory directory_;
  SerialThread disk_;
  caf::actor_system_config config_;
  caf::actor_system system_;
  caf::scoped_actor worker_;
  caf::scoped_actor other_;
  caf::actor first_;
  caf::actor second_;
};

wire::PartBytes large_part() {
  wire::PartBytes part{.checkpoint = 1, .node = 2, .index = 3, .sequence = 4, .bytes = std::string(5'000'000, ' ')};
  for (std::size_t i = 0; i < part.bytes.size(); ++i) part.bytes[i] = static_cast<char>(i * i % 251);
  return part;
}

}  // namespace

TEST_CASE("a large part goes to another node in pieces, between which there is room for others' messages") {
  TwoNodes nodes(TwoNodes::Second::Played);
  const wire::PartBytes part = large_part();
  nodes.ask(wire::StoreParts{7, {2}, {part}});
  std::optional<message::Packet> whole;
  PacketJoiner joiner;
  while (!whole) {
    nodes.settle();
    const auto packets = nodes.arrived();
    std::size_t bytes = 0;
    for (const message::Packet& packet : packets) {
      CHECK(packet.bytes.size() <= 1 << 20);
      bytes += packet.bytes.size();
      message::on<wire::PacketPiece>(packet, [&](const wire::PacketPiece& piece) {
        whole = joiner.add(packet, piece);
        nodes.answer_as_other(wire::PieceTaken{piece.bytes.size()});
      });
    }
    REQUIRE(bytes > 0);
    CHECK(bytes <= 3 << 20);
  }
  message::on<wire::StoreParts>(*whole, [&](const wire::StoreParts& parts) {
    REQUIRE(parts.parts.size() == 1);
    CHECK(parts.parts.front().bytes == part.bytes);
    nodes.answer_as_other(wire::PartsStored{parts.request, "", 0});
  });
  const auto stored = nodes.answer<wire::PartsStored>();
  CHECK(stored.request == 7);
  CHECK(stored.error.empty());
}

TEST_CASE("a large part that another node keeps is read as it was stored") {
  TwoNodes nodes(TwoNodes::Second::Store);
  const wire::PartBytes part = large_part();
  nodes.ask(wire::StoreParts{7, {2}, {part}});
  CHECK(nodes.answer<wire::PartsStored>().error.empty());
  nodes.ask(wire::ReadParts{8, {{part.checkpoint, part.node, part.index, part.sequence}}, true});
  const auto read = nodes.answer<wire::PartsRead>();
  CHECK_MESSAGE(read.error.empty(), read.error);
  REQUIRE(read.parts.size() == 1);
  CHECK(read.parts.front().bytes == part.bytes);
}

TEST_CASE("a read that waits for a hung disk is answered by another node") {
  std::optional<Gate> gate;  // outlives the disk's thread
  TwoNodes nodes(TwoNodes::Second::Played);
  gate.emplace(nodes.disk());
  nodes.ask(wire::ReadParts{8, {{1, 2, 3, 4}}, true});
  nodes.answer_as_other(wire::PartsRead{nodes.asked_of_other<wire::ReadParts>().request, {{1, 2, 3, 4, "replica"}}, ""});
  const auto read = nodes.answer<wire::PartsRead>();
  gate->open();
  REQUIRE(read.parts.size() == 1);
  CHECK(read.parts.front().bytes == "replica");
}

TEST_CASE("a savepoint that is wanted while another is written is told of when it is there, and not before") {
  Bench bench;
  Gate first(bench.disk());
  bench.wants_savepoint("before");
  CHECK_FALSE(bench.told_of_savepoint());
  Gate second(bench.disk());  // behind the first one's work
  bench.wants_savepoint("now");
  first.open();
  second.await();
  CHECK_FALSE(bench.told_of_savepoint());
  second.open();
  CHECK(bench.next_kind() == name_of<wire::SavepointWritten>());
  CHECK(std::filesystem::exists(bench.place("now")));
}
