// The entry point for checkpoints and savepoints in S3; see state/remote_folder.hpp.
#include <cstdlib>

#include <weir/encoding/ascii.hpp>
#include <weir/objects/checkpoint_folder.hpp>
#include <weir/s3/server.hpp>

namespace weir {

extern "C" RemoteFolderEntry weir_s3_remote_folder;

void weir_s3_remote_folder(const StorageLocation& location, std::unique_ptr<RemoteFolder>& folder) {
  const StorageAccess access(location);
  const auto is_chosen = [&](const std::string& key, const std::string& choice, const std::string& usual) {
    const std::string value = ascii::lowercase(access.text(key));
    if (!value.empty() && value != choice && value != usual)
      throw PermanentFailure("'" + key + "' must be '" + usual + "' or '" + choice + "'");
    return value == choice;
  };
  S3Server server{access.authority(), access.text("s3.endpoint", "AWS_ENDPOINT_URL"), access.text("s3.region")};
  if (!server.endpoint.empty() && server.endpoint.find("://") == std::string::npos) server.endpoint = "https://" + server.endpoint;
  if (const Secret key = access.secret("s3.access-key"); !key.empty()) server.access_key = key;
  if (const Secret key = access.secret("s3.secret-key"); !key.empty()) server.secret_key = key;
  server.session_token = access.secret("s3.session-token");
  if (is_chosen("s3.instance-role", "true", "false")) server.instance_role = S3InstanceRole::Yes;
  if (!is_chosen("s3.checksum", "sha256", "crc32c")) server.checksum = S3Checksum::Crc32c;
  if (const char* const bundle = std::getenv("AWS_CA_BUNDLE")) server.authorities = bundle;
  folder = open_checkpoint_folder(object_server(server), access.path().substr(1));
}

}  // namespace weir
