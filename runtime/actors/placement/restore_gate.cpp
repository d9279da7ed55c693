#include <weir/actors/restore_gate.hpp>

#include <weir/coordination/protocol.hpp>
#include <weir/wire/copy_messages.hpp>

namespace weir {
namespace {

/// The high bit distinguishes it from the rounds of CopyRepair.
std::uint64_t round_of_search(const PartSearch& search) { return (std::uint64_t{1} << 63U) | search.checkpoint(); }

}  // namespace

void RestoreGate::observe(const JobEffect& effect) {
  if (std::holds_alternative<effect::Go>(effect)) open();
  if (std::holds_alternative<effect::Complete>(effect)) up_at_checkpoint_ = job_.environment.nodes_up();
}

bool RestoreGate::take(ClusterNodeId from, const message::Packet& packet) {
  if (search_ && packet.kind == name_of<wire::PartsCounted>()) {
    const auto counted = wire::decode<wire::PartsCounted>(packet.bytes);
    if (!counted || counted->round != round_of_search(*search_)) return false;
    search_->on_answer(from, counted->held);
    return true;
  }
  const JobSupervisor::Phase phase = job_.supervisor.phase();
  const bool is_starting = phase == JobSupervisor::Phase::Beginning || phase == JobSupervisor::Phase::Deploying;
  const bool has_failed = packet.kind == name_of<wire::WorkerFailed>() || packet.kind == name_of<wire::WorkerGone>();
  if (!is_starting || !has_failed || packet.attempt != job_.attempt || job_.record().manifests.empty()) return false;
  if (!is_searching() && job_.environment.all_speak(kProtocolOfCopies)) {
    search_.emplace(job_.record().manifests.front(), job_.environment.nodes_up(), job_.now());
    ask();
  }
  return false;
}

void RestoreGate::ask() {
  if (search_ && is_searching()) job_.tell_nodes(wire::CountParts{round_of_search(*search_), job_.newest_manifest()});
}

bool RestoreGate::is_searching() const {
  return search_ && search_->checkpoint() == job_.record().newest_checkpoint() &&
         !search_->is_over(job_.environment.nodes_up(), job_.now());
}

/// A job that is stopping does not wait, because it ends after a few failed attempts.
std::optional<Error> RestoreGate::obstacle() const {
  if (!search_ || !is_searching() || !search_->is_conclusive(job_.now()) || job_.record().wish != JobWish::Run) return std::nullopt;
  const std::optional<UploadProgress> upload = job_.environment.upload_progress(job_.id);
  if (upload && upload->status.checkpoint >= search_->checkpoint()) return std::nullopt;  // the nodes download what they lack
  const Error shortage = search_->shortage(job_.environment.state(), up_at_checkpoint_);
  return upload && !upload->status.error.empty() ? shortage.with_context("", "; its upload failed: " + upload->status.error) : shortage;
}

}  // namespace weir
