#include "daemon.hpp"

#include <weir/wire/routes.hpp>

namespace weir::testing::cluster {

Daemon::Daemon(World& its_world, Host& its_host) : world(its_world), host(its_host) {
  process.after(world.time.between(0, 1000),
                [this] { process.every(kHeartbeat / MemberProtocol::kTicksPerHeartbeat, [this] { tick(); }); });
}

void Daemon::crash() {
  process.end();
  coordinator_.crash();
  workers_.kill_all();
  world.network.close_all(process);
}

void Daemon::on_disconnected(ClusterNodeId node) {
  if (coordinator_.leads()) note("is disconnected from node ", node);
  for (auto& [job, store] : stores_) store.on_disconnected(node);
}

ClusterNodeId Daemon::leader() const {
  const std::string& address = members_.protocol().leader().address();
  return address.empty() ? 0 : std::stoull(address);
}

void Daemon::tick() {
  members_.tick();
  workers_.start_those_due();
  if (Disk& disk = host.machine.other_disk; disk_watch_.tick(now()))
    disk.sync(process.bind([this, &disk] { disk_watch_.on_probed(disk.is_full() ? full_disk_error() : Result<void>()); }));
  if (ticks_++ % MemberProtocol::kTicksPerHeartbeat != 0) return;
  to_leader(message::make_packet(0, 0, disk_watch_.report()));
  post(leader(), [from = id, revision = members_.revision()](Daemon& peer) {
    if (peer.coordinator_.leads()) peer.coordinator_.on_entries_held(from, revision);
  });
  members_.call();
  for (auto& [job, store] : stores_) store.tick();
}

void Daemon::send(ClusterNodeId to, message::Packet packet) {
  post(to, [from = id, packet = std::move(packet)](Daemon& peer) { peer.on_packet(from, packet); });
}

void Daemon::on_packet(ClusterNodeId from, const message::Packet& packet) {
  if (wire::is_for_leader(packet.kind)) return coordinator_.on_packet(from, packet);
  if (!members_.protocol().leads(from)) return note("drops ", packet.kind, " from node ", from, ", which is not its leader");
  if (wire::is_for_store(packet.kind)) store(packet.job).on_packet(from, packet);
  else workers_.on_packet(packet);
}

}  // namespace weir::testing::cluster
