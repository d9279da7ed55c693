// Weir's JSON tokenizer against nlohmann's parser, on damaged documents: both accept the same texts, read the same values, and report
// an error at the same byte.
#include <doctest/doctest.h>

#include <array>
#include <random>

#include <nlohmann/json.hpp>

#include <weir/connectors/json_document.hpp>
#include <weir/encoding/json_strings.hpp>

using namespace weir;

namespace json_tokens_fuzz {

std::string damaged_document(std::mt19937_64& random) {
  constexpr std::array kDocuments = {R"({"a":[1,-2,3.5e+2,true,false,null],"b":{"c":"d\n\u00e9\ud83d\ude00"}, "e" : [ ] })",
                                     R"([18446744073709551615,18446744073709551616,-9223372036854775809,-0,1e-999,4.9e-324,{}])",
                                     "\xEF\xBB\xBF \"\xC3\xA9\xE2\x82\xAC\xF0\x9F\x98\x80 and more than sixteen bytes\"", "-12.5"};
  constexpr std::array kPieces = {"\"", "\\", "\\u", "\\ud800", "\\udc00", ",",    ":",    "[",    "]",    "{",    "}",    " ",   "\t",
                                  "-",  "0",  ".",   "e",       "tru",     "null", "\x80", "\xC0", "\xE0", "\xED", "\xF4", "\xA0"};
  std::string text = kDocuments[random() % kDocuments.size()];
  for (auto left = random() % 3; left > 0; --left) {
    const std::size_t at = random() % (text.size() + 1);
    const std::size_t removed = random() % 20 == 0 ? text.size() : random() % 2;
    text.replace(at, removed, random() % 4 == 0 ? "" : kPieces[random() % kPieces.size()]);
  }
  return text;
}

nlohmann::json value_at(const JsonDocument& document, std::uint32_t index) {
  const JsonNode& node = document.node(index);
  switch (node.kind) {
    case JsonKind::Null: return nullptr;
    case JsonKind::Boolean: return node.boolean;
    case JsonKind::Integer: return node.integer;
    case JsonKind::UnsignedInteger: return node.unsigned_integer;
    case JsonKind::Real: return node.real;
    case JsonKind::Text: return document.text(index);
    default: break;
  }
  nlohmann::json whole = node.kind == JsonKind::Array ? nlohmann::json::array() : nlohmann::json::object();
  for (std::uint32_t inner = index + 1; inner < node.next; inner = document.node(inner).next) {
    nlohmann::json& value = whole.is_array() ? whole.emplace_back() : whole[std::string(document.text(inner++))];
    value = value_at(document, inner);
  }
  return whole;
}

}  // namespace json_tokens_fuzz

TEST_CASE("JSON is accepted, read and written as by an independent parser") {
  using namespace json_tokens_fuzz;
  JsonDocument document;
  for (std::uint64_t seed = 1; seed <= 30'000; ++seed) {
    std::mt19937_64 random(seed);
    const std::string text = damaged_document(random);
    CAPTURE(text);
    std::string quoted;
    append_json_text(quoted, text);
    REQUIRE(quoted == nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));

    const std::vector<char> exact(text.begin(), text.end());  // so that a sanitizer sees a read beyond its end
    const std::optional<JsonFault> fault = document.parse({exact.data(), exact.size()});
    try {
      const std::string expected = nlohmann::json::parse(text).dump();
      REQUIRE_FALSE(fault.has_value());
      REQUIRE(value_at(document, 0).dump() == expected);
      REQUIRE(nlohmann::json::parse(compact_json(document.source(0))).dump() == expected);
    } catch (const nlohmann::json::parse_error& error) {
      REQUIRE(fault.has_value());
      REQUIRE(fault->at == error.byte - 1);
    } catch (const nlohmann::json::out_of_range&) {
      REQUIRE(fault.value_or(JsonFault{}).reason.ends_with("is beyond the range of a double"));
    }
  }
}
