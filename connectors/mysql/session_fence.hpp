// A frozen worker closes no connections, so its locks would block the next attempt of its job, and other users. The sessions of a job
// therefore carry a label, and a new session kills those of older generations (dataflow/job_generation.hpp).
//
// The label is a user-level lock that nobody else asks for:
//
//   name := "weir-" job "-" generation "-" connection ID
//
// Only sessions of the same user count. Listing and killing those needs no privilege.
#pragma once

#include <weir/dataflow/job_generation.hpp>
#include <weir/mysql/connection.hpp>

namespace weir::mysql {

/// Labels the session and kills those of older generations, or throws Superseded if a later one has a session. Does nothing without a
/// generation or behind a proxy that has its own connection IDs. Warns in the name of `owner` if the server refuses.
void fence_sessions(Connection& server, const JobGeneration& generation, const std::string& owner);

}  // namespace weir::mysql
