// A source of change data capture reads several SQL tables, and its failure fails the job. If the error says which table it concerns, a
// cluster restarts the stored views that do not read that table.
#pragma once

#include <string>

#include <weir/base/result.hpp>

namespace weir::databases {

/// Adds the name of the SQL table, and of its column if only that is at fault, unless the details already have a code.
SharedErrorDetails of_table(const std::string& table, const std::string& column = {}, const SharedErrorDetails& details = {});

/// Runs a step whose permanent failures concern that table.
auto concerning_table(const std::string& table, const auto& step) try { return step(); } catch (const PermanentFailure& failure) {
  throw PermanentFailure(failure.what(), of_table(table, {}, failure.details()));
}

}  // namespace weir::databases
