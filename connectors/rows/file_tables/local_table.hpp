// What tables of files on this machine have in common, whatever their format.
//
//   part := "part-" sink "-" task "-" number "." run "." extension
//
// `sink` is a hash of the sink's name, so that several INSERTs can share a folder. `run` is drawn when a job starts afresh and kept in its
// state: PartFiles replaces only files whose names end like its own, so a run adds to those of the runs before.
#pragma once

#include <weir/connectors/part_files.hpp>
#include <weir/rows/regex.hpp>
#include <weir/tables/file_scan.hpp>
#include <weir/tables/success_files.hpp>

namespace weir::rows {

/// These two throw TableError.
std::string local_path(const TableOptions& options);
std::optional<Regex> path_pattern(const TableOptions& options);

// These three look at the disk.
/// For list_files(). A folder stands for the files in all folders below it.
std::string files_pattern(const TableOptions& options);
/// A folder without files is a table without rows, as is a table of partitions without a folder.
bool may_be_empty(const TableSpec& table);
ScannedFile scanned_file(const std::string& name);

/// Picks the files that a query reads. One thread.
class LocalScan {
 public:
  /// `scan` must outlive this.
  explicit LocalScan(const FileScan& scan);
  bool reads(const std::string& name);

 private:
  const FileScan& scan_;
  const std::string folder_;  // absolute, with a slash
  std::optional<Regex> pattern_;
};

struct LocalWriting {
  PartOptions parts;  // its suffix lacks the run
  std::string run;
  bool rolls_at_checkpoints = false;
  std::optional<SuccessFiles> success;
};

/// Without suffix and header. Throws TableError.
LocalWriting local_writing(const FileTable& table, const std::string& sink);

/// The parts and success files of one task.
class LocalParts {
 public:
  explicit LocalParts(LocalWriting writing) : writing_(std::move(writing)) {}

  void open(OperatorContext& context);
  void write(const std::string& folder, std::string_view bytes);
  void on_processing_time(ProcessingTime now) { parts_->on_processing_time(now); }
  void before_snapshot(CheckpointId checkpoint);
  void on_complete(CheckpointId checkpoint);
  void finish();

 private:
  LocalWriting writing_;
  std::optional<PartFiles> parts_;
};

}  // namespace weir::rows
