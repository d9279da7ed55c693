// Turns the rows of one task into data files, and for upserts also into equality delete files. Every changed key is deleted, even that of
// an insertion, so that replaying changes converges. It performs no I/O. One thread.
#pragma once

#include <weir/lake/file_layout.hpp>
#include <weir/lake/file_set.hpp>
#include <weir/lake/sink_options.hpp>
#include <weir/lake/upsert_buffer.hpp>

namespace weir::lake {

class TableWriter {
 public:
  using Store = std::function<void(const std::string& path, const std::string& bytes)>;

  /// `table` is the result of prepare_table(). Throws PermanentFailure if the job's rows do not fit it.
  TableWriter(const SinkOptions& options, const TableDescription& table, Store store);
  ~TableWriter();
  TableWriter(const TableWriter&) = delete;
  TableWriter& operator=(const TableWriter&) = delete;

  const FileLayout& layout() const { return layout_; }
  bool upserts() const { return upserts_.has_value(); }

  /// `rows` has the job's schema. A negative sign deletes the row's key; `signs` is empty if there are no deletions.
  void write(ParquetColumn rows, std::span<const std::int8_t> signs = {});
  std::size_t buffered_upsert_bytes() const { return upserts_ ? upserts_->held_bytes() : 0; }
  /// Closes all files, and returns those since the last call. The sets must be committed in order.
  FileSet flush();
  /// Stores a file that is already encoded. `kind` has its spec, partition and equality IDs.
  void add(TableFile kind, const EncodedParquet& encoded);

 private:
  class PartitionedFiles;

  const LakeFormat format_;
  const ParquetField job_schema_;
  const TableDescription table_;
  const TableField matched_;
  const FileLayout layout_;
  const Store store_;
  FileSet written_;
  std::optional<UpsertBuffer> upserts_;
  std::unique_ptr<PartitionedFiles> data_;
  std::unique_ptr<PartitionedFiles> deletes_;  // only for upserts
};

}  // namespace weir::lake
