#include "store.hpp"

#include <weir/actors/part_names.hpp>
#include <weir/wire/copy_messages.hpp>

#include "daemon.hpp"

namespace weir::testing::cluster {

Store::Store(Daemon& daemon, JobId job)
    : daemon_(daemon), job_(job), disk_(daemon.host.machine.store_disk), files_(daemon.host.jobs[job]) {}

// ---- requests ----

void Store::write(std::uint64_t attempt, const Parts& parts, const std::vector<ClusterNodeId>& keepers, Reply reply) {
  requests_[++last_request_] = {Request::Kind::Write, std::move(reply)};
  for (const ClusterNodeId node : keepers) {
    ask(last_request_, node, [attempt, parts](Store& keeper, const Reply& answer) {
      if (attempt < keeper.attempt_) return answer({.error = {"the attempt has already ended"}});
      keeper.attempt_ = attempt;
      keeper.write_here(parts, answer);
    });
    if (node != daemon_.id && daemon_.members().peer(node) == nullptr) return on_disconnected(node);
  }
}

void Store::read(const std::vector<ChunkId>& names, Reply reply) {
  requests_[++last_request_] = {Request::Kind::LocalRead, std::move(reply), {}, names};
  ask_for_parts(last_request_, daemon_.id);
  if (daemon_.disk_watch().is_hung()) ask_others(last_request_);
}

void Store::ask(std::uint64_t number, ClusterNodeId node, const std::function<void(Store&, const Reply&)>& work) {
  requests_.at(number).awaited.insert(node);
  daemon_.post(node, [this, number, work](Daemon& peer) {
    work(peer.store(job_), [this, number, &peer](const Answer& answer) {
      peer.post(daemon_.id, [this, number, from = peer.id, answer](const Daemon& asker) {
        if (&asker != &daemon_) return;
        deadlines_.progressed(from);
        on_answer(number, from, answer);
      });
    });
  });
}

void Store::ask_for_parts(std::uint64_t number, ClusterNodeId node) {
  ask(number, node, [names = requests_.at(number).missing](Store& holder, const Reply& answer) {
    holder.disk_.read(holder.daemon_.process.bind([&held = holder.files_.parts, names, answer] {
      Parts found;
      for (const ChunkId& name : names) {
        if (held.contains(name)) found.emplace(name, held.at(name));
      }
      answer({found});
    }));
  });
}

void Store::ask_others(std::uint64_t number) {
  if (requests_.at(number).kind != Request::Kind::LocalRead) return;
  requests_.at(number).kind = Request::Kind::GlobalRead;
  for (ClusterNodeId node = 1; node <= daemon_.world.options.nodes; ++node) {
    if (daemon_.members().peer(node) != nullptr) ask_for_parts(number, node);
  }
}

void Store::on_answer(std::uint64_t number, ClusterNodeId node, const Answer& answer) {
  const auto found = requests_.find(number);
  if (found == requests_.end()) return;
  Request& request = found->second;
  request.awaited.erase(node);
  const auto finish = [&](const Answer& result) { requests_.extract(found).mapped().reply(result); };
  if (request.kind == Request::Kind::Write) {
    if (request.awaited.empty() || !answer.error.message.empty()) finish(answer);
    return;
  }
  request.found.insert(answer.parts.begin(), answer.parts.end());
  std::erase_if(request.missing, [&](const ChunkId& name) { return answer.parts.contains(name); });
  if (request.missing.empty()) return finish({request.found});
  ask_others(number);
  if (request.awaited.empty())
    finish({request.found, {"part " + to_text(request.missing.front()) + " is not available on any running node"}});
}

void Store::stop_waiting(ClusterNodeId node, const Answer& why) {
  for (auto next = requests_.begin(); next != requests_.end();) {
    const auto& [number, request] = *next++;
    if (request.awaited.contains(node)) on_answer(number, node, why);
  }
}

void Store::tick() {
  std::set<ClusterNodeId> awaited;
  for (auto& [number, request] : requests_) {
    request.age += StoreDeadlines::kTick;
    if (request.age > StoreDeadlines::kHedgeAfter) ask_others(number);
    awaited.insert(request.awaited.begin(), request.awaited.end());
  }
  for (const auto& [node, waited] : deadlines_.tick(awaited))
    stop_waiting(node, {.error = {"a checkpoint store has made no progress", error_codes::kDiskTimeout}, .blamed = node});
}

// ---- the disk ----

void Store::write_here(const Parts& parts, const Reply& reply) {
  disk_.sync(daemon_.process.bind([this, parts, reply] {
    if (disk_.is_full()) return reply({.error = full_disk_error(), .blamed = daemon_.id});
    for (const auto& [name, state] : parts) files_.parts[name] = state;
    reply({});
  }));
}

void Store::change_files(Action change) { disk_.sync(daemon_.process.bind(std::move(change))); }

/// Deletes the older parts that the two newest checkpoints do not need.
void Store::keep(const Manifest& manifest) {
  if (!files_.kept.empty() && files_.kept.rbegin()->first >= manifest.checkpoint) return;
  files_.kept[manifest.checkpoint] = chunks_of({&manifest, 1});
  if (files_.kept.size() > 2) files_.kept.erase(files_.kept.begin());
  std::erase_if(files_.parts, [&](const auto& part) {
    const auto needs_it = [&](const auto& kept) { return std::ranges::binary_search(kept.second, part.first); };
    return part.first.checkpoint <= manifest.checkpoint && std::ranges::none_of(files_.kept, needs_it);
  });
}

void Store::on_packet(ClusterNodeId leader, const message::Packet& packet) {
  const auto decoded = [](const std::string& bytes) { return bytes.empty() ? Manifest() : decode_manifest(as_span(bytes)).or_throw(); };
  const auto answer = [this, leader, attempt = packet.attempt](const auto& content) {
    daemon_.send(leader, message::make_packet(job_, attempt, content));
  };
  message::on<wire::KeepParts>(packet,
                               [&](const wire::KeepParts& m) { change_files([this, manifest = decoded(m.manifest)] { keep(manifest); }); });
  message::on<wire::DropParts>(packet, [&](const wire::DropParts& m) {
    change_files([this, m] { std::erase_if(files_.parts, [&](const auto& part) { return part.first.checkpoint == m.checkpoint; }); });
  });
  message::on<wire::RewindParts>(packet, [&](const wire::RewindParts& m) {
    if (packet.attempt <= attempt_) return;
    attempt_ = packet.attempt;
    change_files([this, manifest = decoded(m.manifest)] {
      keep(manifest);
      std::erase_if(files_.parts, [&](const auto& part) { return part.first.checkpoint > manifest.checkpoint; });
    });
  });
  message::on<wire::CountParts>(packet, [&](const wire::CountParts& m) {
    disk_.read(daemon_.process.bind([this, answer, round = m.round, manifest = decoded(m.manifest)] {
      std::string held;
      for (const ChunkId& name : chunks_of({&manifest, 1})) held += files_.parts.contains(name) ? '1' : '0';
      answer(wire::PartsCounted{round, held});
    }));
  });
  message::on<wire::CopyParts>(packet, [&](const wire::CopyParts& m) {
    std::vector<ChunkId> names(m.parts.size());
    std::ranges::transform(m.parts, names.begin(), id_of_part<wire::PartName>);
    read(names, [this, answer, round = m.round](const Answer& copies) {
      write_here(copies.parts, [answer, round](const Answer& written) { answer(wire::PartsCopied{round, written.error.message}); });
    });
  });
}

}  // namespace weir::testing::cluster
