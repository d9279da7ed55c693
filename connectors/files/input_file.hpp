// Sources read files in blocks and start anywhere. An InputFile is an open file and the name that messages call it by.
// A resource; one thread.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>

#include <sys/stat.h>

#include <weir/base/descriptor.hpp>

namespace weir {

/// `type` is the f_type of statfs().
bool is_network_file_system(std::uint32_t type);

class InputFile {
 public:
  /// Throws Failure when there is no such file, or it cannot be read, or is a directory, a pipe or a device.
  explicit InputFile(std::string path);

  /// Fills as much of `block` as the file has from `offset` on; 0 bytes: its end.
  std::size_t read(std::uint64_t offset, std::span<char> block) const;
  /// Of the open file, whatever has its name by now.
  struct stat status() const;
  std::uint64_t size() const { return static_cast<std::uint64_t>(status().st_size); }
  const std::string& path() const { return path_; }
  /// The first byte from `offset` on that is not zero, or the end.
  std::uint64_t behind_zeros(std::uint64_t offset) const;

  /// The same open file once more.
  std::unique_ptr<InputFile> duplicate() const;
  bool has_name(const std::string& name) const;
  /// Whether the file that has its name by now has the same bytes before `end`.
  bool has_copy_of(std::uint64_t end) const;
  /// False on network file systems.
  bool is_local() const;

  /// Whether any process has the file open for writing. Unknown for other users' files and on network file systems.
  enum class Writer : std::uint8_t { None, Present, Unknown };
  Writer writer() const;

 private:
  InputFile(std::string path, int descriptor);

  std::string path_;
  Descriptor descriptor_;
};

}  // namespace weir
