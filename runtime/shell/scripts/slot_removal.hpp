// Drops the replication slots that an ended job has named itself. Only its script has the servers and their credentials, so this runs in
// the script process, with the rights of the job's owner.
#pragma once

#include <weir/node/script_types.hpp>

namespace weir::shell {

/// The request has the path of the job's bundle as its name, the job's options, and the slots as its script, one in each line. Each
/// failure becomes an error in the result.
api::ScriptInfo remove_generated_slots(const api::ScriptRequest& request);

}  // namespace weir::shell
