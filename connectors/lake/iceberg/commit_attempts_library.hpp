// Deletes the manifests of attempts to commit that have failed. No response proves a failure, because a proxy may have sent the request
// twice, and one copy may still be on its way. An attempt has failed once another snapshot follows its parent. One thread.
#pragma once

#include <weir/lake/iceberg_metadata_library.hpp>

namespace weir::lake::iceberg {

class CommitAttempts {
 public:
  struct Attempt {
    VersionId parent = kNoVersion;
    std::vector<std::string> files;
  };

  /// Call it before the request is sent. `head` is the last snapshot that it adds.
  void add(VersionId head, Attempt attempt) { undecided_[head] = std::move(attempt); }
  /// Call it with each new version of the table.
  void clean_up(TableFolder& folder, const Metadata& table);

 private:
  std::map<VersionId, Attempt> undecided_;
};

/// Ignores failures: orphan files are harmless, and a writer needs no permission to delete.
void discard_files(TableFolder& folder, std::span<const std::string> paths);

}  // namespace weir::lake::iceberg
