// The connectors http, rest-lookup, http-sink, http-async-sink and http-ingest.
#include <algorithm>

#include <weir/http/http_ingest.hpp>
#include <weir/http/http_poll.hpp>
#include <weir/http/http_sink.hpp>
#include <weir/http/url.hpp>
#include <weir/http_tables/http_options.hpp>
#include <weir/http_tables/lookup_plan.hpp>
#include <weir/http_tables/openai_table.hpp>
#include <weir/tables/message_scan.hpp>
#include <weir/tables/message_sink.hpp>

namespace weir::rows {
namespace {

void check_constant_url(const TableOptions& options) {
  const std::string url = options.required("url");
  if (url.find("{{") != std::string::npos || options.has("http.request.url-map"))
    options.refuse("url", "has placeholders, which only a lookup join (FOR SYSTEM_TIME AS OF) can fill");
  checked_option(options, "url", [&] { http::url_origin(url); });
}

http::PollOptions poll_options_of(const TableOptions& options, const MessageSide& payload) {
  check_constant_url(options);
  const TableOptions scan = options.under("http.source.scan.");
  http::PollOptions poll{http_endpoint_of(options, "http.source.scan.", "http.source.scan.max-retries"), http_framing_of(options, payload)};
  poll.interval = scan.duration("interval");
  poll.cursor = {static_cast<HttpCursor::Type>(*scan.choice("cursor.type")), scan.text("cursor.field").value_or(""),
                 scan.text("cursor.parameter").value_or(""), scan.text("cursor.initial").value_or(""), scan.enabled("cursor.restart")};
  poll.request_body = scan.text("body").value_or("");
  poll.conditional = scan.enabled("conditional");
  poll.errors = {payload.facts.bad_rows};
  checked_option(scan, "cursor.type", [&] { http::check_cursor(poll); });
  return poll;
}

HttpSink http_sink_of(const TableOptions& options) {
  check_constant_url(options);
  const TableOptions own = options.under("http.sink.");
  HttpSink sink{.endpoint = http_endpoint_of(options, "http.sink.", "sink.max-retries")};
  sink.method = options.rule("insert-method")->values[*options.choice("insert-method")];
  sink.batches = own.is("writer.request.mode", "batch");
  const std::int64_t rows = *own.integer("request.batch.size");
  sink.batch_rows = static_cast<std::size_t>(std::min(rows, options.integer("sink.batch.max-size").value_or(rows)));
  sink.batch_bytes = *options.bytes("sink.flush-buffer.size");
  sink.concurrency = static_cast<std::size_t>(*options.integer("sink.requests.max-inflight"));
  sink.idempotency_header = own.required("idempotency-header");
  if (own.is("publish", "immediately")) sink.publishing = Publishing::AtOnce;
  const HttpStatusCodes excluded = status_codes_of(own, "error.code.exclude");
  sink.success_codes = "2XX,3XX,4XX,5XX";
  for (const HttpStatusCodes& errors : {status_codes_of(own, "error.code"), HttpStatusCodes("3XX"), sink.endpoint.retries.codes})
    sink.success_codes = sink.success_codes.without(errors.without(excluded));
  return sink;
}

class HttpRowWriter final : public StagingWriter {
 public:
  HttpRowWriter(const HttpSink& sink, http::Framing::Kind framing) : stager_(sink, framing) {}

  StagingOptions open(OperatorContext& /*context*/, const BadRowOptions& errors) override {
    StagingOptions options = stager_.staging();
    options.errors = errors;
    return options;
  }
  void stage(std::string& staged, const OutgoingMessage& message) override { stager_.stage(staged, message.value.value_or("")); }

 private:
  http::RequestStager stager_;
};

MessageSink http_messages_of(const TableSpec& table, RowChanges changes) {
  const MessageSide payload = http_payload_of(table);
  HttpSink sink = http_sink_of(table.options);
  if (changes != RowChanges::Appends) sink.concurrency = 1;
  const http::Framing::Kind framing = http_framing_of(table.options, payload).kind;
  return {{payload}, table.name, {}, [sink, framing] { return std::make_unique<HttpRowWriter>(sink, framing); }};
}

/// A row of an unbounded table replaces the earlier row with its primary key.
SourceProperties unbounded_facts(const TableSpec& table) {
  SourceProperties facts = MessageScan{{http_payload_of(table)}}.facts();
  if (facts.changes == RowChanges::Appends && !table.primary_key.empty()) facts.changes = RowChanges::Upserts;
  return facts;
}

class HttpConnector final : public TableConnector {
 public:
  explicit HttpConnector(std::string name) : name_(std::move(name)) {}

  OptionRules options(const TableSpec& table) const override { return getindata_rules(table.options, name_); }

  SourceProperties reading(const TableSpec& table) const override {
    if (name_.ends_with("sink")) return TableConnector::reading(table);
    const bool polls = table.options.has("http.source.scan.interval");
    SourceProperties facts = polls ? unbounded_facts(table) : MessageScan{{http_payload_of(table)}}.facts();
    facts.bounded = !polls;
    facts.has_lookup = !polls && facts.changes == RowChanges::Appends;
    if (facts.has_lookup) facts.metadata = http_lookup_metadata();
    return facts;
  }
  void check_trial(const TableSpec& /*table*/) const override {}
  GraphNode source(const TableSpec& table, const ReadPlan& plan) const override {
    if (name_ != "http") table.options.refuse("connector", "must be 'http' to read the table outside of a lookup join");
    for (const FieldPath& path : plan.columns) {
      if (const TableColumn& column = table.columns[path.front()]; column.metadata && !column.metadata->starts_with("value."))
        throw TableError({.column = column.name}, "the metadata '" + *column.metadata + "' is available only in a lookup join");
    }
    const MessageSide payload = http_payload_of(table);
    return message_source<http::PollTransport>(table, {{payload}}, plan,
                                               [poll = poll_options_of(table.options, payload)](BadRows) { return poll; });
  }
  LookupFactory lookup(const TableSpec& table, const LookupPlan& plan) const override { return http_lookup(plan_http_lookup(table, plan)); }

  SinkProperties writing(const TableSpec& table) const override {
    return name_ == "rest-lookup" ? TableConnector::writing(table) : message_sink_facts(http_messages_of(table, RowChanges::Appends));
  }
  GraphNode sink(const TableSpec& table, const WritePlan& plan) const override {
    return message_sink(table, http_messages_of(table, plan.changes), plan);
  }

 private:
  const std::string name_;
};

/// Formats leave NOT NULL to the sink, where one client's row would fail the job.
void require_not_null(const TableSpec& table, const std::vector<FieldPath>& paths, const RowBatch& batch, std::size_t first) {
  for (std::size_t index = 0; index < paths.size(); ++index) {
    const TableColumn& column = table.columns[paths[index].front()];
    if (column.type.nullable || paths[index].size() > 1 || !batch.column(index).has_nulls()) continue;
    for (std::size_t row = 0; row < batch.size(); ++row) {
      if (batch.column(index).is_null(row) && batch.sign(row) > 0)
        throw PermanentFailure(table.name + ":" + std::to_string(first + row + 1) + ":1: the NOT NULL column '" + column.name +
                               "' has no value");
    }
  }
}

class IngestConnector final : public TableConnector {
 public:
  SourceProperties reading(const TableSpec& table) const override {
    SourceProperties facts = unbounded_facts(table);
    facts.consumes = "the rows that are posted to '" + table.name + "'";
    return facts;
  }
  GraphNode source(const TableSpec& table, const ReadPlan& plan) const override {
    const MessageSide payload = http_payload_of(table);
    http::IngestTransport::Options ingest{http_framing_of(table.options, payload),
                                          *table.options.bytes("request.max-size"),
                                          *table.options.duration("idempotency-key.retention"),
                                          {payload.facts.bad_rows}};
    ingest.check = [table, paths = plan.columns](AnyBatch& rows, std::size_t first) {
      require_not_null(table, paths, rows_of(rows), first);
    };
    if (ingest.max_request_bytes > kMaxIngestBytes) table.options.refuse("request.max-size", "must be at most 16 MB");
    if (table.name.find('/') != std::string::npos) throw TableError("its name is a segment of a URL's path, so it must not contain '/'");
    GraphNode node = message_source<http::IngestTransport>(table, {{payload}}, plan, [ingest](BadRows) { return ingest; });
    node.acknowledges = table.options.enabled("scan.commit-despite-temporary-state") ? Acknowledges::Progress : Acknowledges::Requests;
    return node;
  }
};

}  // namespace

extern "C" void weir_http_connector(const std::string& name, TableConnectorPtr& connector) {
  if (name == "http-ingest") connector = std::make_shared<IngestConnector>();
  else if (name == "openai") connector = openai_connector();
  else connector = std::make_shared<HttpConnector>(name);
}

}  // namespace weir::rows
