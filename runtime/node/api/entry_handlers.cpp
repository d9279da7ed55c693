#include <weir/node/entry_handlers.hpp>

#include <algorithm>

#include <weir/base/bytes.hpp>
#include <weir/coordination/catalog_rules.hpp>
#include <weir/coordination/protocol.hpp>
#include <weir/node/entry_store.hpp>
#include <weir/wire/cluster_state_codec.hpp>

namespace weir {
namespace {

/// An earlier release cannot read the command, so the first one is logged only if every node is known to be upgraded. From then on, such a
/// release cannot join.
std::string obstacle_to_protocol(const ClusterControl& control, std::uint32_t protocol) {
  if (protocol_of_log(control.state().entries()) >= protocol) return "";
  std::map<ClusterNodeId, ClusterNode> away = control.state().nodes();
  away.erase(control.self().node.id);
  for (const ClusterMember& member : control.members()) {
    if (member.node.protocols.newest < protocol)
      return "node '" + member.node.node.name + "' runs Weir " + member.node.version + "; finish the upgrade first";
    away.erase(member.node.node.id);
  }
  if (away.empty()) return "";
  return "the release of node '" + away.begin()->second.name + "' is unknown, since it is down; start it, or remove it from the cluster";
}

/// The leader's verdicts on nodes are entries too, so a catalog at its limit would prevent every failover. Deletions are always allowed.
Result<void> leaves_room_for_verdicts(StoredEntries entries, std::vector<EntryChange> changes) {
  constexpr std::size_t kReservedBytes = 64 << 10;  // several hundred verdicts
  const bool only_deletes = std::ranges::none_of(changes, [](const EntryChange& change) { return change.value.has_value(); });
  if (only_deletes || !entries.meets_expectations(changes)) return {};
  changes.push_back({kClusterEntries, "reserved", std::string(kReservedBytes, ' ')});
  return entries.apply(changes);
}

void answer_with_entries(const AdminCall& call, const ClusterControl& control) {
  call.answer(http::kOk, std::string(as_text(wire::encode(control.state().entries()))));
}

template <class Command>
void propose_entry_changes(const LeaderCall& asked, const Command& change) {
  asked.control.propose(change, [call = asked.call, &control = asked.control, change](const Logged& applied) {
    if (applied) return answer_with_entries(*call, control);
    const NotApplied& why = applied.error();
    if (why.fate == NotApplied::Fate::Unknown)
      return refuse_call(call, http::kNoAnswer, "the outcome is unknown; check whether the change took effect: " + why.message);
    if (why.by == NotApplied::By::Log) return refuse_call(call, http::kUnavailable, why);
    if (!control.state().entries().meets_expectations(change.changes)) return refuse_call(call, kEntryChanged, why);
    refuse_call(call, http::kConflict, why);
  });
}

}  // namespace

/// A new cluster logs its first entry before its first node. Until then, the answer waits for a command that is logged after both.
void handlers::get_entries(const LeaderCall& asked) {
  const ClusterState& state = asked.control.state();
  if (state.nodes().empty()) {
    return asked.control.propose(command::AdmitNode{asked.control.self().node},
                                 [call = asked.call, &control = asked.control](const Logged&) { answer_with_entries(*call, control); });
  }
  if (asked.call->body == std::to_string(state.entries().revision)) return asked.call->answer(http::kNoContent, "");
  answer_with_entries(*asked.call, asked.control);
}

void handlers::change_entries(const LeaderCall& asked) {
  const auto change = std::get<command::ChangeEntries>(wire::decode_command(as_span(asked.call->body)).or_throw());
  if (const std::string why = obstacle_to_protocol(asked.control, kProtocolOfEntries); !why.empty())
    return refuse_call(asked.call, http::kConflict, kEntriesNeedUpgrade + why);
  const auto enables_dataflows = [](const EntryChange& one) { return one.kind == kClusterEntries && one.name == kDataflowsEntry; };
  if (const std::string why = obstacle_to_protocol(asked.control, kProtocolOfDataflows);
      !why.empty() && std::ranges::any_of(change.changes, enables_dataflows))
    return refuse_call(asked.call, http::kConflict, why);
  if (const auto room = leaves_room_for_verdicts(asked.control.state().entries(), change.changes); !room)
    return refuse_call(asked.call, http::kConflict, room.error());
  propose_entry_changes(asked, change);
}

void handlers::drop_objects(const LeaderCall& asked) {
  if (const std::string why = obstacle_to_protocol(asked.control, kProtocolOfDrops); !why.empty())
    return refuse_call(asked.call, http::kNotFound, why);
  propose_entry_changes(asked, std::get<command::DropObjects>(wire::decode_command(as_span(asked.call->body)).or_throw()));
}

void handlers::get_catalog_links(const LeaderCall& asked) { asked.call->answer(http::kOk, links_text(catalog_of(asked.control.state()))); }

}  // namespace weir
