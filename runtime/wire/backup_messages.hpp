// The messages and the stored records of a cluster's backup in object storage (actors/backup). They require protocol 5. Values.
#pragma once

#include <map>
#include <string>
#include <vector>

#include <weir/wire/part_messages.hpp>

namespace weir::wire {

/// From a worker to the leader, before WorkerUp and WorkerReport: what the job's code and options set.
struct StorageDeclared {
  std::string directory = {};  // empty: the node's
  std::map<std::string, std::string> settings = {};
  bool publishes_after_upload = false;

  friend bool operator==(const StorageDeclared&, const StorageDeclared&) = default;
};
WEIR_LAZY_RECORD(StorageDeclared, directory, settings, publishes_after_upload);

/// From the leader to a worker; see message::Uploaded.
struct Uploaded {
  std::uint64_t checkpoint = 0;
};
WEIR_LAZY_RECORD(Uploaded, checkpoint);

enum class UploadStep : std::uint8_t {
  ReadLists,  // the reply is a PartsRead with those that the node has
  Pin,        // keeps the parts until the next Pin; the reply has '1' or '0' for each, whether the node has it
  Upload,     // the reply is encode_packed_chunks() of those that were intact
};

/// From the leader to a store.
struct UploadRequest {
  std::uint64_t request = 0;
  std::uint8_t step = 0;
  std::vector<PartName> parts = {};
  std::string prefix = {};  // of the packs
  std::string folder = {};  // the URL that the leader expects them in
};
WEIR_LAZY_RECORD(UploadRequest, request, step, parts, prefix, folder);

struct UploadReply {
  std::uint64_t request = 0;
  std::string content = {};
  std::string error = {};
};
WEIR_LAZY_RECORD(UploadReply, request, content, error);

/// The stored entry that says where a job's checkpoints go. It outlives the job until its objects are deleted.
struct JobStorage {
  StorageDeclared declared = {};
  std::string configured = {};  // the declared directory, or else the node's; the job moves when this changes
  std::string directory = {};   // the same, unless the job was restored from another one
  std::map<std::string, std::string> settings = {};
  bool has_record = false;    // the cluster's record is written to this directory
  bool is_from_start = true;  // the job had no checkpoint when it got this directory
  std::string final = {};     // identifies the last upload of a job that has ended

  friend bool operator==(const JobStorage&, const JobStorage&) = default;
};
WEIR_LAZY_RECORD(JobStorage, declared, configured, directory, settings, has_record, is_from_start, final);

}  // namespace weir::wire
