#include "sim/sql/query.hpp"

#include <fstream>
#include <sstream>

#include <weir/base/result.hpp>

namespace weir::sim {

std::vector<Query> read_queries(const std::filesystem::path& file) {
  std::vector<Query> queries;
  std::ifstream in(file);
  for (std::string line; std::getline(in, line);) {
    if (line.starts_with("--- ")) {
      Query& query = queries.emplace_back();
      std::istringstream header(line.substr(4));
      std::getline(header >> query.name >> std::ws, query.model);
    } else if (!queries.empty() && !line.empty() && !line.starts_with("--")) {
      queries.back().script += line + "\n";
    }
  }
  if (queries.empty()) throw Failure("there are no queries in " + file.string());
  return queries;
}

}  // namespace weir::sim
