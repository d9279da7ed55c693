// A worker that reaches its memory limit fails, and fails again after restoring its state. This rule tracks each worker's memory and warns
// in advance. State that grows far below any limit is not reported. Pure.
#pragma once

#include <map>
#include <string>

#include <weir/coordination/finding.hpp>
#include <weir/coordination/job_picture.hpp>
#include <weir/coordination/trend.hpp>

namespace weir::diagnosis {

class MemoryWatch {
 public:
  void find(const JobPicture& picture, Findings& findings);
  /// True if a worker was about to reach its limit when it was last observed. A failure is then attributed to memory.
  bool at_limit() const { return at_limit_; }

 private:
  struct Worker {
    std::int64_t first_ms = 0;  // when it was first seen
    Trend memory{60s};
    Trend state{60s};  // of the operator with the largest state
  };

  std::map<std::string, Worker> workers_;  // by node
  bool at_limit_ = false;
};

}  // namespace weir::diagnosis
