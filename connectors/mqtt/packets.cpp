#include <weir/mqtt/packets.hpp>

#include <algorithm>
#include <array>

#include <weir/base/result.hpp>
#include <weir/encoding/varint.hpp>

namespace weir::mqtt {
namespace {

constexpr std::size_t kMostLengthBytes = 4;
constexpr std::size_t kMostBodyBytes = (1 << 7 * kMostLengthBytes) - 1;
constexpr unsigned kQosOne = 0b0010;  // in the flags of a packet
constexpr unsigned kQosTwo = 0b0100;
constexpr unsigned kRetain = 0b0001;

/// The properties of CONNECT, CONNACK, SUBSCRIBE and PUBLISH.
enum class Property : std::uint8_t {
  PayloadFormat = 0x01,
  MessageExpiry = 0x02,
  ContentType = 0x03,
  ResponseTopic = 0x08,
  CorrelationData = 0x09,
  SubscriptionId = 0x0B,
  SessionExpiry = 0x11,
  AssignedClientId = 0x12,
  KeepAlive = 0x13,
  LoginMethod = 0x15,
  LoginData = 0x16,
  ResponseInformation = 0x1A,
  ServerReference = 0x1C,
  ReasonText = 0x1F,
  ReceiveMaximum = 0x21,
  TopicAliasMaximum = 0x22,
  TopicAlias = 0x23,
  MaximumQos = 0x24,
  RetainAvailable = 0x25,
  User = 0x26,
  MaximumPacketSize = 0x27,
  WildcardsAvailable = 0x28,
  SubscriptionIdsAvailable = 0x29,
  SharingAvailable = 0x2A
};

struct Reason {
  std::uint8_t code;
  bool passes;
  std::string_view text;
};
constexpr auto kReasons = std::to_array<Reason>({
    {0x01, false, "it does not speak MQTT 5"},
    {0x81, false, "malformed packet"},
    {0x82, false, "protocol error"},
    {0x84, false, "it does not speak MQTT 5"},
    {0x85, false, "the client id is not valid"},
    {0x86, false, "bad user name or password"},
    {0x87, false, "not authorized"},
    {0x88, true, "the server is unavailable"},
    {0x89, true, "the server is busy"},
    {0x8A, false, "the client is banned"},
    {0x8B, true, "the server is shutting down"},
    {0x8E, true, "another client has the same client id"},
    {0x8F, false, "the topic filter is not valid"},
    {0x90, false, "the topic name is not valid"},
    {0x95, false, "the packet is too large"},
    {0x97, true, "a quota is exceeded"},
    {0x99, false, "the payload's format is not valid"},
    {0x9A, false, "it does not retain messages"},
    {0x9E, false, "it does not support shared subscriptions"},
    {0xA2, false, "it does not support wildcards"},
});

[[noreturn]] void malformed() { throw Failure("it sends data that is not MQTT 5"); }

class Reader {
 public:
  explicit Reader(std::string_view bytes) : rest_(bytes) {}

  std::string_view rest() const { return rest_; }
  std::string_view take(std::size_t bytes) {
    if (bytes > rest_.size()) malformed();
    return std::exchange(rest_, rest_.substr(bytes)).substr(0, bytes);
  }
  template <class Number>
  Number number() {
    std::uint32_t value = 0;
    for (const char byte : take(sizeof(Number))) value = value << 8 | static_cast<unsigned char>(byte);
    return static_cast<Number>(value);
  }
  std::size_t length() {
    if (const auto value = read_varint(rest_, kMostLengthBytes)) return *value;
    malformed();
  }
  std::string_view text() { return take(number<std::uint16_t>()); }
  std::string_view properties() { return take(length()); }

 private:
  std::string_view rest_;
};

template <class Number>
std::string number(Number value) {
  std::string bytes;
  for (std::size_t i = sizeof value; i-- > 0;) bytes += static_cast<char>(static_cast<std::uint32_t>(value) >> 8 * i);
  return bytes;
}

std::string text(std::string_view value) {
  if (value.size() > UINT16_MAX) throw PermanentFailure("MQTT allows names of 65535 bytes, not of " + std::to_string(value.size()));
  return number(static_cast<std::uint16_t>(value.size())).append(value);
}

std::string with_length(std::string_view body) {
  if (body.size() > kMostBodyBytes)
    throw PermanentFailure("MQTT allows packets of 256 MiB, not of " + std::to_string(body.size()) + " bytes");
  std::string bytes;
  append_varint(bytes, body.size());
  bytes += body;
  return bytes;
}

std::string packet(Type type, unsigned flags, std::string_view body) {
  return static_cast<char>(static_cast<unsigned>(type) << 4 | flags) + with_length(body);
}

}  // namespace

std::optional<Packet> first_packet(std::string_view bytes) {
  if (bytes.empty()) return std::nullopt;
  Reader reader(bytes);
  const auto head = reader.number<std::uint8_t>();
  const auto goes_on = [](unsigned char byte) { return byte >= 0x80; };
  if (reader.rest().size() < kMostLengthBytes && std::ranges::all_of(reader.rest(), goes_on)) return std::nullopt;
  const std::size_t length = reader.length();
  if (length > reader.rest().size()) return std::nullopt;
  const std::string_view body = reader.take(length);
  return Packet{static_cast<Type>(head >> 4), static_cast<std::uint8_t>(head & 0x0F), body, bytes.size() - reader.rest().size()};
}

std::string connect_packet(const Hello& hello) {
  constexpr std::uint8_t kVersion = 5;
  constexpr unsigned kUser = 0x80, kPassword = 0x40, kCleanStart = 0x02;
  const unsigned flags =
      (hello.user.empty() ? 0 : kUser) | (hello.password.empty() ? 0 : kPassword) | (hello.client_id.empty() ? kCleanStart : 0);
  std::string body = text("MQTT") + number(kVersion) + static_cast<char>(flags) + number(kKeepAliveSeconds);
  // Unless it is told a maximum, Mosquitto stops after 20 messages that are not acknowledged.
  body += with_length(number(Property::SessionExpiry) + number(hello.session_seconds) + number(Property::ReceiveMaximum) +
                      number(kMostInFlight));
  body += text(hello.client_id);
  if (!hello.user.empty()) body += text(hello.user);
  if (!hello.password.empty()) body += text(hello.password);
  return packet(Type::Connect, 0, body);
}

std::string subscribe_packet(std::string_view filter, std::uint32_t subscription_id) {
  constexpr std::uint16_t kId = 1;
  constexpr std::uint8_t kQosOneRetainedIfNew = 0b01'0001;
  std::string properties;
  if (subscription_id != 0) {
    properties = number(Property::SubscriptionId);
    append_varint(properties, subscription_id);
  }
  return packet(Type::Subscribe, kQosOne, number(kId) + with_length(properties) + text(filter) + number(kQosOneRetainedIfNew));
}

std::string publish_packet(const Publication& publication) {
  std::string body = text(publication.topic) + (publication.id != 0 ? number(publication.id) : "") + with_length("");
  return packet(Type::Publish, (publication.id != 0 ? kQosOne : 0) | (publication.retain ? kRetain : 0), body.append(publication.payload));
}

std::string published_packet(std::uint16_t id) { return packet(Type::Published, 0, number(id)); }
std::string empty_packet(Type type) { return packet(type, 0, ""); }

Welcome read_welcome(const Packet& packet) {
  if (packet.type != Type::Connected) malformed();
  Reader body(packet.body);
  Welcome welcome{.has_session = (body.number<std::uint8_t>() & 1) != 0, .reason = body.number<std::uint8_t>()};
  if (welcome.reason != 0) return welcome;  // the refusal of an older broker has no properties
  for (Reader properties(body.properties()); !properties.rest().empty();) {
    switch (properties.number<Property>()) {
      case Property::ReceiveMaximum: welcome.most_in_flight = properties.number<std::uint16_t>(); break;
      case Property::MaximumQos: welcome.greatest_qos = properties.number<std::uint8_t>(); break;
      case Property::MaximumPacketSize: welcome.most_packet_bytes = properties.number<std::uint32_t>(); break;
      case Property::KeepAlive: welcome.keep_alive_seconds = properties.number<std::uint16_t>(); break;
      case Property::SessionExpiry: welcome.session_seconds = properties.number<std::uint32_t>(); break;
      case Property::SubscriptionIdsAvailable: welcome.has_subscription_ids = properties.number<std::uint8_t>() != 0; break;
      case Property::TopicAliasMaximum: properties.number<std::uint16_t>(); break;
      case Property::RetainAvailable:
      case Property::WildcardsAvailable:
      case Property::SharingAvailable: properties.number<std::uint8_t>(); break;
      case Property::User: properties.text(); [[fallthrough]];
      case Property::AssignedClientId:
      case Property::LoginMethod:
      case Property::LoginData:
      case Property::ResponseInformation:
      case Property::ServerReference:
      case Property::ReasonText: properties.text(); break;
      default: malformed();
    }
  }
  if (welcome.most_in_flight == 0) malformed();
  return welcome;
}

Publication read_publication(const Packet& packet) {
  if ((packet.flags & kQosTwo) != 0) malformed();  // no subscription asks for it
  Reader body(packet.body);
  const std::string_view topic = body.text();
  const std::uint16_t id = (packet.flags & kQosOne) != 0 ? body.number<std::uint16_t>() : 0;
  const std::string_view properties = body.properties();
  return {topic, body.rest(), id, (packet.flags & kRetain) != 0, properties};
}

std::vector<std::uint32_t> read_subscription_ids(const Publication& publication) {
  std::vector<std::uint32_t> ids;
  for (Reader properties(publication.properties); !properties.rest().empty();) {
    switch (properties.number<Property>()) {
      case Property::SubscriptionId: ids.push_back(static_cast<std::uint32_t>(properties.length())); break;
      case Property::PayloadFormat: properties.number<std::uint8_t>(); break;
      case Property::TopicAlias: properties.number<std::uint16_t>(); break;
      case Property::MessageExpiry: properties.number<std::uint32_t>(); break;
      case Property::User: properties.text(); [[fallthrough]];
      case Property::ContentType:
      case Property::ResponseTopic:
      case Property::CorrelationData: properties.text(); break;
      default: malformed();
    }
  }
  return ids;
}

Receipt read_receipt(const Packet& packet) {
  Reader body(packet.body);
  Receipt receipt;
  if (packet.type != Type::Disconnect) receipt.id = body.number<std::uint16_t>();
  if (packet.type == Type::Subscribed) body.properties();
  if (!body.rest().empty()) receipt.reason = body.number<std::uint8_t>();
  return receipt;
}

std::string reason_text(std::uint8_t reason) {
  const auto known = std::ranges::find(kReasons, reason, &Reason::code);
  return known != kReasons.end() ? std::string(known->text) : "reason code " + std::to_string(reason);
}

bool reason_passes(std::uint8_t reason) {
  const auto known = std::ranges::find(kReasons, reason, &Reason::code);
  return known == kReasons.end() || known->passes;
}

}  // namespace weir::mqtt
