// `weir sql SCRIPT [OPTIONS]`: runs a script in this process, with all the options that a job's program has.
#pragma once

#include <weir/shell/python_job.hpp>
#include <weir/sql/script.hpp>

namespace weir::shell {

/// argv[0] is `sql`. Returns the exit status: 0 if finished or stopped, 1 if failed, 2 if the script or the command line is invalid.
int run_sql(int argc, char** argv);

/// The same with the words of a command line. Without a `script`, the words name it. For `unsorted_text`, see earlier_scripts.hpp.
int run_script(std::vector<std::string> words, std::optional<sql::Script> script, const PythonJob& python,
               const std::string& unsorted_text = {});

}  // namespace weir::shell
