// Where an HDFS cluster is and how to get in. Weir speaks WebHDFS, so it needs neither Java nor Hadoop's libraries.
//
// A file is written as pieces in a hidden folder beside its place, which are joined (CONCAT) and renamed. Nothing is appended or truncated:
// both have to wait for the lease of a writer that died.
//
//   upload := folder "/." name ".inprogress/" tag       each try at a piece has a random tag of its own
#pragma once

#include <string>

#include <weir/connectors/secret.hpp>
#include <weir/objects/object_store.hpp>

namespace weir {

struct HdfsServer {
  std::string name_node = {};    // its HTTP address: "http://localhost:9870"
  std::string user = {};         // for a cluster without Kerberos, which believes it
  Secret token = {};             // a delegation token, for a cluster with Kerberos
  std::string authorities = {};  // file of the certificates (PEM) that the servers' are signed with; empty: those of this system
};

/// The names of its objects are absolute paths.
ObjectServer object_server(const HdfsServer& cluster);

}  // namespace weir
