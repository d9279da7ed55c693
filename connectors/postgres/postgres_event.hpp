// A Change<T> says what happened to a row. An event also says when and in which transaction, and it can stand for a TRUNCATE, which no
// change can. PostgresSlot::events() yields them.
#pragma once

#include <weir/postgres/columns.hpp>

namespace weir {

/// Snapshot: a row that the table had when the job began. Truncate: all rows are gone. An update of the key is a Delete and an Insert.
enum class PostgresAction : std::uint8_t { Snapshot, Insert, Update, Delete, Truncate };

template <class T>
struct PostgresEvent {
  PostgresAction action = PostgresAction::Insert;
  Change<T> change = {};          // of a Truncate, it has neither row
  EventTime committed = {};       // by the server's clock; of a Snapshot, when that was taken
  std::uint32_t transaction = 0;  // the server's xid; 0 for a Snapshot
  std::uint64_t lsn = 0;          // where the commit or the snapshot is in the log: the same for all events of a transaction

  friend bool operator==(const PostgresEvent&, const PostgresEvent&) = default;
};
template <class T>
constexpr auto weir_fields(const PostgresEvent<T>*) {
  using Event = PostgresEvent<T>;
  return std::make_tuple(make_field("action", &Event::action), make_field("change", &Event::change),
                         make_field("committed", &Event::committed), make_field("transaction", &Event::transaction),
                         make_field("lsn", &Event::lsn));
}
template <class T>
constexpr std::string_view weir_record_name(const PostgresEvent<T>*) {
  return "PostgresEvent";
}

}  // namespace weir
