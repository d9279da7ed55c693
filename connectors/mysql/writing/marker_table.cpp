#include <weir/mysql/marker_table.hpp>

#include <algorithm>

#include <mysqld_error.h>

#include <weir/connectors/connector_terms.hpp>

namespace weir::mysql {

void create_if_missing(Connection& server, const TablePath& table, const std::string& columns) {
  try {
    server.run("SELECT 1 FROM " + table.quoted() + " LIMIT 0");
  } catch (const ServerError& error) {
    if (error.code() != ER_NO_SUCH_TABLE) throw;
    server.run("CREATE TABLE IF NOT EXISTS " + table.quoted() + " (" + columns + ") ENGINE = InnoDB CHARACTER SET ascii COLLATE ascii_bin");
  }
  require_transactions(server, table);
}

MarkerTable::MarkerTable(Connection& server, const TablePath& table, std::string sink)
    : server_(server), table_(table.quoted()), sink_(std::move(sink)) {
  try {
    create_if_missing(server_, table,
                      "lane VARCHAR(100) PRIMARY KEY, number BIGINT UNSIGNED NOT NULL, sink LONGBLOB NOT NULL, written DATETIME NOT NULL");
    server_.run("INSERT INTO " + table_ + " (lane, number, sink, written) SELECT '', 0, '', NOW() FROM DUAL WHERE FALSE; UPDATE " + table_ +
                " SET number = 0 WHERE FALSE; DELETE FROM " + table_ + " WHERE FALSE");
  } catch (const ServerError& error) {
    throw PermanentFailure(std::string(error.what()) + "; to write each row exactly once, the sink records its progress in the table " +
                               table_ + ". Grant CREATE, SELECT, INSERT, UPDATE and DELETE on it, or name " + term::kOtherMarkers.text(),
                           term::kOtherMarkers);
  }
}

std::string MarkerTable::insert(const std::string& lane, std::uint64_t number, const std::string& text) const {
  return "INSERT INTO " + table_ + " (lane, number, sink, written) VALUES (" + quote_text(lane) + ", " + std::to_string(number) +
         ", _binary" + quote_text(text) +
         ", UTC_TIMESTAMP()) ON DUPLICATE KEY UPDATE number = GREATEST(number, VALUES(number)), sink = VALUES(sink), written = "
         "VALUES(written)";
}

std::uint64_t MarkerTable::publish(const Parcel& parcel, const std::function<std::vector<Refusal>()>& write) {
  // The marker is locked first, so that a second writer of these rows waits, and then sees that they are there.
  const std::string lock = "; SELECT number FROM " + table_ + " WHERE lane = " + quote_text(parcel.lane) + " FOR UPDATE";
  const std::uint64_t marker = std::stoull(server_.value(insert(parcel.lane, 0, sink_) + lock).value_or("0"));
  if (marker > parcel.after) {
    std::string notes;
    for (const Tuple& part : notes_under(parcel.lane)) notes += part.at(1).value_or("");
    refusals_ = refusals_in(notes);
    std::ranges::sort(refusals_, {}, [](const Refusal& refusal) { return std::pair(refusal.after, refusal.offset); });
    return marker;
  }
  refusals_ = write();
  server_.run(insert(parcel.lane, parcel.number, sink_));
  update_notes(parcel);
  if (marker < parcel.after) warn_of_lost_rows(sink_, server_.title());
  return parcel.number;
}

bool MarkerTable::has_reached(const std::string& lane, std::uint64_t number) {
  return std::stoull(server_.value("SELECT MAX(number) FROM " + table_ + " WHERE lane = " + quote_text(lane)).value_or("0")) >= number;
}

std::vector<Tuple> MarkerTable::notes_under(const std::string& name) {
  return server_.run("SELECT lane, sink FROM " + table_ + " WHERE lane LIKE " + quote_text(name + "/%"));
}

void MarkerTable::update_notes(const Parcel& parcel) {
  for (auto next = refusals_.begin(); next != refusals_.end();) {
    const std::string name = note_name(parcel.lane, parcel.after) + "/" + std::to_string(next->offset);
    std::string part;
    while (next != refusals_.end() && part.size() < server_.max_statement_bytes() / 4) part += note_of({*next++});
    server_.run(insert(name, parcel.number, part));
  }
  // Deleting a range would also wait for the lock on the next lane's marker.
  for (const std::uint64_t after : parcel.settled) {
    for (const Tuple& part : notes_under(note_name(parcel.lane, after)))
      server_.run("DELETE FROM " + table_ + " WHERE lane = " + quote_text(part.at(0).value_or("")));
  }
}

}  // namespace weir::mysql
