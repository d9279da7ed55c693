// Rows to a TCP server: results.sink("out", SocketSink{.host = "127.0.0.1", .port = 9001}).
//
// Guarantee: best effort. A thread of its own sends from a buffer with a bound; a sink whose buffer is full holds the
// pipeline back. What is in the buffer at a checkpoint is part of it, so a restart sends every row since the checkpoint once
// more: rows may be doubled. TCP does not say what the server has read: when a connection breaks, rows that were on the way
// are lost, and the row that was being sent is sent again from its beginning. For exactly once use files or a log.
//
// When the connection breaks it is made again, with growing waits; when no connection takes anything for `retry_for`, the
// task fails, unless `while_away` says otherwise. A server that ends only what it sends itself is still sent to.
// What the server sends is read and dropped, and at the end the sink waits for the server to close: sending_socket.hpp.
// Every task has a connection of its own.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include <weir/connectors/row_format.hpp>
#include <weir/connectors/tcp_socket.hpp>
#include <weir/dataflow/sink_writer.hpp>

namespace weir {

class MessageCodec;

/// What becomes of rows while the server cannot be reached.
enum class WhileAway : std::uint8_t {
  Keep,  // for `retry_for`; then the task fails
  Drop,  // with a warning, for however long
};

struct SocketSinkOptions {
  TcpAddress address;
  Duration retry_for{30'000};
  std::size_t buffer_bytes = 1 << 20;
  WhileAway while_away = WhileAway::Keep;
  char delimiter = '\n';  // ends each line
};

/// The thread that sends, and its buffer. The caller is one thread. The destructor does not wait for what is in the buffer.
class SocketSender {
 public:
  SocketSender(SocketSinkOptions options, Waker waker);
  ~SocketSender();
  SocketSender(const SocketSender&) = delete;
  SocketSender& operator=(const SocketSender&) = delete;

  /// Whole lines. Takes them even when full. Throws Failure when the server could not be reached for too long.
  void add(std::string lines);
  /// The waker is called when a full buffer has room again.
  bool full() const;
  /// No more lines will come: when all are sent, the connection is closed in order.
  void finish();
  /// All is sent, and after finish() the server has it. The waker is called when that becomes true.
  bool empty() const;
  /// The lines that are not yet sent, or not wholly.
  std::string unsent() const;

 private:
  struct Shared;
  std::unique_ptr<Shared> shared_;
};

template <class F>
class SocketWriter final : public SinkWriter<typename F::Record> {
  using T = typename F::Record;

 public:
  SocketWriter(F format, SocketSinkOptions options)
      : format_(std::move(format)), options_(std::move(options)) {}

  void open(OperatorContext& context) override {
    unsent_ = &context.state().list<std::string>("unsent", ChunkKind::Split);
    sender_ = std::make_unique<SocketSender>(options_, context.waker());
    if (OperatorMetrics* metrics = context.metrics()) metrics->show_peer(to_text(options_.address));
    for (std::string& lines : *unsent_) sender_->add(lines);
  }
  void write(Batch<T>& batch) override {
    std::string lines;
    for (const T& record : batch.records) format_.append(lines, record);
    sender_->add(std::move(lines));
  }
  void finish() override { sender_->finish(); }
  bool accepts() const override { return !sender_->full(); }
  bool drained() const override { return sender_->empty(); }
  void before_snapshot(CheckpointId) override {
    unsent_->clear();
    if (std::string lines = sender_->unsent(); !lines.empty()) unsent_->push_back(std::move(lines));
  }

 private:
  F format_;
  SocketSinkOptions options_;
  std::vector<std::string>* unsent_ = nullptr;
  std::unique_ptr<SocketSender> sender_;
};

namespace detail {

using AppendLine = std::function<void(std::string& lines, const void* record)>;

/// Throws PermanentFailure if the codec needs a schema registry. The function throws it for a record whose encoding has a line break.
AppendLine codec_line_writer(const std::shared_ptr<const MessageCodec>& codec, const ValueType& type, const Notation& notation);

/// A codec as the format of a SocketWriter.
template <class T>
struct CodecLines {
  using Record = T;
  AppendLine append_line;

  void append(std::string& lines, const T& record) const { append_line(lines, &record); }
};

}  // namespace detail

/// Rows without a header.
struct SocketSink {
  std::string host;
  std::uint16_t port = 0;
  RowFormat format = RowFormat::Json;
  TimeStyle times = TimeStyle::Iso;
  Duration retry_for{30'000};
  std::size_t buffer_bytes = 1 << 20;
  WhileAway while_away = WhileAway::Keep;
  Notation notation = {};                          // names of fields, formats and zones of times; see notation.hpp
  std::shared_ptr<const MessageCodec> codec = {};  // in place of the format; it must write text, as debezium_json() does

  static constexpr bool may_refuse = true;

  template <class T>
  std::unique_ptr<SinkWriter<T>> make() const {
    if (host.empty() || port == 0) throw Failure("a socket sink needs a host and a port");
    const SocketSinkOptions options{{host, port}, retry_for, buffer_bytes, while_away};
    const auto writer = [&](auto made) -> std::unique_ptr<SinkWriter<T>> {
      return std::make_unique<SocketWriter<decltype(made)>>(std::move(made), options);
    };
    if (codec) return writer(detail::CodecLines<T>{detail::codec_line_writer(codec, value_type<T>(), notation)});
    return with_format<T>(format, times, writer, notation);
  }
};

}  // namespace weir
