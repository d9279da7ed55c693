// The queries of the simulation are text, so that a new one costs no compile time:
//
//   file   := comment* query*
//   query  := "--- " name [" " model] "\n" script        the models are listed in model.hpp
//
// A script may have SET statements and views, and ends with one SELECT or INSERT. The scenario defines its tables.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace weir::sim {

struct Query {
  std::string name;
  std::string model;  // empty: the undisturbed run is the only reference
  std::string script;

  bool reads(const std::string& table) const { return script.find(table) != std::string::npos; }
};

/// Throws Failure if the file has none.
std::vector<Query> read_queries(const std::filesystem::path& file);

}  // namespace weir::sim
