// The entry point for checkpoints and savepoints in HDFS; see state/remote_folder.hpp.
#include <weir/hdfs/hadoop_defaults.hpp>
#include <weir/hdfs/server.hpp>
#include <weir/objects/checkpoint_folder.hpp>

namespace weir {

extern "C" RemoteFolderEntry weir_hdfs_remote_folder;

void weir_hdfs_remote_folder(const StorageLocation& location, std::unique_ptr<RemoteFolder>& folder) {
  const StorageAccess access(location);
  HdfsServer server{access.text("hdfs.web-url"), access.text("hdfs.user", "HADOOP_USER_NAME"), access.secret("hdfs.delegation-token")};
  if (server.name_node.empty()) {
    const std::string address = access.authority().empty() ? default_name_node() : access.authority();
    server.name_node = "http://" + (location.url.starts_with("webhdfs") ? address : address.substr(0, address.rfind(':')) + ":9870");
  }
  folder = open_checkpoint_folder(object_server(server), access.path());
}

}  // namespace weir
