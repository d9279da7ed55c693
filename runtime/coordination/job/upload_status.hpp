// The progress of a job's uploads to object storage. A value.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include <weir/state/publish_after.hpp>

namespace weir {

struct UploadStatus {
  std::string directory;  // the URL of the job's folder
  PublishAfter publish_after = PublishAfter::Checkpoint;
  std::uint64_t checkpoint = 0;                      // the newest one that is known to be uploaded
  std::optional<std::int64_t> behind_since_ms = {};  // when the checkpoint after that one completed, or this leader took over
  std::uint64_t bytes = 0;                           // uploaded under this leader, or by this process
  std::string error = {};                            // why the last try failed; empty after a success
};

}  // namespace weir
