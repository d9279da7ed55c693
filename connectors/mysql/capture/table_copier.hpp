// Copies tables between transactions of the log, one chunk at a time.
//
// It selects a chunk, reads the log up to the chunk's high mark, and puts the logged rows over the selected ones. The chunk then has the
// state at the capture's position, as all rows that were emitted before it do.
#pragma once

#include <weir/mysql/log_reader.hpp>
#include <weir/mysql/read_view.hpp>

namespace weir::mysql::cdc {

class TableCopier {
 public:
  TableCopier(CaptureSession& session, ChangeRouter& router, LogReader& log) : session_(session), router_(router), log_(log) {}

  /// False if nothing can be copied at this position of the log.
  bool copy_some();

 private:
  /// Valid as long as the session's version stays the same.
  struct Copy {
    const ScanProgress& progress;
    RowShapePtr shape;
    CopyOrder order;
    Ancestors ancestors;
    bool has_consistent_reads;
    std::size_t limit;  // the rows of the next chunk
    int failed_attempts = 0;
  };
  struct Chunk;

  void choose_table();
  bool gives_up_instead_of_locking() const;
  std::nullopt_t give_up_keeping(const std::string& cause);
  std::optional<ChunkWindow> read(const std::function<void()>& select);
  std::optional<ChunkWindow> read_window(const ReadView::Mark& mark);
  std::optional<ChunkWindow> read_snapshot(const ReadView::Mark& mark, const std::function<void()>& select);
  void copy_chunk();
  void emit_chunk(const Chunk& chunk, ChunkWindow window);
  void copy_hashed();
  void add_row(std::string_view row);
  void publish(std::string last_key);
  void finish();

  CaptureSession& session_;
  ChangeRouter& router_;
  LogReader& log_;
  std::uint64_t version_ = 0;
  std::optional<Copy> copy_;
  std::optional<ReadView> view_;
};

}  // namespace weir::mysql::cdc
