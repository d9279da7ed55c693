// The admin actor's service on a node. Changes are recorded in the replicated log and executed by the leader's coordinator. While this node
// is not the leader, every request is refused as Unavailable and has no effect.
#pragma once

#include <memory>

#include <weir/actors/admin_service.hpp>
#include <weir/actors/cluster_control.hpp>

namespace weir {

std::unique_ptr<AdminService> make_leader_admin(VisitCoordinator visit, AdminPost post);

}  // namespace weir
