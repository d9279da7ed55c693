// `weir sql SCRIPT [OPTIONS]`: runs a script in this process, with all the options that a job's program has.
#pragma once

namespace weir::shell {

/// argv[0] is the word `sql`. Returns the exit status: 0 finished or stopped, 1 failed, 2 the script or the command line is wrong.
int run_sql(int argc, char** argv);

}  // namespace weir::shell
