#include <weir/connectors/refusals.hpp>

#include <algorithm>

#include <weir/connectors/json_writing.hpp>
#include <weir/connectors/message_format.hpp>
#include <weir/connectors/warning.hpp>

namespace weir {

Refusal leave_out(const Parcel& parcel, std::size_t offset, RowFault fault) {
  Refusal refusal{parcel.after, offset, std::move(fault.column), std::move(fault.reason)};
  if (parcel.errors == BadRows::Fail) throw RowRefused(refusal);
  return refusal;
}

void sift_rows(std::size_t rows, const TryRows& attempt, const std::function<void(std::size_t row, RowFault)>& refuse) {
  std::size_t size = rows;   // of the next try
  std::size_t suspects = 0;  // the end of the rows that were last refused together
  std::size_t good = 0;      // the first row after the last bad one
  for (std::size_t first = 0; first < rows;) {
    const std::size_t end = std::min(rows, first + size);
    std::optional<RowFault> fault = attempt(first, end);
    if (!fault) {
      first = end;
      size = first < suspects ? (suspects - first + 1) / 2 : 2 * size;
    } else if (end - first > 1) {
      suspects = end;
      size = (end - first) / 2;
    } else {
      refuse(first, *std::move(fault));
      size = end - good;  // the next bad row may be as far away
      first = good = suspects = end;
    }
  }
}

std::string note_name(const std::string& lane, std::uint64_t after) { return lane + "/" + std::to_string(after); }

std::string note_of(const std::vector<Refusal>& refusals) {
  std::string note;
  for (const Refusal& refusal : refusals) {
    append_json(note, value_type<Refusal>(), &refusal, TimeStyle::Iso);
    note += '\n';
  }
  return note;
}

std::vector<Refusal> refusals_in(std::string_view note) {
  std::vector<Refusal> refusals;
  if (note.empty()) return refusals;
  const auto parser = make_message_parser("note", value_type<Refusal>(), {});
  while (!note.empty()) {
    const std::string line(note.substr(0, note.find('\n')));
    if (const auto error = parser->parse(message_row(line, refusals.size() + 1), value_type<std::vector<Refusal>>(), &refusals))
      throw PermanentFailure("a note of refused rows among the markers is damaged; delete it: " + error->message);
    note.remove_prefix(std::min(note.size(), line.size() + 1));
  }
  return refusals;
}

void warn_of_lost_rows(const std::string& sink, const std::string& server) {
  warn(sink,
       server + " has lost rows that it had accepted, or their marker, and they are not written again; check its persistence settings");
}

}  // namespace weir
