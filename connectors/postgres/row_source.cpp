#include <weir/postgres/row_source.hpp>

#include <weir/connectors/connector_terms.hpp>

namespace weir::postgres {

void lift_time_limits(Connection& server) {
  server.run(
      "SET statement_timeout = 0; SET idle_in_transaction_session_timeout = 0; "
      "SELECT set_config('transaction_timeout', '0', false) WHERE current_setting('transaction_timeout', true) IS NOT NULL");
}

bool RecordMaker::fill(void* row, const Tuple& tuple, std::int64_t number) {
  const auto wrong = parse(tuple, row);
  if (wrong) reject(tuple, *wrong, number);
  return !wrong;
}

void RecordMaker::reject(const Tuple& tuple, const std::string& wrong, std::int64_t number) {
  const std::string text = relational::text_of(tuple);
  bad_rows_.handle({.text = text}, {split_ + ":" + std::to_string(number) + ": " + wrong, static_cast<std::uint64_t>(number), 1, false,
                                    false, term::of_unreadable_row()});
}

}  // namespace weir::postgres
