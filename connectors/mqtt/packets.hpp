// The packets of MQTT 5 (OASIS) that a client needs for QoS 0 and 1. Weir has its own client because libmosquitto and Paho acknowledge a
// message when it arrives, and a source may do that only when a checkpoint covers it. Nothing here touches a socket.
//
//   packet     := type:4 flags:4 length body      length: 7 bits a byte, the least first, 4 bytes at the most
//   text       := size:16 byte*                   numbers have their greatest byte first
//   properties := length (id:8 value)*
//
// Readers throw Failure on bytes that are not such a packet, writers PermanentFailure on what no packet can hold.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace weir::mqtt {

enum class Type : std::uint8_t {
  Connect = 1,
  Connected = 2,
  Publish = 3,
  Published = 4,
  Subscribe = 8,
  Subscribed = 9,
  Ping = 12,
  Pong = 13,
  Disconnect = 14
};

inline constexpr std::uint8_t kFirstError = 0x80;  // of reason codes
inline constexpr std::uint16_t kMostInFlight = 65'535;
inline constexpr std::uint16_t kKeepAliveSeconds = 60;  // the usual value, which all brokers allow

/// Borrows its body.
struct Packet {
  Type type = Type::Pong;
  std::uint8_t flags = 0;
  std::string_view body;
  std::size_t bytes = 0;  // of the whole packet
};

/// The packet that `bytes` begin with; empty while a part of it is missing.
std::optional<Packet> first_packet(std::string_view bytes);

struct Hello {
  std::string client_id = {};         // empty: the broker chooses one, and keeps no session
  std::uint32_t session_seconds = 0;  // how long the session outlasts the connection
  std::string user = {};
  std::string password = {};
};

struct Welcome {
  bool has_session = false;
  std::uint8_t reason = 0;
  std::uint16_t most_in_flight = kMostInFlight;
  std::uint8_t greatest_qos = 2;
  std::uint32_t most_packet_bytes = UINT32_MAX;
  std::uint16_t keep_alive_seconds = kKeepAliveSeconds;
  std::optional<std::uint32_t> session_seconds = {};  // empty: as the client has asked
  bool has_subscription_ids = true;
};

struct Publication {
  std::string_view topic;
  std::string_view payload;
  std::uint16_t id = 0;  // 0: QoS 0, which is not acknowledged
  bool retain = false;
  std::string_view properties = {};  // only of a received one
};

/// The answer to a publication or a subscription, or the broker's farewell, which has no id.
struct Receipt {
  std::uint16_t id = 0;
  std::uint8_t reason = 0;
};

std::string connect_packet(const Hello& hello);
/// With QoS 1. Retained messages come only if the session did not have this subscription. An identifier of 0 is not sent.
std::string subscribe_packet(std::string_view filter, std::uint32_t subscription_id = 0);
std::string publish_packet(const Publication& publication);
std::string published_packet(std::uint16_t id);
std::string empty_packet(Type type);

Welcome read_welcome(const Packet& packet);
Publication read_publication(const Packet& packet);
/// The identifiers of the subscriptions for which the broker has sent this copy of a message.
std::vector<std::uint32_t> read_subscription_ids(const Publication& publication);
Receipt read_receipt(const Packet& packet);

std::string reason_text(std::uint8_t reason);
/// Whether the same request may succeed later.
bool reason_passes(std::uint8_t reason);

}  // namespace weir::mqtt
