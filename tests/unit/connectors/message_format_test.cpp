#include <doctest/doctest.h>

#include <weir/connectors/message_format.hpp>

using namespace weir;

namespace {

struct Order {
  std::int64_t number = 0;
  std::string item;
};
WEIR_RECORD(Order, number, item);

struct OrderChange {
  std::optional<Order> before;
  std::optional<Order> after;
};
WEIR_RECORD(OrderChange, before, after);

/// Of the first message that a parser gets.
std::string refusal_of(std::string_view message, RowFormat format) {
  std::vector<Order> orders;
  const auto parser = make_message_parser("orders", value_type<Order>(), {format});
  const auto error = parser->parse(message_row(message, 7), value_type<std::vector<Order>>(), &orders);
  CHECK(orders.empty());
  return error ? error->message : "";
}

}  // namespace

TEST_CASE("an empty message is no record") {
  CHECK(refusal_of("", RowFormat::Json).starts_with("orders:7:"));
  CHECK(refusal_of("", RowFormat::Csv).starts_with("orders:7:"));
}

TEST_CASE("a bad message gets no advice that is meant for files") {
  CHECK(refusal_of("{\"number\":1,\"item\":\"\xe4\"}", RowFormat::Json).ends_with("the text is not UTF-8"));
  CHECK(refusal_of("{\"number\":1,", RowFormat::Json).find("line") == std::string::npos);
}

TEST_CASE("JSON may follow the five bytes of a schema registry, and Avro is called by its name") {
  const std::string head("\0\0\0\1\x80", 5);
  std::vector<Order> orders;
  const auto parser = make_message_parser("orders", value_type<Order>(), {});
  CHECK(!parser->parse(message_row(head + R"({"number":1,"item":"tea"})", 7), value_type<std::vector<Order>>(), &orders));
  CHECK(orders.at(0).item == "tea");
  CHECK(refusal_of(head + R"({"number":"x","item":""})", RowFormat::Json).starts_with("orders:7:16: "));
  CHECK(refusal_of(head + "\2\6tea", RowFormat::Json).find("Avro") != std::string::npos);
}

TEST_CASE("a first message that has none of the record's fields gets a warning") {
  const auto warning_of = [](std::string_view message) {
    std::vector<OrderChange> changes;
    const auto parser = make_message_parser("orders", value_type<OrderChange>(), {});
    CHECK(!parser->parse(message_row(message, 7), value_type<std::vector<OrderChange>>(), &changes));
    return parser->take_warning();
  };
  CHECK(warning_of(R"({"source":{"a":[1]},"before":null})").empty());
  CHECK(warning_of("{}").empty());
  CHECK(warning_of(R"({"old":1})").starts_with("orders:7: the message has none of the record's fields"));
  CHECK(warning_of(R"({"schema":{},"payload":{"before":null}})").find("schemas.enable=false") != std::string::npos);
}
