#include <weir/state/mounted_folder.hpp>

#include <algorithm>
#include <atomic>
#include <fstream>

#include <unistd.h>

#include <weir/base/durable_file.hpp>
#include <weir/base/error_details.hpp>
#include <weir/state/object_fields.hpp>

namespace weir {
namespace {

namespace fs = std::filesystem;

class MountedFolder final : public RemoteFolder {
 public:
  explicit MountedFolder(fs::path root) : root_(std::move(root)) {}

  void write(const std::string& name, std::string_view bytes) override { check(publish(name, bytes, ::rename), "write", name); }

  bool create(const std::string& name, std::string_view bytes) override {
    const std::error_code error = publish(name, bytes, ::link);
    if (error != std::errc::file_exists) check(error, "write", name);
    return !error;
  }

  std::optional<std::string> read(const std::string& name, RemoteRange range) override {
    std::error_code error;
    const std::uint64_t size = fs::file_size(root_ / name, error);
    if (error == std::errc::no_such_file_or_directory) return std::nullopt;
    check(error, "read", name);
    std::string bytes(std::min(range.bytes == 0 ? size : range.bytes, size - std::min(size, range.offset)), '\0');
    std::ifstream file(root_ / name, std::ios::binary);
    if (!file.seekg(static_cast<std::streamoff>(range.offset)).read(bytes.data(), std::ssize(bytes)))
      check(std::make_error_code(std::errc::io_error), "read", name);
    return bytes;
  }

  std::vector<std::string> list(const std::string& folder) override {
    std::vector<std::string> names;
    std::error_code error;
    fs::recursive_directory_iterator entry(root_ / folder, error);
    if (error == std::errc::no_such_file_or_directory) return names;
    for (std::error_code ignored; !error && entry != fs::end(entry); entry.increment(error)) {
      const fs::path& path = entry->path();
      if (path.filename().string().starts_with(kUnfinished)) remove_if_abandoned(path);
      else if (!entry->is_directory(ignored)) names.push_back(path.lexically_relative(root_).string());
    }
    check(error, "list", folder);
    std::ranges::sort(names);
    return names;
  }

  void remove(const std::string& name) override {
    std::error_code error;
    fs::remove(root_ / name, error);
    check(error, "remove", name);
  }

  void interrupt() override { interrupted_ = true; }

 private:
  static constexpr const char* kUnfinished = ".unfinished-";

  static void remove_if_abandoned(const fs::path& file) {
    std::error_code error;
    const auto written = fs::last_write_time(file, error);
    if (!error && fs::file_time_type::clock::now() - written > kAbandonedUploadAge) fs::remove(file, error);
  }

  static void create_synced(const fs::path& directory) {
    std::error_code ignored;  // writing the file reports it
    if (fs::exists(directory, ignored) || !directory.has_relative_path()) return;
    create_synced(directory.parent_path());
    if (fs::create_directory(directory, ignored)) sync_directory(directory.parent_path()).or_throw();
  }

  std::error_code publish(const std::string& name, std::string_view bytes, int (*give_name)(const char*, const char*)) const {
    const fs::path file = root_ / name;
    const fs::path hidden = file.parent_path() / (kUnfinished + random_object_id());
    create_synced(file.parent_path());
    std::error_code error = write_synced_file(hidden, bytes, {.mode = 0600});
    if (!error && give_name(hidden.c_str(), file.c_str()) != 0) error.assign(errno, std::generic_category());
    ::unlink(hidden.c_str());
    if (!error) sync_directory(file.parent_path()).or_throw();
    return error;
  }

  void check(std::error_code error, const std::string& action, const std::string& name) const {
    if (interrupted_) error = std::make_error_code(std::errc::operation_canceled);
    if (error)
      throw Failure("cannot " + action + " " + (root_ / name).string() + ": " + error.message(),
                    system_error_details(error.value(), root_ / name));
  }

  const fs::path root_;
  std::atomic<bool> interrupted_ = false;
};

}  // namespace

std::unique_ptr<RemoteFolder> open_mounted_folder(const fs::path& directory) { return std::make_unique<MountedFolder>(directory); }

}  // namespace weir
