// A snapshot has a manifest list, which names manifests, which name data files or delete files. These values hold every field of format
// versions 1 to 3, so that a manifest of another writer can be rewritten without loss.
#pragma once

#include <array>

#include <weir/lake/single_values.hpp>
#include <weir/lake/table_scan.hpp>

namespace weir::lake::iceberg {

struct Metadata;
struct Snapshot;

enum class Status : std::uint8_t { Existing, Added, Deleted };

struct ManifestEntry {
  Status status = Status::Added;
  VersionId snapshot = kNoVersion;  // that added the file, or deleted it
  std::int64_t sequence = 0;        // the data sequence number, which decides which deletes apply
  std::optional<std::int64_t> file_sequence = {};
  TableFile file = {};  // `columns` are sorted by ID, and their bounds are encoded
  std::string format = "PARQUET";
  std::optional<std::int64_t> sort_order = {};
  std::optional<std::int64_t> first_row_id = {};
  Scalar referenced_file = {};
  std::optional<std::int64_t> content_offset = {};
  std::optional<std::int64_t> content_bytes = {};

  bool is_live() const { return status != Status::Deleted; }
  bool is_vector() const { return format == "PUFFIN"; }
  /// Empty if the column has no statistics.
  const ColumnStatistics& column(int id) const;
  Bounds bounds(const TableField& field) const { return decode_bounds(field, {column(field.id).lower, column(field.id).upper}); }
  std::string partition() const { return partition_key(file.spec_id, file.partition); }
};

struct PartitionSummary {
  bool has_null = false;
  std::optional<bool> has_nan = false;
  Bounds bounds = {};  // encoded
};

struct EntryCounts {
  std::array<std::int64_t, 3> by_status{};

  std::int64_t& operator[](Status status) { return by_status[static_cast<std::size_t>(status)]; }
  std::int64_t operator[](Status status) const { return by_status[static_cast<std::size_t>(status)]; }
  std::int64_t live() const { return (*this)[Status::Existing] + (*this)[Status::Added]; }
};

struct Manifest {
  std::string path = {};
  std::int64_t bytes = 0;
  int spec_id = 0;
  bool has_deletes = false;  // it lists delete files instead of data files
  std::int64_t sequence = 0;
  std::int64_t min_sequence = 0;
  VersionId snapshot = kNoVersion;  // that added it
  EntryCounts files = {};
  EntryCounts rows = {};
  std::vector<PartitionSummary> partitions = {};  // empty if unknown
  std::optional<std::int64_t> first_row_id = {};

  void count(const ManifestEntry& entry);
};

/// These throw MissingFile, or PermanentFailure for a corrupt file. Inherited fields and those that version 1 may omit are filled in.
std::vector<Manifest> read_manifest_list(TableFolder& folder, const Metadata& table, const Snapshot& snapshot);
std::vector<ManifestEntry> read_manifest(TableFolder& folder, const Metadata& table, const Manifest& manifest);
std::vector<ManifestEntry> read_live_entries(TableFolder& folder, const Metadata& table, const Manifest& manifest);

/// The entries must be data files or delete files of one spec.
std::string encode_manifest(const Metadata& table, std::span<const ManifestEntry> entries);
/// The record in a list of such a manifest with at least one entry, without its path and size.
Manifest describe_manifest(const Metadata& table, const Snapshot& snapshot, std::span<const ManifestEntry> entries);
std::string encode_manifest_list(const Metadata& table, const Snapshot& snapshot, std::span<const Manifest> manifests);

}  // namespace weir::lake::iceberg
