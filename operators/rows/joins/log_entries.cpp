#include <weir/rows/log_entries.hpp>

#include <weir/state/chunk_writer.hpp>

namespace weir::rows {
namespace {

using LogEntries = ChunkWriter<std::uint64_t, std::uint64_t, std::int64_t, std::uint8_t, std::string, std::string>;
enum LogColumn : std::uint8_t { LogHash, LogNumber, LogTime, LogState, LogKey, LogRow };

struct PagedRowHead {
  std::int64_t time = 0;
  std::uint32_t key_bytes = 0;
  std::uint32_t zero = 0;
};

}  // namespace

std::string LogEntry::schema() { return to_text(LogEntries::schema()); }

void LogEntry::read_all(const StateChunk& chunk, const std::function<void(const LogEntry&)>& visit) {
  auto bound = bind(LogEntries::schema(), parse_schema(chunk.schema).or_throw());
  if (!bound) throw Failure("state '" + chunk.table + "' cannot be restored: " + bound.error().message);
  Cursors in(chunk.block, std::move(bound).or_throw());
  for (std::uint32_t entry = 0; entry < chunk.block.rows; ++entry) {
    visit({{in.next<std::uint64_t>(LogHash, Kind::UInt64), in.next_text(LogKey)},
           in.next<std::uint64_t>(LogNumber, Kind::UInt64),
           in.next<std::int64_t>(LogTime, Kind::Int64),
           static_cast<State>(in.next<std::uint8_t>(LogState, Kind::UInt8)),
           in.next_text(LogRow)});
  }
}

PagedRow PagedRow::of(std::string_view value) {
  PagedRowHead head;
  value.copy(reinterpret_cast<char*>(&head), sizeof head);
  if (value.size() < sizeof head + head.key_bytes) throw Failure("a row in the state of a join is corrupt");
  return {head.time, value.substr(sizeof head, head.key_bytes), value.substr(sizeof head + head.key_bytes)};
}

void PagedRow::write(std::string& value) const {
  const PagedRowHead head{time, static_cast<std::uint32_t>(key.size())};
  value.assign(reinterpret_cast<const char*>(&head), sizeof head).append(key).append(row);
}

}  // namespace weir::rows
