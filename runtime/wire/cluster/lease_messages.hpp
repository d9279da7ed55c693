// The wire form of the messages that renew leases. Nodes before protocol 6 ignore them.
#pragma once

#include <weir/coordination/member_messages.hpp>
#include <weir/record/record.hpp>

namespace weir {

WEIR_ENUM(LeaseStep, Unknown, Request, Grant, Check, Confirm);
WEIR_LAZY_RECORD(LeaseMessage, step, epoch, asked_ms, length_ms);

}  // namespace weir
