// What the capture of a whole database tells its MirrorControl.
#pragma once

#include <weir/connectors/mirror_control.hpp>
#include <weir/mysql/capture_options.hpp>
#include <weir/mysql/capture_state.hpp>

namespace weir::mysql::cdc {

/// Borrows the task's state, which has one element where it is used, and the mailbox.
databases::MirrorSource mirror_source(const CaptureOptions& options, const std::vector<CaptureState>& state,
                                      const databases::ReaderMailbox& mailbox);

}  // namespace weir::mysql::cdc
