// Detects rows that are lost when a log grows and is then moved away, or compressed and removed, between two polls. No path leads to these
// rows, but an open descriptor shows that they exist. The most recently read logs therefore stay open, and a warning names each one that
// has grown out of reach. A removed file keeps its disk space until the next poll.
//
// Only local files are kept, because a network file system cannot remove an open file. One instance per task; one thread.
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
  /// Stops watching the file, because a reader has opened it.
  void release(const InputFile& file);
  /// Starts watching a file whose reader has paused after `read_bytes`.
  void keep(const InputFile& file, std::uint64_t read_bytes) noexcept;

  /// Returns the name under which the source will continue to read a renamed file, if there is one.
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
