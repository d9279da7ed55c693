// What publishers share to find the rows that a server refuses, and to leave them out. For the sink's own thread.
//
// A transaction that leaves rows out also stores a note of them beside the marker. A task that is restored, or has lost the server's
// answer, finds its rows published, and learns from the note which of them were refused. When a complete checkpoint no longer has those
// rows, Parcel::settled has the note deleted. A server without markers needs no notes: it gets the rows again, and refuses them again.
//
//   name := lane "/" after
//   note := (refusal "\n")*       each a Refusal in JSON
#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include <weir/connectors/publisher.hpp>

namespace weir {

/// Why a row is refused; the members are those of Refusal.
struct RowFault {
  std::string column;
  std::string reason;
};

class RowRefused : public PermanentFailure {
 public:
  explicit RowRefused(const Refusal& refusal) : PermanentFailure(refusal.reason), refusal_(std::make_shared<const Refusal>(refusal)) {}

  const Refusal& refusal() const { return *refusal_; }

 private:
  std::shared_ptr<const Refusal> refusal_;  // owned by the copies of the exception
};

/// For the row at `offset` of the parcel. Throws RowRefused unless rows of the parcel may be left out.
Refusal leave_out(const Parcel& parcel, std::size_t offset, RowFault fault);

/// Offers the rows from `first` to before `end`, and says why if the server has refused them, which it does as a whole.
using TryRows = std::function<std::optional<RowFault>(std::size_t first, std::size_t end)>;

/// For a server that does not say which row it refuses. Offers the rows in their order, all at once and after a refusal fewer at a time,
/// until each has been taken or has been refused by itself. A bad row costs about 2 log n tries, and all of them together at most 3n.
void sift_rows(std::size_t rows, const TryRows& attempt, const std::function<void(std::size_t row, RowFault)>& refuse);

std::string note_name(const std::string& lane, std::uint64_t after);
std::string note_of(const std::vector<Refusal>& refusals);
/// Throws PermanentFailure when the text is no note.
std::vector<Refusal> refusals_in(std::string_view note);

/// For a marker that has gone back, as after a failover to a replica that was behind.
void warn_of_lost_rows(const std::string& sink, const std::string& server);

}  // namespace weir
