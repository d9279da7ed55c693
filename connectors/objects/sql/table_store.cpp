#include <weir/objects_tables/table_store.hpp>

#include <algorithm>

#include <weir/objects/object_editing.hpp>
#include <weir/stores/object_servers.hpp>
#include <weir/tables/table_overwrite.hpp>

namespace weir::rows {
namespace {

class StoreDirectory final : public TableDirectory {
 public:
  StoreDirectory(std::unique_ptr<ObjectStore> store, const StorePath& path)
      : store_(std::move(store)),
        editing_(dynamic_cast<ObjectEditing&>(*store_)),
        root_(path.folder()),
        has_folders_(path.provider.has_folders()) {}

  std::vector<std::string> list(const std::string& folder) override {
    const std::string prefix = root_ + folder;
    if (has_folders_ && !store_->size(prefix)) return {};
    std::vector<std::string> names = store_->list(prefix);
    std::erase_if(names, [&](const std::string& name) { return name.ends_with('/') || !name.starts_with(prefix); });
    for (std::string& name : names) name.erase(0, prefix.size());
    return names;
  }
  std::optional<std::string> read(const std::string& name) override {
    const std::optional<std::uint64_t> bytes = store_->size(root_ + name);
    if (!bytes) return std::nullopt;
    return *bytes == 0 ? "" : store_->read(root_ + name, 0, *bytes);
  }
  void write(const std::string& name, std::string_view bytes) override { editing_.replace(root_ + name, bytes); }
  void move(const std::string& from, const std::string& to) override { editing_.move(root_ + from, root_ + to); }
  void remove(const std::string& name) override {
    if (has_folders_ || !name.ends_with('/')) editing_.remove(root_ + name);
  }
  void remove_all(const std::string& folder) override { editing_.remove_all(root_ + folder); }

 private:
  const std::unique_ptr<ObjectStore> store_;
  ObjectEditing& editing_;
  const std::string root_;
  const bool has_folders_;
};

std::string as_folder(const std::string& url) { return url.ends_with('/') ? url : url + "/"; }

/// Removes the files of an INSERT OVERWRITE whose commit is incomplete.
void exclude_overwritten(std::vector<std::string>& names, const std::string& whole, TableDirectory& directory) {
  if (names.empty() || std::ranges::count(names, whole) > 0) return;
  const std::string folder = as_folder(whole);
  const std::set<std::string> excluded = excluded_files(directory);
  std::erase_if(names, [&](const std::string& name) { return name.starts_with(folder) && excluded.contains(name.substr(folder.size())); });
}

}  // namespace

StorePath store_path_of(const TableOptions& options) {
  const StorageUrl url(options.required("path"));
  if (url.provider == nullptr) options.refuse("path", "must be a local path, or begin with one of " + storage_schemes_text());
  StorePath path{*url.provider, url.name};
  if (url.authority.empty() && !path.provider.has_folders()) options.refuse("path", "must name a bucket");
  while (path.name.ends_with('/')) path.name.pop_back();
  if (path.name.empty() && path.provider.has_folders()) path.name = "/";
  return path;
}

ObjectServer store_of(const TableOptions& options) {
  StoreSettings settings;
  for (const auto& [key, value] : options.all()) {
    const std::string secret(secret_key_of(key));
    const OptionRule* const rule = options.rule(key);
    if (secret != key) settings.set(secret, options.secret(secret));
    else if (rule != nullptr && rule->type == OptionType::Boolean && find_storage_option(key) != nullptr)
      settings.set(key, options.enabled(key) ? "true" : "false");
    else settings.set(key, value);
  }
  return object_server_at(StorageUrl(options.required("path")), settings);
}

std::unique_ptr<TableDirectory> store_directory_of(const TableOptions& options, const StopSignal& stop) {
  return std::make_unique<StoreDirectory>(store_of(options).open(stop), store_path_of(options));
}

ObjectReading object_reading_of(const FileTable& table, BadRows bad_rows) {
  constexpr std::size_t kSideBySide = 4;  // objects of a task, as in ObjectSource
  const TableOptions& options = table.spec().options;
  ObjectReading reading{.server = store_of(options),
                        .path = store_path_of(options).name,
                        .names = "*",
                        .format = {},
                        .look_every = table.monitor_interval(),
                        .errors = {bad_rows},
                        .side_by_side = kSideBySide,
                        .is_table = true};
  if (reading.look_every) return reading;
  reading.exclude = [options, whole = reading.server.root + reading.path](std::vector<std::string>& names, const StopSignal& stop) {
    exclude_overwritten(names, whole, *store_directory_of(options, stop));
  };
  return reading;
}

OptionRules store_options(const TableOptions& options) { return option_group(store_path_of(options).provider.name); }

std::vector<MetadataKey> object_metadata() {
  std::vector<MetadataKey> metadata = FileScan::metadata();
  std::erase_if(metadata, [](const MetadataKey& key) { return !key.type.is_text(); });  // a listing has neither size nor time
  return metadata;
}

std::function<bool(const std::string&)> scanned_objects(const FileScan& scan, const ObjectReading& reading) {
  const std::string whole = reading.server.root + reading.path;
  return [&scan, whole, folder = as_folder(whole)](const std::string& name) {
    return name == whole ? scan.reads(name, "") : name.starts_with(folder) && scan.reads(name, name.substr(folder.size()));
  };
}

}  // namespace weir::rows
