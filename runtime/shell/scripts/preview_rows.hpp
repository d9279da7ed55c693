// Buffers the rows that the sinks of a preview receive until they are sent to the server, and enforces the limits on them. Thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <weir/node/script_types.hpp>

namespace weir::shell {

class PreviewRows {
 public:
  /// `most_rows` applies to each output.
  explicit PreviewRows(std::size_t most_rows) : most_rows_(most_rows) {}

  /// Returns an id for a planned output. Only outputs that are opened are shown.
  std::uint32_t next_id();
  void open(const api::PreviewOutput& output);
  /// Adds one row, or the two rows of an update. Once the output is full, it drops them and returns false.
  bool add(std::vector<api::PreviewRow> change);
  /// Duplicates are dropped.
  void notice(const std::string& message);

  /// Returns the outputs, rows and notices that were added since the last call.
  api::PreviewInfo take();
  /// Returns true if all outputs that were opened since begin_job() are full.
  bool is_job_full() const;
  void begin_job();
  /// Why rows were dropped, if any were.
  std::optional<std::string> limit() const;

 private:
  struct Output {
    std::size_t rows = 0;
    bool full = false;
  };

  const std::size_t most_rows_;
  mutable std::mutex mutex_;
  std::uint32_t ids_ = 0;
  std::map<std::uint32_t, Output> outputs_;  // those of the running job
  std::size_t bytes_ = 0;
  std::set<std::string> noticed_;
  std::optional<std::string> limit_;
  api::PreviewInfo news_;
};

}  // namespace weir::shell
