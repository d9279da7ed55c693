// A folder without an index is either new or an incomplete copy, and only in the first case may its job start without state. A writer stores
// an index right after its claim, and from then on the folder always has one. The object writers/intent covers the time in between.
//
// The functions block, and throw as RemoteFolder does.
#pragma once

#include <weir/state/remote_folder.hpp>

namespace weir {

/// Proves that a claim could be written, without fencing the folder's writer.
void require_writable_folder(RemoteFolder& folder);

void announce_claim(RemoteFolder& folder);
void withdraw_claim_intent(RemoteFolder& folder);

/// Whether the folder has objects of a writer, but none of its indexes.
bool has_lost_its_indexes(RemoteFolder& folder);

}  // namespace weir
