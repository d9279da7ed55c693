// The publishing side of an outbox: it cuts the rows that are due into parcels for the sink's publisher, and finds the rows that the
// server has rejected. It lives on the commit group's thread, for as long as one connection.
#pragma once

#include <span>

#include <weir/connectors/outbox.hpp>

namespace weir {

class ParcelWriter {
 public:
  /// Connects, or joins `session` if that is not null.
  ParcelWriter(Outbox& outbox, DatabaseSession* session);

  const Outbox& outbox() const { return outbox_; }
  Publisher& publisher() { return *publisher_; }

  void look_for_lost_rows();
  /// Waits until other tasks have published the rows that precede this task's next ones. Returns false when the task ends.
  bool await_older_lanes();
  /// Writes the selected rows. It may be called again after a rollback.
  void write();
  /// Moves one parcel of held rows to the server, if the outbox asks for that.
  void spill();

  // These need the thread's lock.
  bool has_work() const { return outbox_.has_due() || outbox_.must_spill(); }
  /// Selects the rows of the next transaction. Returns false if there are none.
  bool select_due_rows();
  /// After the commit.
  void remove_published();

 private:
  using Pieces = std::span<const SharedRows>;

  struct Refused {
    std::vector<RefusedRow> rows = {};
    std::vector<Refusal> places = {};  // of the same rows, each relative to its own piece
  };
  struct Written {
    LaneRange range;  // up to the lane's marker
    Refused refused = {};
  };

  bool await_answer(const LanePlace& end);
  Pieces next_parcel(Pieces pieces) const;
  std::optional<std::string> rows_of(Pieces pieces) const;
  bool keeps_markers() const;
  std::optional<Written> skip_delivered(LaneRange range);
  Written write_parcel(Pieces pieces);
  Refused refused_rows(std::vector<Refusal> refusals, const Parcel& parcel) const;
  void drop_obsolete_spills();

  Outbox& outbox_;
  OutboxOptions& options_;
  ServerThread& thread_;
  const std::unique_ptr<Publisher> publisher_;
  DatabaseSession* const session_;  // null if each parcel is a transaction
  ProcessingTime next_question_;
  Duration question_interval_{100};

  // Of the current transaction.
  std::vector<SharedRows> due_;
  std::vector<LaneRange> settled_;
  std::vector<Written> written_;
  bool drops_interrupted_ = false;
};

}  // namespace weir
