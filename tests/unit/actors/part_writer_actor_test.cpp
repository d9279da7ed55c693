// A worker's checkpoint writer, with the test as task and as daemon.
#include <doctest/doctest.h>

#include <chrono>
#include <optional>
#include <string>

#include <caf/all.hpp>

#include <weir/actors/messages.hpp>
#include <weir/actors/part_writer_actor.hpp>
#include <weir/actors/remote_messages.hpp>
#include <weir/weir.hpp>
#include <weir/wire/control.hpp>

using namespace weir;

namespace {

constexpr std::chrono::seconds kPatience(60);  // bounds a hung run; no test waits for it to pass

std::shared_ptr<const Plan> one_task() {
  Pipeline pipeline("job");
  Collected<std::int64_t> rows;
  pipeline.source("numbers", collection(std::vector<std::int64_t>{})).sink("rows", rows);
  return std::make_shared<const Plan>(Plan::make(std::move(pipeline.graph()), {}));
}

StateChunk chunk_of(std::size_t bytes) {
  StateChunk chunk{"names", ChunkKind::Entries, "text", Columns(Codec<std::string>::columns)};
  Codec<std::string>::write(chunk.block, 0, std::string(bytes, 'x'));
  chunk.block.rows = 1;
  return chunk;
}

}  // namespace

TEST_CASE("an entry that is too large for a message fails its checkpoint, with its table and size") {
  caf::actor_system_config config;
  caf::actor_system system(config);
  caf::scoped_actor self(system);
  const auto plan = one_task();
  const auto writer = self->spawn(part_writer_actor, PartWriterOptions{1, 1, plan, 1, caf::actor(self)});
  self->send(writer, message::Keepers{1, {1}});
  self->send(writer, message::StoreChunk{1, 0, 0, 1, std::make_shared<StateChunk>(chunk_of(250 << 20))});
  self->send(writer, message::SnapshotDone{1, 0, 1, SnapshotMode::Full});
  std::optional<message::Packet> said;
  while (!said) {
    self->receive([](const message::Taken&) {}, [&](const message::Packet& packet) { said = packet; },
                  caf::after(kPatience) >> [] { FAIL("the writer says nothing"); });
  }
  CHECK(said->kind == name_of<wire::StoringFailed>());
  message::on<wire::StoringFailed>(*said, [&](const wire::StoringFailed& failed) {
    const std::string where = "table 'names' of " + plan->task_name(0) + ": ";
    CHECK_MESSAGE(failed.message.find(where + "a chunk of state entries has 250 MiB") == 0, failed.message);
  });
  self->send_exit(writer, caf::exit_reason::user_shutdown);
}

TEST_CASE("what one task of many may have waiting goes to the store without the others' parts") {
  caf::actor_system_config config;
  caf::actor_system system(config);
  caf::scoped_actor self(system);
  const auto writer = self->spawn(part_writer_actor, PartWriterOptions{1, 1, one_task(), 64, caf::actor(self)});
  self->send(writer, message::Keepers{1, {1}});
  self->send(writer, message::StoreChunk{1, 0, 0, 1, std::make_shared<StateChunk>(chunk_of(1 << 20))});
  self->receive([](const message::Packet& packet) { CHECK(packet.kind == name_of<wire::StoreParts>()); },
                caf::after(kPatience) >> [] { FAIL_CHECK("the writer waits for more, and the task for the writer"); });
  self->send_exit(writer, caf::exit_reason::user_shutdown);
}
