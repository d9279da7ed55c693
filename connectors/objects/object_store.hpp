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

#include <weir/base/result.hpp>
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
WEIR_LAZY_RECORD(ObjectUpload, name, id, tags, bytes);

/// The upload is no longer there: it was completed or aborted.
class UploadGone : public PermanentFailure {
 public:
  using PermanentFailure::PermanentFailure;
};

/// Tells an object from another that takes its name.
struct ObjectVersion {
  std::uint64_t bytes = 0;
  std::string tag = {};  // S3's ETag, the file id of HDFS; empty where the store has none
};
WEIR_LAZY_RECORD(ObjectVersion, bytes, tag);

struct ListedObject {
  std::string name;
  std::string tag = {};
  std::uint64_t bytes = 0;  // tell a source its lag, and that an object has grown and kept its tag
};

/// Bytes of an object, with the version that they are of.
struct ObjectRange {
  ObjectVersion version;
  std::string bytes = {};
};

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

  // The same three with versions. Unless a store has better ones, they are made of those above, and know sizes only.
  virtual std::vector<ListedObject> list_versions(const std::string& prefix);
  virtual std::optional<ObjectVersion> version(const std::string& name);
  /// Empty when there is no such object. No bytes need to come when it has another tag than `tag`, if that is given.
  virtual std::optional<ObjectRange> read_version(const std::string& name, std::uint64_t offset, std::uint64_t bytes,
                                                  const std::string& tag);

  /// The id of a new upload.
  virtual std::string begin(const std::string& name) = 0;
  /// Throws UploadGone if it is. Only needed of a store whose add() would not.
  virtual void require_open(const ObjectUpload&) {}
  /// Sends the piece that follows those of `upload`, and returns its tag.
  virtual std::string add(const ObjectUpload& upload, std::string_view piece) = 0;
  /// Makes the object of exactly the pieces that `upload` names.
  virtual void complete(const ObjectUpload& upload) = 0;
  /// Removes what is left of the upload of an object that is complete.
  virtual void tidy(const std::string& /*name*/) {}
};

/// A store that writes an object by one request, atomically and durably, implements this beside ObjectStore.
class WholeObjects {
 public:
  virtual ~WholeObjects() = default;
  /// False if the name is taken. Of several writers exactly one succeeds.
  virtual bool create(const std::string& name, std::string_view bytes) = 0;
  virtual void replace(const std::string& name, std::string_view bytes) = 0;
  /// No error when there is none.
  virtual void remove(const std::string& name) = 0;
};

struct ObjectServer {
  std::string root;  // what messages and checkpoints put before an object's name: "s3://bids/"
  /// Sends nothing yet. The signal must outlive the store.
  std::function<std::unique_ptr<ObjectStore>(const StopSignal&)> open;
  std::string not_in_names = {};  // characters that the store refuses in a folder's name

  /// Calls ObjectStore::check() on a connection of its own.
  void check(const std::string& prefix) const {
    const StopSignal stop;
    open(stop)->check(prefix);
  }
};

}  // namespace weir
