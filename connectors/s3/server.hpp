// Where a bucket of S3 is and how to get in. The keys come from their Secrets and from nowhere else. They are read for each request, so
// that keys in files may be replaced while the job runs.
#pragma once

#include <string>

#include <weir/connectors/secret.hpp>
#include <weir/objects/object_store.hpp>

namespace weir {

struct S3Server {
  std::string bucket = {};
  std::string endpoint = {};  // of a server that is not Amazon's: "http://localhost:9000"
  std::string region = "us-east-1";
  Secret access_key = Secret::environment("AWS_ACCESS_KEY_ID");  // none: requests are not signed, as for a public bucket
  Secret secret_key = Secret::environment("AWS_SECRET_ACCESS_KEY");
  Secret session_token = {};     // of temporary keys
  std::string authorities = {};  // file of the certificates (PEM) that the server's is signed with; empty: those of this system
};

ObjectServer object_server(const S3Server& options);

}  // namespace weir
