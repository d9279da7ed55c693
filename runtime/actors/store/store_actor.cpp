#include <weir/actors/store_actor.hpp>

#include <algorithm>
#include <functional>
#include <set>
#include <utility>

#include <caf/all.hpp>

#include <weir/actors/export_queue.hpp>
#include <weir/actors/long_packets.hpp>
#include <weir/actors/part_reads.hpp>
#include <weir/actors/part_store.hpp>
#include <weir/actors/part_transfer.hpp>
#include <weir/actors/remote_messages.hpp>
#include <weir/base/bytes.hpp>
#include <weir/base/exception_text.hpp>
#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>
#include <weir/coordination/store_deadlines.hpp>
#include <weir/coordination/worker_errors.hpp>
#include <weir/state/part_list.hpp>
#include <weir/wire/control.hpp>
#include <weir/wire/copy_messages.hpp>
#include <weir/wire/legacy_errors.hpp>
#include <weir/wire/list_messages.hpp>

namespace weir {
namespace {

/// To the store itself: the disk's thread has done something for it, or its timer has expired.
struct DiskDone {
  std::function<void()> then;
};

}  // namespace
}  // namespace weir

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::DiskDone)

namespace weir {
namespace {

constexpr const char* kKeeperGone = "a node that was to store a replica is gone";

class Store {
 public:
  Store(caf::event_based_actor* self, StoreActorOptions options)
      : self_(self),
        options_(std::move(options)),
        parts_(std::make_shared<JobPartStore>(options_.job, options_.directory, options_.limit_bytes)) {}

  /// The one catch site of the store: what one request brings about costs that request.
  void on_packet(const message::Packet& packet) {
    try {
      deadlines_.progressed(sending_node());
      take(packet);
      arm();
    } catch (...) {
      const std::string why = current_exception_text();
      dispatch<wire::StoreParts>(
          packet, [&](const auto& m) { tell(asker(), packet.attempt, wire::PartsStored{m.request, why, 0, ErrorDetails()}); });
      dispatch<wire::ReadParts>(packet, [&](const auto& m) { tell(asker(), packet.attempt, wire::PartsRead{m.request, {}, why}); });
    }
  }

  void take(const message::Packet& packet) {
    // The packet's bytes were checked by nobody yet; one that is wrong is answered by nobody either.
    dispatch<wire::StoreParts>(packet, [&](const auto& m) { on_store(packet, m); });
    dispatch<wire::PartsStored>(packet, [&](const auto& m) { on_stored(m); });
    dispatch<wire::ReadParts>(packet, [&](const auto& m) { on_read(packet, m); });
    dispatch<wire::PartsRead>(packet, [&](const auto& m) { asker() == self_ ? on_own_parts(m) : reads_.on_parts(sending_node(), m); });
    dispatch<wire::CountParts>(packet, [&](const auto& m) { on_count(packet.attempt, m); });
    dispatch<wire::CopyParts>(packet, [&](const auto& m) { on_copy(packet.attempt, m); });
    dispatch<wire::KeepParts>(packet, [&](const auto& m) { on_keep(m); });
    dispatch<wire::DropParts>(packet, [&](const auto& m) { on_drop(m); });
    dispatch<wire::RewindParts>(packet, [&](const auto& m) { on_rewind(packet.attempt, m); });
    dispatch<wire::ExportSavepoint>(packet, [&](const auto& m) { on_export(packet.attempt, m); });
    dispatch<wire::CloseParts>(packet, [&](const auto&) {
      transfer_.close();
      on_disk([](JobPartStore& store) { store.close(); });
    });
    dispatch<wire::UploadRequest>(packet, [&](const auto& m) { on_upload(m); });
    dispatch<wire::PacketPiece>(packet, [&](const auto& m) { on_piece(packet, m); });
    dispatch<wire::PieceTaken>(packet, [&](const auto& m) { on_piece_taken(m); });
  }

  void on_forget() {
    on_disk([](JobPartStore& store) { store.remove(); });
    self_->quit();
  }

  void on_others(const message::OtherNodes& others) {
    options_.others = others.others;
    std::erase_if(cutters_, [&](const auto& entry) { return is_gone(entry.first); });
    std::erase_if(joiners_, [&](const auto& entry) { return is_gone(entry.first.first); });
    for (const ClusterNodeId node : awaited()) {
      if (node != options_.node && !options_.others->contains(node)) stop_waiting(node, {kKeeperGone, error_codes::kReplicaUnreachable}, 0);
    }
  }

 private:
  struct Storing {
    caf::actor asker;
    std::uint64_t attempt = 0;
    std::uint64_t request = 0;        // the asker's number
    std::set<ClusterNodeId> waiting;  // nodes, this one among them
  };
  struct Copying {
    caf::actor asker;
    std::uint64_t attempt = 0;
    std::uint64_t round = 0;
  };

  template <NamedRecord M, class Act>
  void dispatch(const message::Packet& packet, Act&& act) {
    if (packet.kind != name_of<M>()) return;
    if (const auto content = wire::decode<M>(packet.bytes)) act(*content);
  }

  caf::actor asker() const { return caf::actor_cast<caf::actor>(self_->current_sender()); }

  template <NamedRecord M>
  void tell(const caf::actor& whom, std::uint64_t attempt, const M& content) {
    self_->send(whom, message::make_packet(options_.job, attempt, content));
  }

  /// To another node's store.
  template <NamedRecord M>
  void tell_store(const caf::actor& store, std::uint64_t attempt, const M& content) {
    auto packet = message::make_packet(options_.job, attempt, content);
    if (!PacketCutter::is_long(packet)) return self_->send(store, std::move(packet));
    PacketCutter& cutter = cutters_[store.node()];
    cutter.add({store, std::move(packet)});
    send_pieces(cutter);
  }

  void send_pieces(PacketCutter& cutter) {
    while (auto piece = cutter.next()) self_->send(piece->to, std::move(piece->packet));
  }

  void on_piece(const message::Packet& packet, const wire::PacketPiece& piece) {
    tell(asker(), packet.attempt, wire::PieceTaken{piece.bytes.size()});
    if (const auto whole = joiners_[{asker().node(), piece.kind}].add(packet, piece)) on_packet(*whole);
  }

  void on_piece_taken(const wire::PieceTaken& taken) {
    const auto cutter = cutters_.find(asker().node());
    if (cutter == cutters_.end()) return;
    cutter->second.taken(taken);
    send_pieces(cutter->second);
  }

  std::set<ClusterNodeId> awaited() const {
    std::set<ClusterNodeId> nodes = reads_.awaited();
    for (const auto& [number, one] : storing_) nodes.insert(one.waiting.begin(), one.waiting.end());
    return nodes;
  }

  /// Returns 0 if the process is not that of another connected node.
  ClusterNodeId node_of(const caf::node_id& process) const {
    const auto other = std::ranges::find_if(*options_.others, [&](const auto& one) { return one.second.node() == process; });
    return other == options_.others->end() ? 0 : other->first;
  }
  bool is_gone(const caf::node_id& process) const { return node_of(process) == 0; }
  ClusterNodeId sending_node() const { return self_->current_sender() ? node_of(self_->current_sender()->node()) : 0; }

  /// The timer runs only while something is outstanding.
  void arm() {
    const bool is_idle = storing_.empty() && reads_.empty() && !upload_ && !exports_.is_running();
    if (is_idle || std::exchange(is_armed_, true)) return;
    self_->delayed_send(self_, StoreDeadlines::kTick, DiskDone{[this] { tick(); }});
  }

  void tick() {
    is_armed_ = false;
    arm();
    exports_.tick(StoreDeadlines::kTick);
    if (options_.others->empty()) return;  // no other disk could do better
    const std::uint64_t operations = options_.activity->operations;
    if (std::exchange(operations_, operations) != operations) deadlines_.progressed(options_.node);
    for (const auto& [node, waited] : deadlines_.tick(awaited()))
      stop_waiting(node, {"a checkpoint store has made no progress for " + to_text(waited), error_codes::kDiskTimeout}, node);
    reads_.tick(StoreDeadlines::kTick);
    if (upload_ && options_.activity->is_hung) refuse_upload();
  }

  /// Writes that wait for the node fail, and reads continue without it.
  void stop_waiting(ClusterNodeId node, const Error& why, ClusterNodeId blamed) {
    for (auto next = storing_.begin(); next != storing_.end();) {
      const auto one = next++;
      if (one->second.waiting.contains(node)) finish_storing(one, why, blamed);
    }
    reads_.stop_waiting(node);
  }

  void on_upload(const wire::UploadRequest& request) {
    upload_ = {asker(), request.request};
    if (options_.activity->is_hung && !options_.others->empty()) return refuse_upload();
    transfer_.answer(request, [this, leader = asker()](const wire::UploadReply& reply) {
      if (upload_ && upload_->second == reply.request) upload_.reset();
      tell(leader, 0, reply);
    });
  }

  /// The leader then uploads the replicas of other nodes.
  void refuse_upload() {
    if (const auto upload = std::exchange(upload_, std::nullopt))
      tell(upload->first, 0, wire::UploadReply{upload->second, "", "its disk does not respond"});
  }

  /// Does `work` with the disk, and then `then` with what came of it, as this actor.
  template <class Work, class Then>
  void with_disk(Work work, Then then) {
    auto counted = [parts = parts_, activity = options_.activity, work = std::move(work)] {
      auto result = work(*parts);
      ++activity->operations;
      return result;
    };
    on_thread(*options_.disk, std::move(counted), std::move(then));
  }
  template <class Work, class Then>
  void on_thread(SerialThread& thread, Work work, Then then) {
    thread.run([self = caf::actor_cast<caf::actor>(self_), work = std::move(work), then = std::move(then)] {
      auto result = attempt_at(work);
      caf::anon_send(self, DiskDone{[then, result = std::move(result)]() mutable { then(std::move(result)); }});
    });
  }

  /// Like with_disk(), for one of the store's functions that write parts.
  template <class Write, class Then>
  void write_parts(Write write, const std::vector<wire::PartBytes>& parts, Then then) {
    for (const wire::PartBytes& part : parts) newest_written_ = std::max(newest_written_, part.checkpoint);
    auto work = [write, parts, activity = options_.activity](JobPartStore& store) {
      Result<void> written = (store.*write)(parts);
      for (const wire::PartBytes& part : parts) activity->stored_bytes += part.bytes.size();
      return written;
    };
    with_disk(std::move(work), std::move(then));
  }

  template <class Work>
  static auto attempt_at(Work&& work) -> decltype(work()) {
    try {
      return work();
    } catch (...) {
      return current_exception_error();
    }
  }

  void on_store(const message::Packet& packet, const wire::StoreParts& request) {
    const std::uint64_t number = ++last_number_;
    const auto one = storing_.emplace(number, Storing{asker(), packet.attempt, request.request, {}}).first;
    if (packet.attempt < attempt_) return finish_storing(one, {"attempt " + std::to_string(packet.attempt) + " has already ended"});
    attempt_ = packet.attempt;
    std::set<ClusterNodeId>& waiting = one->second.waiting;
    waiting.insert(request.keepers.begin(), request.keepers.end());
    if (request.parts.empty()) waiting.clear();
    for (const ClusterNodeId node : waiting) {
      if (node == options_.node) continue;
      const auto other = options_.others->find(node);
      if (other == options_.others->end()) return finish_storing(one, {kKeeperGone, error_codes::kReplicaUnreachable});
      tell_store(other->second, packet.attempt, wire::StoreParts{number, {node}, request.parts});
    }
    if (waiting.empty()) return finish_storing(one, {request.parts.empty() ? "" : "no node was assigned to store the checkpoint parts"});
    if (!waiting.contains(options_.node)) return;
    write_parts(&JobPartStore::write, request.parts, [this, number](const Result<void>& written) { on_written(number, written); });
  }

  void on_written(std::uint64_t number, const Result<void>& written) {
    const auto one = storing_.find(number);
    if (one == storing_.end()) return;
    if (!written) return finish_storing(one, written.error(), options_.node);
    stored_by(one, options_.node);
  }

  void on_stored(const wire::PartsStored& stored) {
    const auto one = storing_.find(stored.request);
    if (one == storing_.end()) return;
    if (!stored.error.empty())
      return finish_storing(one, wire::received_error(stored.error, stored.details).with_context("another node: "), stored.node);
    stored_by(one, sending_node());
  }

  void stored_by(std::map<std::uint64_t, Storing>::iterator one, ClusterNodeId node) {
    one->second.waiting.erase(node);
    if (one->second.waiting.empty()) finish_storing(one, {});
  }

  void finish_storing(std::map<std::uint64_t, Storing>::iterator one, const Error& error, ClusterNodeId failed = 0) {
    tell(one->second.asker, one->second.attempt, wire::PartsStored{one->second.request, error.message, failed, *error.details});
    storing_.erase(one);
  }

  void on_read(const message::Packet& packet, const wire::ReadParts& request) {
    const auto answer = [this, to = asker(), attempt = packet.attempt,
                         for_store = !request.ask_others && sending_node() != 0](const wire::PartsRead& read) {
      if (!for_store) tell(to, attempt, read);
      else if (!is_gone(to.node())) tell_store(to, attempt, read);  // otherwise its pieces would never be acknowledged
    };
    if (options_.activity->is_hung) reads_.distrust_disk();
    reads_.add(request, {packet.attempt, answer});
  }

  void read_here(const wire::ReadParts& request) {
    with_disk([names = request.parts](JobPartStore& store) -> Result<PartReads::Parts> { return store.read(names).parts; },
              [this, number = request.request](Result<PartReads::Parts> parts) {
                if (parts) reads_.on_parts(options_.node, {number, std::move(parts).or_throw(), ""});
                else reads_.on_parts(options_.node, {number, {}, parts.error().message});
              });
  }

  std::vector<ClusterNodeId> ask_others(std::uint64_t attempt, const wire::ReadParts& request) {
    for (const auto& [node, other] : *options_.others) tell_store(other, attempt, request);
    return map_keys(*options_.others);
  }

  /// The parts stay here, so that the next checkpoint can build on them.
  bool download(std::uint64_t number, const std::set<wire::PartName>& names) {
    if (!transfer_.has_folder()) return false;
    transfer_.download(names, [this, number](const backup::StorageResult<PartReads::Parts>& parts) {
      if (!parts) return reads_.on_downloaded(number, Error{parts.error().message});
      write_parts(&JobPartStore::write_copies, *parts,
                  [this, number, kept = *parts](const Result<void>&) { reads_.on_downloaded(number, kept); });
    });
    return true;
  }

  void on_count(std::uint64_t attempt, const wire::CountParts& count) {
    const auto manifest = decode(count.manifest);
    if (!manifest) return tell(asker(), attempt, wire::PartsCounted{count.round, ""});
    with_disk([manifest = *manifest](JobPartStore& store) { return store.held(manifest); },
              [this, leader = asker(), attempt, round = count.round](const Result<std::string>& held) {
                tell(leader, attempt, wire::PartsCounted{round, held ? *held : ""});
              });
  }

  /// Asks itself for the parts, as a worker would.
  void on_copy(std::uint64_t attempt, const wire::CopyParts& copy) {
    copying_[++last_number_] = {asker(), attempt, copy.round};
    tell(self_, attempt, wire::ReadParts{last_number_, copy.parts, true});
  }

  void on_own_parts(const wire::PartsRead& read) {
    auto one = copying_.extract(read.request);
    if (one.empty()) return exports_.on_parts(read);
    wire::ListsCopied copied{one.mapped().round, {}};
    std::ranges::copy_if(read.parts, std::back_inserter(copied.lists),
                         [](const auto& part) { return is_part_list({.sequence = part.sequence}); });
    write_parts(&JobPartStore::write_copies, read.parts, [this, copying = one.mapped(), copied](const Result<void>& written) {
      if (written && !copied.lists.empty()) return tell(copying.asker, copying.attempt, copied);
      tell(copying.asker, copying.attempt, wire::PartsCopied{copying.round, written ? "" : written.error().message});
    });
  }

  // What fails in these costs room, or a copy, and is tried again with the next checkpoint.

  void on_keep(const wire::KeepParts& keep) {
    const auto manifest = decode(keep.manifest);
    if (!manifest) return;
    // A quarantined disk gets no parts, so it does not slow the checkpoints down, and its queue would grow without bound.
    constexpr std::uint32_t kMostQueuedKeeps = 2;
    if (queued_keeps_ >= kMostQueuedKeeps && newest_written_ <= newest_kept_) return;
    ++queued_keeps_;
    newest_kept_ = manifest->checkpoint;
    with_disk([manifest = *manifest, retained = keep.retained](JobPartStore& store) { return store.keep(manifest, retained); },
              [this](const Result<void>&) { --queued_keeps_; });
  }

  void on_drop(const wire::DropParts& drop) {
    on_disk([checkpoint = drop.checkpoint](JobPartStore& store) { (void)store.drop(checkpoint); });
  }

  void on_rewind(std::uint64_t attempt, const wire::RewindParts& rewind) {
    if (attempt <= attempt_) return;  // parts of this attempt may be here already
    attempt_ = attempt;
    if (rewind.manifest.empty()) return on_disk([](JobPartStore& store) { (void)store.clear(); });
    const auto manifest = decode(rewind.manifest);
    if (!manifest) return;
    on_disk([manifest = *manifest, retained = rewind.retained](JobPartStore& store) { (void)store.rewind(manifest, retained); });
  }

  void on_export(std::uint64_t attempt, const wire::ExportSavepoint& request) {
    auto manifest = decode(request.manifest);
    if (!manifest) return tell(asker(), attempt, wire::SavepointWritten{manifest.error().message});
    const auto read = [this, attempt](std::vector<wire::PartName> names) {
      tell(self_, attempt, wire::ReadParts{++last_number_, std::move(names), true});  // as a worker would
    };
    const auto answer = [this, attempt, leader = asker()](const wire::SavepointWritten& written) { tell(leader, attempt, written); };
    exports_.add({std::move(manifest).or_throw(), request.directory, read, answer});
  }

  template <class Work>
  void on_disk(Work work) {
    options_.disk->run([parts = parts_, activity = options_.activity, work = std::move(work)] {
      (void)attempt_at([&]() -> Result<void> {
        work(*parts);
        return {};
      });
      ++activity->operations;
    });
  }

  static Result<Manifest> decode(const std::string& manifest) { return decode_manifest(as_span(manifest)); }

  caf::event_based_actor* self_;
  StoreActorOptions options_;
  std::shared_ptr<JobPartStore> parts_;  // used by the disk's thread alone
  std::uint64_t attempt_ = 0;            // parts of older ones are refused
  std::uint64_t last_number_ = 0;        // of requests to other nodes
  std::map<std::uint64_t, Storing> storing_;
  PartReads reads_{
      options_.node,
      {std::bind_front(&Store::read_here, this), std::bind_front(&Store::ask_others, this), std::bind_front(&Store::download, this)}};
  std::map<std::uint64_t, Copying> copying_;
  std::optional<std::pair<caf::actor, std::uint64_t>> upload_;  // the leader and its unanswered request
  StoreDeadlines deadlines_;
  bool is_armed_ = false;
  std::uint64_t operations_ = 0;  // of the disk, at the last tick
  CheckpointId newest_written_ = 0;
  CheckpointId newest_kept_ = 0;
  std::uint32_t queued_keeps_ = 0;
  std::map<caf::node_id, PacketCutter> cutters_;                          // by the processes of other nodes
  std::map<std::pair<caf::node_id, std::string>, PacketJoiner> joiners_;  // and kinds of packets, since these take different ways
  backup::PartTransfer transfer_{
      {.store = parts_,
       .disk = options_.disk,
       .folder = [this] { return options_.remote_folder ? options_.remote_folder(options_.job) : StorageLocation(); },
       .post =
           [address = self_->address()](std::function<void()> then) {
             if (const auto self = caf::actor_cast<caf::actor>(address)) caf::anon_send(self, DiskDone{std::move(then)});
           }}};
  ExportQueue exports_{options_.directory.string() + kExportExtension, options_.activity, [this](auto work, auto then) {
                         on_thread(options_.savepoints ? *options_.savepoints : *options_.disk, std::move(work), std::move(then));
                       }};
};

}  // namespace

caf::behavior store_actor(caf::event_based_actor* self, StoreActorOptions options) {
  // Owned by the behaviour's handlers; gone when the actor is.
  const auto store = std::make_shared<Store>(self, std::move(options));
  return {
      [store](const message::Packet& packet) { store->on_packet(packet); },
      [store](const message::OtherNodes& others) { store->on_others(others); },
      [store](const message::ForgetParts&) { store->on_forget(); },
      [](const DiskDone& done) { done.then(); },
  };
}

}  // namespace weir
