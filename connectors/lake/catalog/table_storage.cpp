#include <weir/lake/table_storage.hpp>

#include <algorithm>
#include <cstdlib>

#include <weir/hdfs/server.hpp>

namespace weir::lake {
namespace {

std::string setting_or_variable(const std::string& setting, const char* variable) {
  const char* const value = std::getenv(variable);
  return setting.empty() && value != nullptr ? value : setting;
}

}  // namespace

FileUrl::FileUrl(const std::string& location) : name(location) {
  const std::size_t colon = location.find("://");
  if (colon == std::string::npos || location.find('/') < colon) return;
  const std::size_t slash = std::min(location.find('/', colon + 3), location.size());
  scheme = location.substr(0, colon);
  authority = location.substr(colon + 3, slash - colon - 3);
  name.erase(0, scheme == "s3" ? slash + 1 : slash);
}

S3Server s3_server_of(const LakeProperties& properties) {
  S3Server server{.endpoint = setting_or_variable(properties.text({"s3.endpoint"}), "AWS_ENDPOINT_URL"),
                  .region = properties.text({"client.region", "s3.region"}),
                  .session_token = properties.secret({"s3.session-token"}),
                  .authorities = properties.text({"s3.ca-file"})};
  if (const Secret key = properties.secret({"s3.access-key-id", "s3.access-key"}); !key.empty()) server.access_key = key;
  if (const Secret key = properties.secret({"s3.secret-access-key", "s3.secret-key"}); !key.empty()) server.secret_key = key;
  if (properties.enabled("s3.instance-role")) server.instance_role = S3InstanceRole::Yes;
  return server;
}

ObjectServer hdfs_server_of(const FileUrl& url, const LakeProperties& properties) {
  if (url.scheme != "hdfs" && url.scheme != "webhdfs")
    throw PermanentFailure("files in " + url.root() + " are not supported; a table must be on a local disk, in S3 or in HDFS");
  std::string address = properties.text({"hdfs.web-url"});
  if (address.empty()) {
    if (url.authority.empty()) throw PermanentFailure("the HDFS path names no NameNode; write hdfs://HOST/..., or set 'hdfs.web-url'");
    address = "http://" + (url.scheme == "hdfs" ? url.authority.substr(0, url.authority.rfind(':')) + ":9870" : url.authority);
  }
  return object_server(HdfsServer{.name_node = address,
                                  .user = setting_or_variable(properties.text({"hdfs.user"}), "HADOOP_USER_NAME"),
                                  .token = properties.secret({"hdfs.delegation-token"})});
}

}  // namespace weir::lake
