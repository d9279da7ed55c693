// Reads the log from the job's place on, over two connections.
//
// The first gets the log, and runs no query on a table: the server would then decode old changes by the table's present columns.
//
// The second asks the catalog, and notices a shutdown. A server that shuts down lets nobody in, ends its ordinary connections, and waits
// until its log is read and confirmed. That takes checkpoints, which may need the same server. So the reader leaves at once.
#pragma once

#include <atomic>

#include <weir/postgres/log_overlap.hpp>
#include <weir/postgres/table_decoder.hpp>

namespace weir::postgres {

/// What the task and the reader tell each other.
struct LogPlaces {
  std::atomic<Lsn> confirmed{0};  // the job will never need the log before this again
  std::atomic<Lsn> log_end{0};    // at the reader's last status
};

class LogReader {
 public:
  LogReader(CaptureSession& session, CatalogWatch& watch, LogPlaces& places) : session_(session), watch_(watch), places_(places) {}

  /// Ends only by throwing.
  [[noreturn]] void run();

 private:
  using Clock = std::chrono::steady_clock;

  void start();
  std::optional<std::string> receive(Duration timeout);
  Connection& queries();
  void send_status();
  void check_catalog();
  void take(const LogMessage& message);
  void take_columns(const LogMessage& message);
  void take_change(const LogMessage& message);
  void take_partition(std::size_t index, const LogMessage& columns);
  void pass(Lsn lsn);
  void require_same_log(const std::optional<std::string>& difference) const;
  std::optional<std::size_t> index_of(std::uint32_t table) const;
  void hand_on(std::vector<Captured> steps);

  CaptureSession& session_;
  CatalogWatch& watch_;
  LogPlaces& places_;
  std::unique_ptr<Connection> log_;
  std::unique_ptr<Connection> queries_;
  std::optional<LogOverlap> overlap_;
  std::vector<TableDecoder> decoders_;
  std::optional<LogMessage> other_columns_;  // of no table that is read, if the last message was that
  std::optional<Transaction> open_;
  Lsn slot_ = 0;      // where it was at the start
  Lsn received_ = 0;  // all transactions before this have come
  Lsn log_end_ = 0;   // at the last status
  Clock::time_point next_status_;
  Clock::time_point next_check_;
  Clock::time_point next_renewal_;
};

}  // namespace weir::postgres
