#include <weir/lake/table_folder.hpp>

#include <weir/base/file_failure.hpp>
#include <weir/connectors/file_system.hpp>
#include <weir/connectors/input_file.hpp>
#include <weir/objects/object_names.hpp>

namespace weir {
namespace {

class LocalFolder final : public TableFolder {
 public:
  explicit LocalFolder(const std::string& path) : root_(std::filesystem::absolute(path + "/").lexically_normal().parent_path()) {}

  std::string location() const override { return root_; }
  std::vector<std::string> list(const std::string& folder, const std::string& prefix) override {
    std::vector<std::string> names;
    for (const auto& file : files_.list(root_ / folder, FileSystem::Depth::Flat)) {
      if (file.filename().string().starts_with(prefix)) names.push_back(file.filename());
    }
    return names;
  }
  bool has(const std::string& name) override { return files_.size(root_ / name).has_value(); }
  std::optional<std::string> read(const std::string& name) override {
    if (!has(name)) return std::nullopt;
    try {
      const InputFile file(root_ / name);
      std::string bytes(file.size(), '\0');
      bytes.resize(file.read(0, bytes));
      return bytes;
    } catch (const Failure&) {
      if (has(name)) throw;
      return std::nullopt;  // another writer has just removed it
    }
  }

  bool create(const std::string& name, std::string_view bytes) override {
    const std::filesystem::path hidden = write_hidden(name, bytes);
    std::error_code error;
    std::filesystem::create_hard_link(hidden, root_ / name, error);
    files_.remove(hidden);
    if (error && error != std::errc::file_exists) throw_file_failure("link", root_ / name, error.value());
    files_.sync_directory(hidden.parent_path());
    return !error;
  }
  void replace(const std::string& name, std::string_view bytes) override {
    files_.rename(write_hidden(name, bytes), root_ / name);
    files_.sync_directory(directory_of(root_ / name));
  }
  void remove(const std::string& name) override { files_.remove(root_ / name); }

 private:
  void make_folder(const std::filesystem::path& folder) {
    if (files_.size(folder)) return;
    make_folder(folder.parent_path());
    files_.make_directories(folder);
    files_.sync_directory(folder.parent_path());
  }

  std::filesystem::path write_hidden(const std::string& name, std::string_view bytes) {
    std::filesystem::path hidden = directory_of(root_ / name) / ("." + random_name() + ".tmp");
    make_folder(hidden.parent_path());
    const auto file = files_.open(hidden, 0);
    try {
      file->append(bytes);
      file->sync();
    } catch (const Failure&) {
      files_.remove(hidden);  // the disk may be full
      throw;
    }
    return hidden;
  }

  const std::filesystem::path root_;
  FileSystem& files_ = real_file_system();
};

class StoredFolder final : public TableFolder {
 public:
  StoredFolder(const ObjectServer& server, std::string prefix, const StopSignal& stop)
      : prefix_(std::move(prefix)),
        url_(server.root + prefix_),
        store_(server.open(stop)),
        whole_(dynamic_cast<WholeObjects*>(store_.get())) {
    if (whole_ == nullptr) throw PermanentFailure("a table cannot be in " + url_ + "; only local files and S3 are supported");
    store_->check(prefix_);
    const auto creates = [&] { return whole_->create(prefix_ + "_weir_probe", "\n"); };
    if (creates() && creates())
      throw PermanentFailure("the server of " + url_ + " ignores If-None-Match, so that commits could overwrite each other");
  }

  std::string location() const override { return url_.substr(0, url_.size() - 1); }
  std::vector<std::string> list(const std::string& folder, const std::string& prefix) override {
    std::vector<std::string> names = store_->list(prefix_ + folder + "/" + prefix);
    for (std::string& name : names) name.erase(0, prefix_.size() + folder.size() + 1);
    return names;
  }
  bool has(const std::string& name) override { return store_->size(prefix_ + name).has_value(); }
  std::optional<std::string> read(const std::string& name) override {
    auto whole = store_->read_version(prefix_ + name, 0, INT32_MAX, "");
    if (!whole) return std::nullopt;
    if (whole->bytes.size() != whole->version.bytes) throw Failure("only part of " + url_ + name + " was received");
    return std::move(whole->bytes);
  }
  bool create(const std::string& name, std::string_view bytes) override { return whole_->create(prefix_ + name, bytes); }
  void replace(const std::string& name, std::string_view bytes) override { whole_->replace(prefix_ + name, bytes); }
  void remove(const std::string& name) override { whole_->remove(prefix_ + name); }

 private:
  const std::string prefix_;
  const std::string url_;  // with a slash at the end
  const std::unique_ptr<ObjectStore> store_;
  WholeObjects* const whole_;
};

}  // namespace

std::unique_ptr<TableFolder> local_table_folder(const std::string& path) {
  if (path.empty() || path.find("://") != std::string::npos)
    throw PermanentFailure("a table without a server needs the path of a folder, not '" + path + "'");
  return std::make_unique<LocalFolder>(path);
}

std::unique_ptr<TableFolder> stored_table_folder(const ObjectServer& server, std::string path, const StopSignal& stop) {
  if (!path.empty() && !path.ends_with('/')) path += '/';
  return std::make_unique<StoredFolder>(server, std::move(path), stop);
}

}  // namespace weir
