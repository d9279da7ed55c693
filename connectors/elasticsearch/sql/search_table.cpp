// The connectors to Elasticsearch and OpenSearch. Documents and their IDs are the same as Flink's.
#include <algorithm>

#include <weir/elasticsearch/index_publisher.hpp>
#include <weir/elasticsearch/staged_actions.hpp>
#include <weir/elasticsearch_tables/index_names.hpp>
#include <weir/tables/field_writer.hpp>
#include <weir/tables/keyed_tables.hpp>
#include <weir/tables/row_stager.hpp>
#include <weir/tables/table_format.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::rows {
namespace {

using elasticsearch::Operation;

SearchCluster cluster_of(const TableOptions& options) {
  SearchCluster cluster{.hosts = options.list("hosts"),
                        .path_prefix = options.text("connection.path-prefix").value_or(""),
                        .user = options.text("username").value_or(""),
                        .password = options.secret("password"),
                        .api_key = options.secret("api-key"),
                        .authorities = options.text("tls.authorities").value_or(""),
                        .insecure = options.enabled("allow-insecure")};
  if (cluster.hosts.empty()) options.refuse("hosts", "must not be empty");
  if (!cluster.password.empty() && !options.has("username")) options.refuse_without("password", {"username"}, "needs 'username'");
  for (std::string& host : cluster.hosts) {
    if (host.find("://") == std::string::npos) host.insert(0, "http://");
    try {
      http_origin(host, "separates hosts by semicolons, and each");
    } catch (const PermanentFailure& failure) {
      options.refuse("hosts", failure.what());
    }
  }
  return cluster;
}

elasticsearch::IndexTarget target_of(const TableSpec& table) {
  const TableOptions& options = table.options;
  const auto limit = [](auto value) { return value > 0 ? static_cast<std::size_t>(value) : std::size_t{UINT32_MAX}; };
  const std::string markers = options.required("sink.markers-index");
  if (const auto fault = elasticsearch::index_name_fault(markers)) options.refuse("sink.markers-index", "is invalid: " + *fault);
  return {.cluster = cluster_of(options),
          .index = options.required("index"),
          .markers = table.primary_key.empty() ? "" : markers,
          .bulk = {.document_type = options.text("document-type").value_or(""),
                   .max_actions = limit(*options.integer("sink.bulk-flush.max-actions")),
                   .max_bytes = limit(*options.bytes("sink.bulk-flush.max-size"))}};
}

/// Whether a merge would keep the keys that a map has lost. The server replaces arrays as a whole.
bool has_map(const Fields& fields) {
  return std::ranges::any_of(fields, [](const Field& field) {
    return field.type.id == TypeId::Map || field.type.id == TypeId::Multiset ||
           (field.type.id == TypeId::Row && has_map(field.type.fields));
  });
}

/// Decimals keep their scale by default. If 94.00 were written as 94, the server would map its field as an integer.
TableFormatPtr document_format(TableOptions options) {
  constexpr const char* kPlainDecimals = "json.encode.decimal-as-plain-number";
  if (options.text("format") != "json") options.refuse("format", "must be 'json'");
  if (!options.has(kPlainDecimals)) options.set(kPlainDecimals, "true");
  return make_format(options, "format");
}

class DocumentStager final : public RowStager {
 public:
  /// Throws TableError for an invalid table.
  explicit DocumentStager(const TableSpec& table)
      : target_(target_of(table)),
        publishing_(table.options.is("sink.delivery-guarantee", "exactly-once") ? Publishing::AfterCheckpoint : Publishing::AtOnce),
        fields_(fields_of(table, physical_columns(table))),
        key_(written_places(table, table.primary_key)),
        delimiter_(table.options.required("document-id.key-delimiter")),
        names_(table),
        upsert_(has_map(fields_) ? Operation::Assign : Operation::Merge) {
    encoder_ = document_format(table.options)->encoder(fields_);
    if (table.options.enabled("json.encode.ignore-null-fields") && !key_.empty()) upsert_ = Operation::Patch;
    for (const std::uint32_t column : key_) {
      Field& field = fields_[column];
      if (field.type.is_nested() || field.type.id == TypeId::Bytes)
        throw TableError({.column = field.name}, "a document ID cannot hold " + to_text(field.type.or_null()));
      if (field.type.is_timestamp()) field.type.id = TypeId::Timestamp;  // Flink's IDs have no zone suffix
    }
  }

  /// If an update can move a document to another index, the old row is needed to delete it.
  SinkProperties properties() const {
    if (key_.empty()) return {};
    if (names_.with_own_columns(key_) == key_) return {.takes = RowChanges::Upserts};
    return {.takes = RowChanges::Changes, .by_key = true};
  }

  KeyedTarget keyed_target() const {
    KeyedTarget target{.publishes_at_once = publishing_ == Publishing::AtOnce};
    if (!properties().by_key) return target;
    target.append_location = [names = names_](std::string& key, const RowBatch& batch, std::size_t row) {
      std::string index;
      names.compute(index, batch, row);
      key += index;
    };
    return target;
  }

  StagingOptions open(OperatorContext& /*context*/, const BadRowOptions& errors) override {
    StagingOptions options = elasticsearch::index_staging(target_, errors);
    options.publishing = publishing_;
    return options;
  }

  void bind(const RowBatch& batch) override {
    batch_ = &batch;
    encoder_->bind(batch.columns);
  }

  void append(std::string& staged, std::size_t row) override {
    names_.compute(index_, *batch_, row);
    const std::string id = key_.empty() ? ids_.next() : id_of(row);
    if (batch_->sign(row) < 0) return elasticsearch::stage_action(staged, {Operation::Delete, index_, id});
    document_.clear();
    encoder_->append(document_, row, 1);
    elasticsearch::stage_action(staged, {key_.empty() ? Operation::Create : upsert_, index_, id, document_.view()});
  }

 private:
  std::string id_of(std::size_t row) const {
    std::string id;
    for (const std::uint32_t column : key_) {
      if (column != key_.front()) id += delimiter_;
      append_java_object(id, batch_->column(column), row, fields_[column].type);
    }
    return id;
  }

  const elasticsearch::IndexTarget target_;
  const Publishing publishing_;
  Fields fields_;
  const ColumnList key_;
  const std::string delimiter_;
  const IndexNames names_;
  Operation upsert_;
  std::unique_ptr<RowEncoder> encoder_;
  elasticsearch::DocumentIds ids_;
  const RowBatch* batch_ = nullptr;
  std::string index_;
  RowBytes document_;
};

class SearchConnector final : public TableConnector {
 public:
  SinkProperties writing(const TableSpec& table) const override { return DocumentStager(table).properties(); }

  GraphNode sink(const TableSpec& table, const WritePlan& plan) const override {
    if (plan.changes != RowChanges::Appends && IndexNames(table).reads_clock())
      table.options.refuse("index", "depends on the current time, so an updating query could not find its documents again; use a column");
    TableOptions options = table.options;
    if (options.is("failure-handler", "ignore") && !options.has("sink.errors")) options.set("sink.errors", "skip");
    GraphNode node = staged_sink_node(
        plan.name, options, [table] { return std::make_unique<DocumentStager>(table); },
        IndexNames(table).with_own_columns(written_places(table, table.primary_key)));
    return keyed_sink(std::move(node), table, plan, DocumentStager(table).keyed_target());
  }
};

}  // namespace

extern "C" void weir_elasticsearch_connector(const std::string& /*name*/, TableConnectorPtr& connector) {
  connector = std::make_shared<SearchConnector>();
}

}  // namespace weir::rows
