// VECTOR_SEARCH with the extension pgvector. It is a lookup whose key is the query vector, and whose last column is the score.
#include <array>
#include <utility>

#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>
#include <weir/postgres/postgres_lookup.hpp>
#include <weir/postgres/table_columns.hpp>
#include <weir/postgres_tables/postgres_connectors.hpp>
#include <weir/tables/jdbc_lookup.hpp>

namespace weir::rows {
namespace {

struct VectorMetric {
  const char* distance;  // pgvector's operator
  const char* score;
};
/// In the order of the option 'vector-search.metric'.
constexpr std::array<VectorMetric, 3> kVectorMetrics{
    {{"<=>", "1 - weir_distance"}, {"<->", "1 / (1 + weir_distance)"}, {"<#>", "0 - weir_distance"}}};

struct VectorQuery {
  std::string table;
  std::string column;
  std::string selected;  // the quoted names of the other result columns, each followed by a comma
  VectorMetric metric;
  std::uint32_t top_k;
};

class VectorQueries final : public relational::LookupConnection {
 public:
  VectorQueries(const postgres::Server& server, const VectorQuery& query, const StopSignal& stop)
      : server_(server, stop, postgres::Connection::Mode::Transactions) {
    using postgres::quote_name;
    const auto extension =
        server_.run("SELECT extnamespace::regnamespace, extversion !~ '^0[.][0-7][.]' FROM pg_extension WHERE extname = 'vector'");
    if (extension.empty()) throw PermanentFailure(title() + ": VECTOR_SEARCH needs pgvector; run CREATE EXTENSION vector in the database");
    const std::string schema = extension.front().front().value_or("");
    const std::string type = vector_type(query, schema);
    const std::string top_k = std::to_string(query.top_k);

    // Without these settings, an HNSW index returns at most 40 rows, and fewer if some of them are deleted or filtered by a view.
    head_ = postgres::Connection::begin() +
            "SELECT FROM set_config('hnsw.ef_search', greatest(coalesce(nullif(current_setting('hnsw.ef_search', true), '')::int, 40), " +
            top_k + ")::text, true) setting WHERE setting IS NULL; ";
    if (extension.front().back() == "t")
      head_ += "SET LOCAL hnsw.iterative_scan = strict_order; SET LOCAL ivfflat.iterative_scan = relaxed_order; ";
    head_ += "SELECT " + query.selected + query.metric.score + ", weir_number - 1 FROM unnest(ARRAY[";
    // The distance is NULL for a missing vector, and NaN for the cosine of a zero vector.
    tail_ = "]::" + type + "[]) WITH ORDINALITY weir_keys (weir_vector, weir_number), LATERAL (SELECT " + query.selected +
            quote_name(query.column) + "::" + type + " OPERATOR(" + schema + "." + query.metric.distance +
            ") weir_vector AS weir_distance FROM " + postgres::quote_table(query.table) + " ORDER BY weir_distance LIMIT " + top_k +
            ") weir_rows WHERE weir_distance <> 'NaN' ORDER BY weir_number, weir_distance; COMMIT";
  }

  std::string title() const override { return server_.title(); }

  std::vector<std::vector<relational::Tuple>> fetch(const std::vector<relational::KeyValues>& keys) override {
    const auto literal = [](const relational::KeyValues& key) { return postgres::quote_text(key.front()); };
    return postgres::tuples_by_key(server_.run(head_ + joined(mapped(keys, literal), ", ") + tail_), keys.size());
  }

 private:
  /// The type in which vectors are compared. It is the column's own if possible, so that its index applies.
  std::string vector_type(const VectorQuery& query, const std::string& schema) {
    const postgres::TableColumns table = postgres::columns_of(server_, query.table);
    const postgres::TableColumn* column = table.find(query.column);
    if (column == nullptr) throw PermanentFailure(title() + ": '" + query.table + "' has no column '" + query.column + "'");
    return column->is_array ? schema + ".vector" : column->declared;
  }

  postgres::Connection server_;
  std::string head_;  // the statements before and after the query vectors
  std::string tail_;
};

}  // namespace

LookupFactory pgvector_search(const TableSpec& table, const PostgresAddress& address, const LookupPlan& plan) {
  const auto score = static_cast<std::uint32_t>(table.columns.size());
  const PickedColumns picked(plan.columns, {score}, score);
  Fields columns = server_fields_of(table, {picked.columns().begin(), picked.columns().end() - 1});
  const Field key{server_fields_of(table, plan.key).front().name, DataType::array(DataType::of(TypeId::Float))};
  VectorQuery query{address.table, key.name, "", kVectorMetrics.at(table.options.choice("vector-search.metric").value_or(0)), plan.top_k};
  for (const Field& column : columns) query.selected.append(postgres::quote_name(column.name)).append(", ");
  columns.push_back({"weir_score", DataType::of(TypeId::Double)});

  relational::LookupDialect dialect = postgres::lookup_dialect(address.server, address.table, Rounding::HalfAwayFromZero);
  dialect.connect = [server = address.server, query](const std::vector<ValuePart>&, const ValueType&, const StopSignal& stop) {
    return std::make_unique<VectorQueries>(server, query, stop);
  };
  return jdbc_lookup({std::move(dialect), address.table, {key}, std::move(columns), picked}, table.options);
}

}  // namespace weir::rows
