// The admin actor's service on a node. Changes are recorded in the replicated log, and the coordinator of whichever node leads carries
// them out. While this node does not lead, every request is refused as Unavailable, and nothing is done.
#pragma once

#include <memory>

#include <weir/actors/admin_service.hpp>
#include <weir/actors/cluster_control.hpp>

namespace weir {

std::unique_ptr<AdminService> make_leader_admin(VisitCoordinator visit, AdminPost post);

}  // namespace weir
