// The child processes of a worker, such as Python and Java, form its process group. The kernel kills that group when the worker dies, even
// if the daemon is frozen or dead: the worker holds the only write end of a pipe, and closing an end sends SIGKILL to the owner of the other.
#pragma once

#include <string>

#include <weir/base/descriptor.hpp>

namespace weir {

/// Child processes name their temporary directories weir-KIND-TAG..., with the tag in this environment variable.
inline constexpr const char* kWorkerTagVariable = "WEIR_WORKER_TAG";

/// Removes the temporary directories that killed processes have left, of all tags with this prefix.
void remove_temporary_directories(const std::string& tag);

struct GroupKillPipe {
  static constexpr const char* kReadVariable = "WEIR_KILL_PIPE_READ";
  static constexpr const char* kWriteVariable = "WEIR_KILL_PIPE_WRITE";

  Descriptor read_end;  // the daemon keeps a copy, through which it can disarm the pipe
  Descriptor write_end;

  /// Throws Failure.
  static GroupKillPipe open();
  /// Targets the group that the calling process leads, and keeps the pipe from its children.
  void arm() const;
  void disarm() const;
};

}  // namespace weir
