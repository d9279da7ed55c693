// The versions of a Delta or Iceberg table, as readers see them: which files hold the rows of a version, and what each commit has added.
//
// Calls block. After a Failure, the object remains usable and the call may be repeated. PermanentFailure has a message that continues
// "cannot read the table X: ". One thread at a time.
#pragma once

#include <functional>
#include <map>

#include <weir/lake/lake_address.hpp>
#include <weir/lake/table_file.hpp>

namespace weir::lake {

/// A Delta version or an Iceberg snapshot ID.
using VersionId = std::int64_t;
/// The empty table before its first commit.
inline constexpr VersionId kNoVersion = -1;

struct VersionChoice {
  enum class Kind : std::uint8_t {
    Latest,      // of the branch or tag; kNoVersion if it has no snapshot
    Id,          // the version `number`
    AsOf,        // the version that was current at the time `number`
    BeforeId,    // the parent of the version `number`, which need not exist any more; kNoVersion if there is none
    BeforeTime,  // the parent of the first commit at or after the time `number`; Latest if there is no such commit
    Earliest,    // the parent of the oldest commit that is retained
  };
  Kind kind = Kind::Latest;
  std::int64_t number = 0;     // times are in milliseconds since 1970
  std::string reference = {};  // an Iceberg branch or tag; empty: main
};

struct ScanSchema {
  TableField root;
  /// Otherwise fields are found by TableField::stored_name(), ignoring case.
  bool matches_by_id = false;
  /// The names of a field in files without field IDs, by its ID: Iceberg's name mapping.
  std::map<int, std::vector<std::string>> mapped_names = {};
  /// The value of a field in files that lack it, by its ID: Iceberg's initial-default.
  std::map<int, Scalar> defaults = {};
};

struct TableIdentity {
  std::string uuid;
  std::int64_t revision = 0;  // grows with every commit: Delta's newest version, or Iceberg's last-updated-ms
};

/// What metadata says of one column in a file or a manifest. The default says nothing.
struct ColumnRange {
  Scalar lower = {};  // inclusive bounds of the values other than NULL and NaN, in the type of the field; NULL: unbounded
  Scalar upper = {};
  bool may_have_nulls = true;
  bool may_have_values = true;  // NaN is a value
  /// If set, it returns false for a value that does not occur, such as one of another bucket.
  std::function<bool(const Scalar&)> may_contain = {};
};
/// The argument is a primitive field of ScanRequest::schema, by reference into it. It may be within structs.
using RangeLookup = std::function<ColumnRange(const TableField&)>;

struct ScanRequest {
  /// Gives the types of bounds and constants. It may be older or newer than the files, so its fields are identified by ID or stored name.
  const ScanSchema& schema;
  /// Returns false if no row within the ranges is needed. If it is not set, all files are.
  std::function<bool(const RangeLookup&)> may_match = {};
  /// For plan_commit(): what sequence_of() returned for `after` while it existed.
  std::int64_t after_sequence = 0;
  /// For plan_commit(): the top-level columns of `schema` that are read; by default all.
  std::optional<std::vector<TableField>> columns = {};
};

/// Names deleted rows of a data file by their positions.
struct PositionDeletes {
  enum class Kind : std::uint8_t {
    ParquetFile,   // Iceberg's rows of file_path and pos
    StoredVector,  // length:u32be vector crc32:u32be, at `offset` in a Puffin file or in Delta's file of deletion vectors
    InlineVector,  // vector := magic:u32 bitmap
  };
  Kind kind = Kind::ParquetFile;
  std::string path = {};
  std::int64_t offset = 0;
  std::int64_t bytes = 0;   // of the Parquet file, or of the stored vector with its length and checksum
  std::int64_t rows = 0;    // the record count or the cardinality
  std::string vector = {};  // of an InlineVector, decoded
};

struct ScanFile {
  /// `columns` may be empty, and `rows` is -1 if it is unknown. In Iceberg, `path` is spelled as in the manifest.
  TableFile file;
  std::int64_t sequence = 0;  // Iceberg's data sequence number; 0 in Delta
  /// The values of identity partitions, by the names in ScanRequest::schema.
  std::map<ColumnPath, Scalar> constants = {};
  std::vector<PositionDeletes> position_deletes = {};
};

/// Applies to the data files with a lower sequence number and the same spec and partition, or of any partition if its own is empty.
struct EqualityDeletes {
  TableFile file;
  std::int64_t sequence = 0;
};

struct ScanPlan {
  std::vector<ScanFile> files = {};  // in any order
  /// Each is listed once, and the reader matches them with the data files. They may be pruned by partition and by their key columns.
  std::vector<EqualityDeletes> equality_deletes = {};
  std::vector<TableField> dropped_keys = {};  // top-level equality fields that ScanRequest::schema lacks
  std::int64_t pruned_files = 0;              // includes the data files of pruned manifests
};

struct CommitPlan {
  VersionId version = kNoVersion;
  std::string operation = {};  // the format's name, for messages: "overwrite", "MERGE"
  /// It has removed data files or added deletes, other than by compaction. ScanRequest::may_match has no effect on this.
  bool removes_rows = false;
  ScanPlan added = {};         // the data files that it has added, with the position deletes of the same commit; none for a compaction
  bool drops_deletes = false;  // it has removed delete files other than by compaction, which may restore rows
};

class TableScan {
 public:
  virtual ~TableScan() = default;

  /// Loads the newest metadata, which all other calls then use. Throws PermanentFailure if the table does not exist.
  virtual TableIdentity refresh() = 0;
  /// Resolves the paths of plans. The reference is valid as long as this object.
  virtual TableFolder& folder() = 0;
  /// Throws PermanentFailure that says which versions or times exist, if the chosen one does not.
  virtual VersionId resolve(const VersionChoice& choice) = 0;
  /// Iceberg's sequence number of a snapshot; 0 if it has none, or has expired.
  virtual std::int64_t sequence_of(VersionId /*version*/) { return 0; }
  /// The schema of a version, or the table's current schema.
  virtual ScanSchema schema(std::optional<VersionId> version) = 0;
  /// Throws PermanentFailure if the version has expired, or needs a feature that Weir lacks. kNoVersion has no files.
  virtual ScanPlan plan_version(VersionId version, const ScanRequest& request) = 0;
  /// Plans the commit that follows `after` in the history of `last`, which differs from it. `after` itself may have expired. Throws
  /// PermanentFailure that names the cause if that commit has expired, or if `after` is no ancestor of `last`, as after a rollback.
  virtual CommitPlan plan_commit(VersionId after, VersionId last, const ScanRequest& request) = 0;
  /// Plans the version `parent`, which `commit` follows. A format may derive it from the commit if it has expired.
  virtual ScanPlan plan_parent(VersionId parent, VersionId /*commit*/, const ScanRequest& request) { return plan_version(parent, request); }
};

/// These send nothing yet. The signal must outlive the result.
std::unique_ptr<TableScan> open_delta_scan(const LakeAddress& address, const StopSignal& stop);
std::unique_ptr<TableScan> open_iceberg_scan(const LakeAddress& address, const StopSignal& stop);

}  // namespace weir::lake
