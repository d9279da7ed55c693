// Streams the WAL from the job's position, using two connections.
//
// The first receives the WAL. It never queries a table, because the server would then decode old changes with the table's current columns.
//
// The second queries the catalog and detects a shutdown. A server that shuts down rejects new connections, closes ordinary ones, and waits
// until its WAL is read and confirmed. Confirming needs checkpoints, which may need the same server, so the reader disconnects immediately.
#pragma once

#include <atomic>

#include <weir/postgres/log_overlap.hpp>
#include <weir/postgres/table_decoder.hpp>

namespace weir::postgres {

/// The WAL positions that the task and the reader thread exchange.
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
