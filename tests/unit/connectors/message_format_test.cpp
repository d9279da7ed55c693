#include <doctest/doctest.h>

#include <weir/connectors/message_format.hpp>

using namespace weir;

namespace {

struct Order {
  std::int64_t number = 0;
  std::string item;
};
WEIR_RECORD(Order, number, item);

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
