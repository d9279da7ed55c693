// A connection to one broker, plain or by TLS, with a login by SASL PLAIN. Every wait has a limit and ends when a StopSignal is raised. All
// calls throw Failure, and the connection is of no use afterwards. One thread.
#pragma once

#include <memory>
#include <string>

#include <weir/connectors/tcp_socket.hpp>
#include <weir/kafka/cluster.hpp>
#include <weir/kafka/wire.hpp>

struct ssl_st;  // NOLINT(readability-identifier-naming): OpenSSL's

namespace weir::kafka {

/// A kind of request, in the one version that is used. Kafka has all of them from 2.2 on.
struct Api {
  std::int16_t key = 0;
  std::int16_t version = 0;
};

class BrokerConnection {
 public:
  struct Patience {
    const StopSignal& stop;
    Duration silence;
  };

  /// Connects and logs in. The signal must outlive this.
  BrokerConnection(const KafkaCluster& cluster, const TcpAddress& address, Patience patience);
  BrokerConnection(const BrokerConnection&) = delete;
  BrokerConnection& operator=(const BrokerConnection&) = delete;

  void send(Api api, const Fields& body);
  /// The answer to the oldest request that has none yet. It must be finished before the next one, and borrows this.
  Answer receive();
  /// The broker ignores a client that is beyond its quota for the time that it names; so long the next answer may be late.
  void allow_for_throttle(Duration time) { throttle_ = time; }

 private:
  struct Close {
    void operator()(ssl_st* tls) const;
  };

  void encrypt(const KafkaSecurity& security, const std::string& host);
  void log_in(const KafkaSecurity& security);
  void write(std::string_view bytes);
  void write_plain(std::string_view bytes);
  void read(std::span<char> bytes);
  /// Sends what a call of OpenSSL with this result has written. False: the call must be made again, and more bytes have come for it.
  bool settle(int result);
  void wait(short events) const;

  const Patience patience_;
  const std::string client_id_;
  TcpSocket socket_;
  std::unique_ptr<ssl_st, Close> tls_;  // null: plain
  Duration throttle_{0};
  std::uint32_t sent_ = 0;
  std::uint32_t answered_ = 0;
};

}  // namespace weir::kafka
