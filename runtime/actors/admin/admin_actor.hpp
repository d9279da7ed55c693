// The type of the admin actor, for CAF programs; admin_messages.hpp says what its messages mean. The messages stay within a process:
// a handle to a cluster is a local actor that speaks HTTP, and is not to be published over BASP.
#pragma once

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/error.hpp>
#include <caf/replies_to.hpp>
#include <caf/typed_actor.hpp>

#include <weir/actors/admin_messages.hpp>

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::admin::Change)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::admin::Withdraw)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::admin::List)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::admin::Subscribe)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::admin::Unsubscribe)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::admin::StateEntered)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::admin::SubscriptionEnded)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::api::ChangeInfo)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::api::ChangeList)

namespace weir {

using AdminActor = caf::typed_actor<caf::replies_to<admin::Change>::with<api::ChangeInfo>,     //
                                    caf::replies_to<admin::Withdraw>::with<api::ChangeInfo>,   //
                                    caf::replies_to<admin::List>::with<api::ChangeList>,       //
                                    caf::replies_to<admin::Subscribe>::with<api::ChangeList>,  //
                                    caf::reacts_to<admin::Unsubscribe>>;

namespace admin {

/// Extracts the refusal from a request's error. CAF's own errors, such as a timeout, have the kind Unknown.
Refusal refusal_of(const caf::error& error);

}  // namespace admin

class AdminRuntime;
/// Null before the actor is started and once it is stopped.
AdminActor handle_of(const AdminRuntime& runtime);

}  // namespace weir
