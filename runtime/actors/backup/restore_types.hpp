// The bodies of POST /api/v1/restore. They are read and written as those of node/api_types.hpp are.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/record/record.hpp>

namespace weir::api {

struct RestoreRequest {
  std::optional<std::string> directory = {};  // absent: the leader's
  std::optional<std::string> backup = {};     // absent: the only one there
  std::map<std::string, std::string> storage_options = {};
  std::vector<std::uint64_t> skip_jobs = {};
  bool dry_run = false;
  bool force = false;  // although the backup's cluster is running

  friend bool operator==(const RestoreRequest&, const RestoreRequest&) = default;
};
WEIR_LAZY_RECORD(RestoreRequest, directory, backup, storage_options, skip_jobs, dry_run, force);

struct RestoredJobInfo {
  std::uint64_t id = 0;
  std::string name = {};
  std::string status = {};  // running, or how it has ended
  std::uint32_t parallelism = 1;
  std::optional<std::uint64_t> checkpoint = {};
  std::optional<std::int64_t> completed_ms = {};
  std::uint64_t bytes = 0;
};
WEIR_LAZY_RECORD(RestoredJobInfo, id, name, status, parallelism, checkpoint, completed_ms, bytes);

struct RestoreInfo {
  std::string outcome = {};  // planned, restored, unchanged
  std::string directory = {};
  std::string backup = {};
  std::vector<RestoredJobInfo> jobs = {};
  std::vector<std::string> objects = {};  // of the catalog
  std::vector<std::string> warnings = {};
};
WEIR_LAZY_RECORD(RestoreInfo, outcome, directory, backup, jobs, objects, warnings);

}  // namespace weir::api
