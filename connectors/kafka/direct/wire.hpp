// Kafka's requests and answers as bytes (kafka.apache.org/protocol), in versions without tagged fields.
//
//   request := size:i32 api:i16 version:i16 correlation:i32 client:text body
//   answer  := size:i32 correlation:i32 body
//   text    := length:i16 byte*          length -1: none
//   bytes   := length:i32 byte*
//   array   := count:i32 element*        numbers are big-endian
#pragma once

#include <array>
#include <concepts>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include <weir/base/result.hpp>
#include <weir/state/big_endian.hpp>

namespace weir::kafka {

template <std::integral Number>
Number big_endian_at(std::string_view bytes, std::size_t at) {
  bytes.remove_prefix(at);
  return static_cast<Number>(take_big_endian<std::make_unsigned_t<Number>>(bytes));
}

/// Bytes that are not initialised, since a socket or a codec fills them.
struct Block {
  Block() = default;
  explicit Block(std::size_t bytes) : data(std::make_unique_for_overwrite<char[]>(bytes)), size(bytes) {}

  std::string_view view() const { return {data.get(), size}; }

  std::unique_ptr<char[]> data;
  std::size_t size = 0;
};

/// Strings fields together. A value.
class Fields {
 public:
  Fields& i8(std::int64_t number) { return put<std::uint8_t>(number); }
  Fields& i16(std::int64_t number) { return put<std::uint16_t>(number); }
  Fields& i32(std::int64_t number) { return put<std::uint32_t>(number); }
  Fields& i64(std::int64_t number) { return put<std::uint64_t>(number); }
  Fields& text(std::string_view text) { return i16(std::ssize(text)).raw(text); }
  Fields& bytes(std::string_view bytes) { return i32(std::ssize(bytes)).raw(bytes); }
  Fields& raw(std::string_view bytes);
  /// Makes room for so many more bytes, so that those before them are not copied again.
  void expect(std::size_t bytes) { bytes_.reserve(bytes_.size() + bytes); }
  /// Overwrites the fields from the byte `at` on.
  void patch(std::size_t at, const Fields& fields) { bytes_.replace(at, fields.bytes_.size(), fields.bytes_); }

  std::string_view view() const { return bytes_; }

 private:
  template <class Unsigned>
  Fields& put(std::int64_t number) {
    append_big_endian(bytes_, static_cast<Unsigned>(number));
    return *this;
  }

  std::string bytes_;
};

/// The broker has answered with this error code.
class BrokerError : public Failure {
 public:
  explicit BrokerError(std::int16_t code) : Failure("Kafka answers with error " + std::to_string(code)), code_(code) {}

  std::int16_t code() const { return code_; }

 private:
  std::int16_t code_;
};

/// Reads the body of one answer as it arrives, so that records go from the socket to where they stay. Throws Failure at its end.
class Answer {
 public:
  /// Fills all of the span, or throws.
  using Receive = std::function<void(std::span<char>)>;

  Answer(Receive receive, std::size_t size) : receive_(std::move(receive)), unreceived_(size) {}

  std::int16_t i16() { return number<std::int16_t>(); }
  std::int32_t i32() { return number<std::int32_t>(); }
  std::int64_t i64() { return number<std::int64_t>(); }
  /// The length of an array; 0 for a null array.
  std::int32_t count() { return std::max(i32(), 0); }
  std::string text() { return std::string(block(i16()).view()); }
  Block bytes() { return block(i32()); }
  /// Reads an error code, and throws BrokerError unless it is 0.
  void require_no_error();
  /// Drops the rest, so that the next answer can be read.
  void finish() { block(static_cast<std::int64_t>(left())); }

 private:
  template <class Number>
  Number number() {
    std::array<char, sizeof(Number)> bytes{};
    read(bytes);
    return big_endian_at<Number>({bytes.data(), bytes.size()}, 0);
  }
  std::size_t left() const { return unreceived_ + ahead_.size() - taken_; }
  Block block(std::int64_t size);
  void read(std::span<char> bytes);

  Receive receive_;
  std::size_t unreceived_;
  std::string ahead_;      // received, so that a small field costs no system call
  std::size_t taken_ = 0;  // of these bytes
};

}  // namespace weir::kafka
