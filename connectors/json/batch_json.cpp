#include <weir/connectors/batch_json.hpp>

#include <algorithm>

#include <weir/connectors/json_writing.hpp>
#include <weir/connectors/number_kinds.hpp>

namespace weir {
namespace {

class ColumnsAsJson {
 public:
  ColumnsAsJson(const Columns& block, const Schema& schema) : in_(block, bind(schema, schema).or_throw()) {}

  /// The next value of this schema, whose columns begin at `at`.
  std::string next(const Schema& schema, std::size_t at) {
    value(schema, at);
    return std::exchange(out_, {});
  }

 private:
  void value(const Schema& schema, std::size_t at) {
    switch (schema.kind) {
      case Kind::Record:
      case Kind::Tuple: return fields(schema, at);
      case Kind::List:
      case Kind::Map: return elements(schema, at);
      case Kind::Optional:
        return in_.next<std::uint8_t>(at, schema.kind) == 0 ? void(out_ += "null") : value(schema.fields[0].second, at + 1);
      case Kind::Text: return append_json_text(out_, in_.next_text(at));
      case Kind::Bool: return scalar(in_.next<std::uint8_t>(at, schema.kind) != 0);
      case Kind::Time: return scalar(EventTime{in_.next<std::int64_t>(at, schema.kind)});
      case Kind::Decimal64: return append_decimal(out_, {in_.next<std::int64_t>(at, schema.kind), schema.digits.scale});
      case Kind::Decimal128: return append_decimal(out_, {in_.next<Int128>(at, schema.kind), schema.digits.scale});
      case Kind::Date: return calendar<Date>(schema, at);
      case Kind::TimeOfDay: return calendar<TimeOfDay>(schema, at);
      case Kind::Timestamp: return calendar<Timestamp>(schema, at);
      default: return visit_number(schema.kind, [&]<class Number>(Number) { scalar(in_.next<Number>(at, schema.kind)); });
    }
  }

  template <class T>
  void calendar(const Schema& schema, std::size_t at) {
    T one;
    in_.next_logical(at, schema.kind, &one);
    append_json_text(out_, to_text(one));
  }

  void scalar(auto one) { detail::append_json(out_, one, TimeStyle::Iso); }

  /// Of a record, a tuple, or one entry of a map.
  void fields(const Schema& schema, std::size_t at) {
    const bool named = schema.kind == Kind::Record;
    out_ += named ? '{' : '[';
    const char* between = "";
    for (const auto& [name, field] : schema.fields) {
      out_ += std::exchange(between, ",");
      if (named) {
        append_json_text(out_, name);
        out_ += ':';
      }
      value(field, at);
      at += column_count(field);
    }
    out_ += named ? '}' : ']';
  }

  void elements(const Schema& schema, std::size_t at) {
    const Schema& first = schema.fields[0].second;
    const bool object = schema.kind == Kind::Map && first.kind == Kind::Text;
    out_ += object ? '{' : '[';
    const auto size = in_.next<std::uint32_t>(at, schema.kind);
    for (std::uint32_t i = 0; i < size; ++i) {
      if (i > 0) out_ += ',';
      if (schema.kind == Kind::Map && !object) fields(schema, at + 1);
      else value(first, at + 1);
      if (!object) continue;
      out_ += ':';
      value(schema.fields[1].second, at + 2);
    }
    out_ += object ? '}' : ']';
  }

  Cursors in_;
  std::string out_;
};

}  // namespace

std::vector<std::string> json_of_batch(const AnyBatch& batch, std::size_t most) {
  const Schema row = batch.type().schema();  // (time, record, origin)
  Columns block(batch.type().columns);
  batch.type().encode(batch, block);
  ColumnsAsJson json(block, row);
  std::vector<std::string> lines(std::min(most, batch.size()));
  for (std::string& line : lines) line = json.next(row.fields[1].second, 1);
  return lines;
}

}  // namespace weir
