#include <weir/actors/backup_context.hpp>

#include <weir/coordination/protocol.hpp>

namespace weir::backup {

std::string BackupContext::obstacle() const {
  for (const ClusterMember& member : leader.members()) {
    if (member.node.protocols.newest < kProtocolOfUploads)
      return "node '" + member.node.node.name + "' runs Weir " + member.node.version + "; finish the upgrade first";
  }
  return "";
}

std::map<ClusterNodeId, std::string> BackupContext::nodes() const {
  std::map<ClusterNodeId, std::string> up{{leader.self().node.id, leader.self().node.name}};
  for (const ClusterMember& member : leader.members()) {
    if (member.status == ClusterMember::Status::Up) up[member.node.node.id] = member.node.node.name;
  }
  return up;
}

void Cleanup::run(NodeServices& services, const std::function<void()>& deletions) {
  try {
    deletions();
    is_failing_ = false;
  } catch (const Failure& failure) {
    if (!std::exchange(is_failing_, true))
      services.log(NodeServices::Level::Warning, std::string("cannot delete old objects of the backup: ") + failure.what());
  }
}

}  // namespace weir::backup
