// The parts that a sink's task has not published yet, and the thread that sends their pieces to an object store and completes them. All
// functions are for the task's thread, and throw what has ended the other. The task is woken whenever their answers may have changed.
#pragma once

#include <deque>
#include <list>

#include <weir/connectors/server_thread.hpp>
#include <weir/objects/object_store.hpp>

namespace weir {

/// The least that S3 takes for all pieces but the last. Some stores want them equal.
inline constexpr std::size_t kObjectPieceBytes = 5 << 20;

/// A part as far as a checkpoint covers it.
struct StoredObject {
  std::string root;
  ObjectUpload upload;
  std::vector<std::string> pieces = {};  // that the server does not have yet
};
WEIR_RECORD(StoredObject, root, upload, pieces);

class ObjectUploader {
 public:
  struct Part {
    ObjectUpload upload;
    std::deque<std::string> pieces = {};  // the thread reads them without the lock, and only it removes them
    bool closed = false;
    bool restored = false;
    CheckpointId checkpoint = 0;  // of a closed part: the first that covers it; 0: none yet

    bool is_covered_by(CheckpointId complete) const { return checkpoint != 0 && checkpoint <= complete; }
  };

  /// The `restored` parts are closed, and published with the first release().
  ObjectUploader(const ObjectServer& server, std::string folder, std::vector<StoredObject> restored, OperatorContext& context);

  /// Valid until it is closed.
  Part& open(std::string name);
  void add(Part& part, std::string piece);
  void close(Part& part);

  /// Has the checkpoint cover the closed parts. Returns all parts.
  std::vector<StoredObject> snapshot(CheckpointId checkpoint);
  /// The checkpoint is complete.
  void release(CheckpointId checkpoint);
  bool has_published(CheckpointId checkpoint) const;
  bool has_room() const;

 private:
  std::list<Part>::iterator next_work();
  void serve();
  void begin_upload(Part& part);
  void send_piece(Part& part);
  void publish(std::list<Part>::iterator part);
  void complete(Part& part);

  const std::string root_;
  const std::string folder_;
  std::unique_ptr<ObjectStore> store_;
  std::list<Part> parts_;
  std::size_t held_bytes_ = 0;  // of their pieces
  CheckpointId released_ = 0;
  bool checked_ = false;
  ServerThread thread_;
};

}  // namespace weir
