// What the package `weir` starts. The word behind the command is the number of a socket to it; when that is closed, the process ends.
#pragma once

namespace weir::shell {

/// `weir python-plan SOCKET` plans one script after another, and runs none.
///
///   question := script;  answer := "ok", what it prints, the fields of its last DESCRIBE, the name of its event time  |  "refused", why
int run_python_plan(int socket);

/// `weir python-run SOCKET [OPTIONS]` is `weir sql` for a job in Python.
///
///   first message := the program's name, script, python (python_job.hpp), the script without final ORDER BY clauses or ""
int run_python_job(int socket, int argc, char** argv);

}  // namespace weir::shell
