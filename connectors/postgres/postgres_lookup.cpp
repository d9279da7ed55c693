#include <weir/postgres/postgres_lookup.hpp>

#include <weir/base/text.hpp>
#include <weir/connectors/refusals.hpp>
#include <weir/postgres/table_columns.hpp>

namespace weir::postgres {
namespace {

using relational::KeyValues;

constexpr Duration kSilence{120'000};  // far longer than a lookup takes

/// Empty when the server finds fault with a value.
std::optional<std::vector<Tuple>> select_unless_unfit(Connection& server, const std::string& query) {
  try {
    return server.run(Connection::begin() + query + "; COMMIT");
  } catch (const ServerRefusal& refusal) {
    // Some types, such as ltree, report a syntax error.
    if (!refusal.report().state.starts_with("22") && refusal.report().state != "42601") throw;
    server.go_on();
    server.run("ROLLBACK");
    return std::nullopt;
  }
}

class KeyQueries final : public relational::LookupConnection {
 public:
  KeyQueries(const Server& server, std::string table, const std::vector<ValuePart>& key, const ValueType& row, const StopSignal& stop)
      : server_(server, stop, Connection::Mode::Transactions), table_(std::move(table)), row_(row) {
    server_.expect_answers_within(kSilence);
    for (const ValuePart& part : key) fields_.push_back(shape_of(part.name, *part.type));
    find_key_columns();
  }

  std::string title() const override { return server_.title(); }

  std::vector<std::vector<Tuple>> fetch(const std::vector<KeyValues>& keys) override { return tuples_by_key(select(keys), keys.size()); }

 private:
  void find_key_columns() {
    const TableColumns table = columns_of(server_, table_);
    for (const FieldShape& field : fields_) {
      const TableColumn* column = table.find(field.name);
      if (column == nullptr)
        throw PermanentFailure(server_.title() + ": '" + table_ + "' has no column '" + field.name + "'; correct .key");
      if (!can_hold(*column, field))
        throw PermanentFailure(server_.title() + ": column '" + field.name + "' of '" + table_ +
                               "' cannot hold such keys: " + column->declared);
      columns_.push_back(*column);
    }
  }

  /// A key that its columns cannot hold, such as an empty text for a number, makes the server refuse the whole query. It has no row.
  std::vector<Tuple> select(const std::vector<KeyValues>& keys) {
    std::vector<std::string> wanted;
    wanted.reserve(keys.size());
    for (std::size_t i = 0; i < keys.size(); ++i) wanted.push_back(values_row(i, keys[i]));
    if (auto rows = select_unless_unfit(server_, query(wanted))) return *std::move(rows);

    std::vector<std::string> fitting;
    const auto try_keys = [&](std::size_t first, std::size_t end) -> std::optional<RowFault> {
      const std::vector<std::string> some(wanted.begin() + static_cast<std::ptrdiff_t>(first),
                                          wanted.begin() + static_cast<std::ptrdiff_t>(end));
      if (!select_unless_unfit(server_, values_list(some))) return RowFault{};
      fitting.insert(fitting.end(), some.begin(), some.end());
      return std::nullopt;
    };
    sift_rows(wanted.size(), try_keys, [](std::size_t, const RowFault&) {});
    return fitting.empty() ? std::vector<Tuple>() : server_.run(Connection::begin() + query(fitting) + "; COMMIT");
  }

  std::string values_row(std::size_t index, const KeyValues& values) const {
    std::string row = "(" + std::to_string(index);
    for (std::size_t i = 0; i < values.size(); ++i) row.append(", ").append(quote_text(text_for(columns_[i], fields_[i], values[i])));
    return row + ")";
  }

  /// A first row of NULLs gives the keys the types that their columns have now, without domains and limits.
  std::string values_list(const std::vector<std::string>& rows) const {
    std::string list = "VALUES (NULL";
    for (const FieldShape& field : fields_)
      list.append(", (SELECT ").append(quote_name(field.name)).append(" FROM ").append(quote_table(table_)).append(" WHERE false)");
    return list + "), " + joined(rows, ", ");
  }

  /// The last column says which key a row is for: the server may write a key differently than it was given.
  std::string query(const std::vector<std::string>& rows) const {
    std::string names = "weir_number";
    std::vector<std::string> conditions;
    for (const FieldShape& field : fields_) {
      const std::string name = "weir_key_" + std::to_string(conditions.size());
      names.append(", ").append(name);
      conditions.push_back(quote_name(field.name).append(" = ").append(name));
    }
    return "SELECT " + quote_names(column_names(row_)) + ", weir_number FROM (" + values_list(rows) + ") weir_keys (" + names + ") JOIN " +
           quote_table(table_) + " ON " + joined(conditions, " AND ");
  }

  Connection server_;
  const std::string table_;
  const ValueType& row_;
  std::vector<FieldShape> fields_;  // of a key
  std::vector<TableColumn> columns_;
};

}  // namespace

std::vector<std::vector<Tuple>> tuples_by_key(std::vector<Tuple> rows, std::size_t keys) {
  std::vector<std::vector<Tuple>> tuples(keys);
  for (Tuple& tuple : rows) {
    const std::size_t index = std::stoul(tuple.back().value_or("0"));
    tuple.pop_back();
    tuples.at(index).push_back(std::move(tuple));
  }
  return tuples;
}

relational::LookupDialect lookup_dialect(const Server& server, const std::string& table, Rounding decimals) {
  const auto make_parser = [decimals](const ValueType& row) {
    return std::bind_front(&TupleParser::parse, std::make_shared<TupleParser>(row, decimals));
  };
  const auto connect = [server, table](const std::vector<ValuePart>& key, const ValueType& row, const StopSignal& stop) {
    return std::make_unique<KeyQueries>(server, table, key, row, stop);
  };
  return {"PostgreSQL", column_text, make_parser, connect};
}

RowFinder::RowFinder(const LookupOptions& options)
    : relational::RowFinder({lookup_dialect(options.server, options.table), options.table, options.key, options.cache_rows,
                             options.cache_for, options.row, options.make_row, options.make_answer, options.caches_misses}) {}

}  // namespace weir::postgres
