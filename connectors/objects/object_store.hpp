// What sources and sinks need of a server that keeps named objects, such as S3 and HDFS. An object is written in pieces that no reader
// sees, appears whole, and does not change afterwards. Names are relative to the store's root, with "/" between their parts.
//
// Every call blocks until the server has answered or the store's StopSignal is raised. It throws PermanentFailure when the server has
// understood and refused, and Failure when another try may help. One thread at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <weir/connectors/tcp_socket.hpp>
#include <weir/record/record.hpp>

namespace weir {

/// An object as far as the server has it. Checkpoints keep this, so that another process can complete the object.
struct ObjectUpload {
  std::string name;
  std::string id = {};                 // empty until the first piece goes up
  std::vector<std::string> tags = {};  // the server's receipt for each piece
  std::uint64_t bytes = 0;             // of these pieces
};
WEIR_RECORD(ObjectUpload, name, id, tags, bytes);

class ObjectStore {
 public:
  virtual ~ObjectStore() = default;

  /// Finds out within some seconds whether the server is there and lets this user see what is under a prefix.
  virtual void check(const std::string& prefix) = 0;
  /// The names of all objects under a prefix, in any order.
  virtual std::vector<std::string> list(const std::string& prefix) = 0;
  /// In bytes; empty when there is no such object.
  virtual std::optional<std::uint64_t> size(const std::string& name) = 0;
  /// Fewer bytes than asked for when the object has become shorter.
  virtual std::string read(const std::string& name, std::uint64_t offset, std::uint64_t bytes) = 0;

  /// The id of a new upload.
  virtual std::string begin(const std::string& name) = 0;
  /// Sends the piece that follows those of `upload`, and returns its tag.
  virtual std::string add(const ObjectUpload& upload, std::string_view piece) = 0;
  /// Makes the object of exactly the pieces that `upload` names.
  virtual void complete(const ObjectUpload& upload) = 0;
  /// Removes what is left of the upload of an object that is complete.
  virtual void tidy(const std::string& /*name*/) {}
};

struct ObjectServer {
  std::string root;  // what messages and checkpoints put before an object's name: "s3://bids/"
  /// Sends nothing yet. The signal must outlive the store.
  std::function<std::unique_ptr<ObjectStore>(const StopSignal&)> open;
};

}  // namespace weir
