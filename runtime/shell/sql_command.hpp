// `weir sql SCRIPT [OPTIONS]`: runs a script in this process, with all the options that a job's program has.
#pragma once

#include <weir/shell/earlier_scripts.hpp>
#include <weir/shell/python_job.hpp>

namespace weir::shell {

/// argv[0] is `sql`. Returns the exit status: 0 if finished or stopped, 1 if failed, 2 if the script or the command line is invalid.
int run_sql(int argc, char** argv);

/// The same for the script of a job in Python, with the words of its command line.
int run_python_script(std::vector<std::string> words, const PythonScript& script, const PythonJob& python);

}  // namespace weir::shell
