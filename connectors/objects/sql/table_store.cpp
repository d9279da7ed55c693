#include <weir/objects_tables/table_store.hpp>

#include <algorithm>
#include <cstdlib>

#include <weir/hdfs/hadoop_defaults.hpp>
#include <weir/hdfs/server.hpp>
#include <weir/objects/object_editing.hpp>
#include <weir/s3/server.hpp>
#include <weir/tables/table_overwrite.hpp>

namespace weir::rows {
namespace {

class StoreDirectory final : public TableDirectory {
 public:
  StoreDirectory(std::unique_ptr<ObjectStore> store, const StorePath& path)
      : store_(std::move(store)), editing_(dynamic_cast<ObjectEditing&>(*store_)), root_(path.folder()), has_folders_(!path.is_s3()) {}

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

}  // namespace

StorePath store_path_of(const TableOptions& options) {
  const std::string url = options.required("path");
  const std::size_t begin = url.find("://") + 3;
  const std::size_t slash = std::min(url.find('/', begin), url.size());
  StorePath path{url.substr(0, begin - 3), url.substr(begin, slash - begin), url.substr(slash)};
  if (path.authority.empty() && path.is_s3()) options.refuse("path", "must name a bucket");
  while (path.name.ends_with('/')) path.name.pop_back();
  if (path.is_s3()) path.name.erase(0, 1);
  else if (path.name.empty()) path.name = "/";
  return path;
}

ObjectServer store_of(const TableOptions& options) {
  const StorePath path = store_path_of(options);
  const auto given = [&](std::string_view key, const char* variable) {
    const char* const value = std::getenv(variable);
    return options.text(key).value_or(value == nullptr ? "" : value);
  };
  if (path.is_s3()) {
    S3Server server{path.authority, given("s3.endpoint", "AWS_ENDPOINT_URL"), options.text("s3.region").value_or("")};
    if (const Secret key = options.secret("s3.access-key"); !key.empty()) server.access_key = key;
    if (const Secret key = options.secret("s3.secret-key"); !key.empty()) server.secret_key = key;
    if (options.enabled("s3.instance-role")) server.instance_role = S3InstanceRole::Yes;
    return object_server(server);
  }
  const std::string address = path.scheme == "hdfs" ? path.authority.substr(0, path.authority.rfind(':')) + ":9870" : path.authority;
  const HdfsServer cluster{.name_node = options.text("hdfs.web-url").value_or("http://" + address),
                           .user = given("hdfs.user", "HADOOP_USER_NAME"),
                           .token = options.secret("hdfs.delegation-token")};
  ObjectServer server = object_server(cluster);
  if (!path.authority.empty() || options.has("hdfs.web-url")) return server;
  server.open = [cluster](const StopSignal& stop) {  // the configuration is that of the machine that runs the task
    HdfsServer configured = cluster;
    configured.name_node = "http://" + default_name_node() + ":9870";
    return object_server(configured).open(stop);
  };
  return server;
}

std::unique_ptr<TableDirectory> store_directory_of(const TableOptions& options, const StopSignal& stop) {
  return std::make_unique<StoreDirectory>(store_of(options).open(stop), store_path_of(options));
}

ObjectReading object_reading_of(const FileTable& table, BadRows bad_rows) {
  constexpr std::size_t kSideBySide = 4;  // objects of a task, as in ObjectSource
  const TableOptions& options = table.spec().options;
  return {.server = store_of(options),
          .path = store_path_of(options).name,
          .names = "*",
          .format = {},
          .look_every = table.monitor_interval(),
          .errors = {bad_rows},
          .side_by_side = kSideBySide,
          .may_be_empty = true};
}

OptionRules store_options(const TableOptions& options) { return option_group(store_path_of(options).is_s3() ? "s3" : "hdfs"); }

std::vector<MetadataKey> object_metadata() {
  std::vector<MetadataKey> metadata = FileScan::metadata();
  std::erase_if(metadata, [](const MetadataKey& key) { return !key.type.is_text(); });  // a listing has neither size nor time
  return metadata;
}

std::vector<std::string> scanned_objects(const FileScan& scan, const ObjectReading& reading, std::vector<std::string> names) {
  const std::string whole = reading.server.root + reading.path;
  const std::string folder = whole.ends_with('/') ? whole : whole + "/";
  std::erase_if(names, [&](const std::string& name) {
    return name == whole ? !scan.reads(name, "") : !name.starts_with(folder) || !scan.reads(name, name.substr(folder.size()));
  });
  if (reading.look_every || names.empty() || std::ranges::count(names, whole) > 0) return names;
  const StopSignal never;
  const std::set<std::string> excluded = excluded_files(*store_directory_of(scan.table().spec().options, never));
  std::erase_if(names, [&](const std::string& name) { return excluded.contains(name.substr(folder.size())); });
  return names;
}

}  // namespace weir::rows
