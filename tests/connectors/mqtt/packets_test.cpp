// Fuzzes the readers of MQTT packets.
#include <doctest/doctest.h>

#include <random>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/mqtt/packets.hpp>

namespace weir::mqtt {

TEST_CASE("a publication of any length is read back and no beginning of it is a packet") {
  for (const std::size_t bytes : {0, 121, 122, 16'377, 16'378, 2'097'145, 2'097'146}) {
    const std::string payload(bytes, '\x80');
    const std::string packet = publish_packet({"t", payload, 65'535});
    for (const std::size_t cut : {0UL, 1UL, 2UL, 3UL, 4UL, 5UL, packet.size() - 1}) CHECK(!first_packet(packet.substr(0, cut)));
    const Publication read = read_publication(first_packet(packet).value());
    CHECK((read.topic == "t" && read.payload == payload && read.id == 65'535));
  }
}

TEST_CASE("a broker may shorten the life of a session") {
  using namespace std::string_literals;
  CHECK(read_welcome(first_packet("\x20\x08\0\0\5\x11\0\0\1\0"s).value()).session_seconds == 256);
  CHECK(!read_welcome(first_packet("\x20\3\0\0\0"s).value()).session_seconds);
}

TEST_CASE("damaged packets are read within their bytes or refused") {
  using namespace std::string_literals;
  const std::vector whole{"\x20\x16\1\0\x13\x21\0\5\x26\0\1k\0\1v\x27\0\0\1\0\x12\0\1i"s, publish_packet({"a/b", "text", 7}),
                          published_packet(9), "\x90\4\0\1\0\1"s, "\xe0\1\x8e"s};
  CHECK(read_welcome(first_packet(whole[0]).value()).most_packet_bytes == 256);
  std::mt19937_64 random(1);
  int refused = 0;
  for (int round = 0; round < 100'000; ++round) {
    std::string damaged = whole[random() % whole.size()] + std::string(random() % 8, '\xff');
    for (auto left = 1 + random() % 3; left > 0; --left)
      damaged[random() % damaged.size()] = static_cast<char>(random() % (round % 2 ? 256 : 8));
    const std::vector<char> exact(damaged.begin(), damaged.end());  // so that a sanitizer sees what is read beyond it
    try {
      const auto packet = first_packet({exact.data(), exact.size()});
      if (!packet) continue;
      REQUIRE(packet->bytes <= exact.size());
      bool sound = true;
      if (packet->type == Type::Connected) sound = read_welcome(*packet).most_in_flight > 0;
      else if (packet->type == Type::Publish) sound = packet->body.ends_with(read_publication(*packet).payload);
      else read_receipt(*packet);
      REQUIRE(sound);
    } catch (const Failure&) {
      ++refused;
    }
  }
  CHECK(refused > 1'000);
}

}  // namespace weir::mqtt
