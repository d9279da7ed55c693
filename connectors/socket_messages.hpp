// Records from a TCP server, one for each line, in any text format:
//
//   pipeline.source("bids", SocketMessages<Bid>{.socket = {.host = "127.0.0.1", .port = 9000}})
//
// Guarantee: at most once, as for SocketLines (socket_source.hpp). Errors say "host:port:N:B" for byte B of the Nth message.
#pragma once

#include <weir/connectors/message_source.hpp>
#include <weir/connectors/socket_source.hpp>

namespace weir {

/// A connection as a transport (message_source.hpp).
class SocketTransport {
 public:
  struct Options {
    SocketLines socket;
    char delimiter = '\n';     // ends each message; a carriage return before a line feed is dropped, too
    bool skips_empty = false;  // messages without bytes
    BadRowOptions errors = {};
  };
  static constexpr std::size_t kConcurrentSplits = 1;

  explicit SocketTransport(Options options);

  std::vector<std::string> splits() const { return {to_text(TcpAddress{options_.socket.host, options_.socket.port})}; }
  static std::optional<Duration> discovery_interval() { return std::nullopt; }
  static messaging::Origin origin_of(const std::string& split) { return {split, split}; }
  std::unique_ptr<AnySplitReader> open_split(const std::string& split, const SplitPosition& from,
                                             std::unique_ptr<messaging::Decoder> decoder, OperatorContext& context) const;

 private:
  const Options options_;
};

template <class T>
struct SocketMessages {
  using Record = T;
  using Rejected = BadRow;
  static constexpr bool has_event_time = false;

  SocketLines socket = {};
  MessageFormat format = {kUsualFormat<T>};
  SharedCodec codec = {};  // in place of the format
  char delimiter = '\n';
  BadRowOptions errors = {};

  std::unique_ptr<Source<T>> make() const {
    return std::make_unique<messaging::RecordSource<T, SocketTransport>>(
        SocketTransport::Options{socket, delimiter, codec || format.format != RowFormat::Text, errors},
        messaging::RecordFormat{&value_type<T>(), format, codec});
  }
  bool emits_rejected() const { return errors.rows == BadRows::Collect; }
};

}  // namespace weir
