// The connector socket: a TCP client that receives or sends messages, each of which ends in a delimiter.
#include <weir/connectors/socket_messages.hpp>
#include <weir/connectors/socket_sink.hpp>
#include <weir/tables/builtin_tables.hpp>
#include <weir/tables/column_encoder.hpp>
#include <weir/tables/message_scan.hpp>

namespace weir::rows {
namespace {

struct SocketTable {
  TcpAddress address;
  char delimiter;
  MessageSide payload;
};

SocketTable socket_table_of(const TableSpec& table) {
  const TableOptions& options = table.options;
  if (options.required("hostname").empty()) options.refuse("hostname", "must not be empty");
  if (!is_builtin_format(options.required("format")))
    options.refuse("format", "must be a text format, since binary messages may contain the delimiter");
  const TcpAddress address{options.required("hostname"), static_cast<std::uint16_t>(*options.integer("port"))};
  return {address, static_cast<char>(*options.integer("byte-delimiter")), payload_of(table)};
}

/// The rows that are not yet sent are part of a checkpoint, as in SocketWriter.
class SocketRowWriter final : public RowWriter {
 public:
  SocketRowWriter(const TableSpec& table, const SocketTable& socket)
      : options_{.address = socket.address, .delimiter = socket.delimiter}, encoder_(table, socket.payload, {}) {}

  void open(OperatorContext& context) override {
    unsent_ = &context.state().list<std::string>("unsent", ChunkKind::Split);
    sender_ = std::make_unique<SocketSender>(options_, context.waker());
    if (OperatorMetrics* metrics = context.metrics()) metrics->show_peer(to_text(options_.address));
    for (const std::string& messages : *unsent_) sender_->add(messages);
  }
  void write(RowBatch& batch) override {
    encoder_.bind(batch);
    std::string messages;
    for (std::size_t row = 0; row < batch.size(); ++row) {
      const std::string_view message = encoder_.encode(row).value_or("");
      if (message.find(options_.delimiter) != std::string_view::npos)
        throw PermanentFailure("a row contains the socket's delimiter; set another 'byte-delimiter': " + quoted_excerpt(message));
      messages.append(message).push_back(options_.delimiter);
    }
    sender_->add(std::move(messages));
  }
  void finish() override { sender_->finish(); }
  bool accepts() const override { return !sender_->full(); }
  bool drained() const override { return sender_->empty(); }
  void before_snapshot(CheckpointId /*checkpoint*/) override { *unsent_ = {sender_->unsent()}; }

 private:
  const SocketSinkOptions options_;
  ColumnEncoder encoder_;
  std::vector<std::string>* unsent_ = nullptr;
  std::unique_ptr<SocketSender> sender_;
};

class SocketConnector final : public TableConnector {
 public:
  SourceProperties reading(const TableSpec& table) const override { return MessageScan{{socket_table_of(table).payload}}.facts(); }
  void check_trial(const TableSpec& /*table*/) const override {}
  GraphNode source(const TableSpec& table, const ReadPlan& plan) const override {
    const SocketTable socket = socket_table_of(table);
    const auto on_close = table.options.enabled("reconnect") ? SocketLines::OnClose::Reconnect : SocketLines::OnClose::End;
    const SocketLines lines{.host = socket.address.host, .port = socket.address.port, .on_close = on_close, .max_line_bytes = kMaxRowBytes};
    return message_source<SocketTransport>(table, {{socket.payload}}, plan, [lines, socket](BadRows bad_rows) {
      return SocketTransport::Options{lines, socket.delimiter, !socket.payload.facts.null_is_absent, {bad_rows}};
    });
  }

  SinkProperties writing(const TableSpec& table) const override {
    const MessageSide payload = socket_table_of(table).payload;
    payload.format->check_writing(payload.fields, {});
    return {.takes = payload.facts.changes};
  }
  GraphNode sink(const TableSpec& table, const WritePlan& plan) const override {
    GraphNode node =
        sink_node(plan.name, [table, socket = socket_table_of(table)] { return std::make_unique<SocketRowWriter>(table, socket); });
    node.starts_task = true;
    if (!table.options.has("sink.parallelism")) node.parallelism = 1;  // many servers, such as nc, serve one connection at a time
    return node;
  }
};

}  // namespace

TableConnectorPtr socket_connector() { return std::make_shared<SocketConnector>(); }

}  // namespace weir::rows
