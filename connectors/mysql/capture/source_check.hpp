// Finds the settings of a server that do not allow capture. Before the first copy of a mirror, it also finds the missing privileges and the
// unusable tables, so that one message lists them all.
#pragma once

#include <weir/mysql/capture_session.hpp>

namespace weir::mysql::cdc {

/// Changes nothing. Throws PermanentFailure.
void check_source(const Capture& capture, SourceServer& server);

}  // namespace weir::mysql::cdc
