// Reads and writes the bodies of a format without a broker or a registry, for the tests of Avro, Protobuf and JSON Schema.
#pragma once

#include <random>
#include <string>
#include <vector>

#include <weir/connectors/json_writing.hpp>
#include <weir/registry/schema_format.hpp>

namespace weir::testing {

template <class T>
std::string as_json(const T& value) {
  std::string json;
  detail::append_json(json, value, TimeStyle::Iso);
  return json;
}

inline std::string from_hex(std::string_view hex) {
  std::string bytes;
  for (std::size_t at = 0; at < hex.size(); at += 2) bytes += static_cast<char>(std::stoi(std::string(hex.substr(at, 2)), nullptr, 16));
  return bytes;
}

/// The bytes with so many changes at random places.
inline std::string damaged(std::string bytes, std::uint64_t hits, std::mt19937_64& random) {
  for (; hits > 0 && !bytes.empty(); --hits) {
    const std::string piece =
        random() % 2 == 0 ? bytes.substr(random() % bytes.size(), random() % 8) : std::string(1, static_cast<char>(random()));
    bytes.replace(random() % bytes.size(), random() % 2 == 0 ? piece.size() : random() % 4, piece);
  }
  return bytes;
}

struct Bodies {
  decltype(SchemaFormat::reader) reader;
  decltype(SchemaFormat::writer) writer;

  /// The value as JSON, with a warning behind it; or what is wrong.
  template <class T>
  std::string read(const RegisteredSchema& schema, std::string_view body, const ReadingRules& rules = {}) const {
    const auto made = reader(schema, value_type<T>(), rules);
    if (!made) return made.error().message;
    const std::vector<char> exact(body.begin(), body.end());  // so that a sanitizer sees a read beyond them
    T value{};
    if (const auto fault = (*made)->read({exact.data(), exact.size()}, &value)) return fault->text;
    const std::string warning = (*made)->take_warning();
    return as_json(value) + (warning.empty() ? "" : " warning: " + warning);
  }

  /// The body; or what is wrong, behind "schema: " if it is so for all values.
  template <class T>
  std::string write(const RegisteredSchema& schema, const T& value, const SchemaOptions& options = {}) const {
    BodyWriter write;
    try {
      write = writer(schema, value_type<T>(), options);
      std::string body;
      write(body, &value);
      return body;
    } catch (const PermanentFailure& failure) {
      return std::string(write ? "" : "schema: ") + failure.what();
    }
  }
};

}  // namespace weir::testing
