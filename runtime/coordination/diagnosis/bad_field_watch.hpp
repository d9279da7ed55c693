// A table with 'ignore-parse-errors' reads a field that it cannot parse as NULL. When a producer changes a field's format, the job keeps
// up while the column is NULL in every row. This rule reads the metrics `bad_fields_in_COLUMN`. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <weir/coordination/finding.hpp>
#include <weir/coordination/job_picture.hpp>

namespace weir::diagnosis {

class BadFieldWatch {
 public:
  /// Finds the columns of sources that were bad in most of the recent rows.
  void find(const JobPicture& picture, Findings& findings);

 private:
  struct Sample {
    std::int64_t at_ms = 0;
    std::uint64_t rows = 0;
    std::map<std::string, std::uint64_t> bad_fields = {};  // by column
    std::pair<double, std::string> worst = {};             // the greatest share of bad fields since the previous sample, and its column
  };

  std::map<std::uint32_t, Sample> samples_;  // by vertex
};

/// Adds a fact for each column that has had an unparsable field in this attempt.
void add_bad_fields(const JobPicture& picture, std::vector<std::string>& facts);

}  // namespace weir::diagnosis
