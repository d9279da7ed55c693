// Loads a library of SQL functions in C++ (bridge/sql_functions.hpp). Like a bundle, it has a mark that is checked before any of its code
// runs, and it stays loaded until the process ends. Thread-safe.
#pragma once

#include <weir/rows/native_function.hpp>

namespace weir::shell {

/// `path` is for messages. Equal contents are loaded once. Throws PermanentFailure.
const rows::NativeFunctions& load_native_library(const std::string& path, std::string_view contents);

}  // namespace weir::shell
