// A log may get rows and be moved to another folder, or compressed and removed, before its source looks again. No name leads to these rows
// then, but an open descriptor shows that they exist. So the logs that a task has read last stay open, and a warning names those that
// have grown out of reach. A removed file keeps its room on the disk until the next look.
//
// Only on local disks: a network file system cannot remove a file that is open. Of one source's task; one thread.
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>

#include <weir/connectors/input_file.hpp>

namespace weir {

class OperatorContext;

class ClosedLogs {
 public:
  /// A reader has the file now.
  void release(const InputFile& file);
  /// Its reader is done for now, after so many bytes.
  void keep(const InputFile& file, std::uint64_t read_bytes) noexcept;

  /// Gives the name under which the source will read on in a file that has lost its own, if there is one.
  using Find = std::function<std::optional<std::string>(const InputFile&)>;
  void look(const Find& find, OperatorContext& context);

 private:
  struct Log {
    std::unique_ptr<InputFile> file;
    std::string name;  // as of the last look
    std::uint64_t read_bytes = 0;
    struct stat status{};  // when it was closed
  };

  std::list<Log> logs_;  // the one that was read last at the end
};

}  // namespace weir
