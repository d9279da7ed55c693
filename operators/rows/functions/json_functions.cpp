#include <algorithm>
#include <array>
#include <charconv>
#include <numeric>
#include <utility>

#include <weir/base/parse_whole.hpp>
#include <weir/rows/calls.hpp>
#include <weir/rows/characters.hpp>
#include <weir/rows/function_families.hpp>
#include <weir/rows/json_path.hpp>
#include <weir/rows/json_writer.hpp>
#include <weir/rows/parsed_column.hpp>
#include <weir/rows/prepared.hpp>
#include <weir/rows/sharing_kernel.hpp>
#include <weir/rows/value_text.hpp>

namespace weir::rows {

namespace {
namespace of_json {

using namespace family;
using enum TypeId;
using Json = JsonDocument::Value;
using JsonKind = JsonDocument::Kind;

Vector is_json(const Operands& in) {
  JsonDocument document;
  const std::string_view wanted = *constant_text(in.call(), 1);
  return built_by_row(in, [&](Vector& out, std::size_t row) {
    const Json* const value = in[0].is_null(row) ? nullptr : document.parse(in.entries<Text>(0)[row]);
    out.push<std::uint8_t>(value != nullptr && (wanted == "VALUE" || wanted == (value->is_scalar()               ? "SCALAR"
                                                                                : value->kind == JsonKind::Array ? "ARRAY"
                                                                                                                 : "OBJECT")));
  });
}

/// The base of functions that take (json, path, ...). They return NULL if either is NULL, and distinguish an empty result from an error.
class PathKernel : public SharingKernel {
 public:
  explicit PathKernel(const Expression& call) : paths_(call, 1) {}

  void share_with(SharingKernel& earlier) final {
    auto* const other = dynamic_cast<PathKernel*>(&earlier);
    if (other == nullptr) return;
    if (!other->shared_) other->shared_ = std::make_shared<ParsedColumn>();
    shared_ = other->shared_;
  }

  Vector run(const Operands& in) final {
    return built_by_row(in, [&](Vector& out, std::size_t row) {
      if (in[0].is_null(row) || in[1].is_null(row)) return out.push_null();
      JsonPath& path = paths_[in.entries<Text>(1)[row]];
      const Json* const root = shared_ ? shared_->parse(*in[0].shared, in[0].at(row)) : document_.parse(in.entries<Text>(0)[row]);
      const bool is_null = root != nullptr && root->kind == JsonKind::Null;
      const Json* const value = root == nullptr || is_null ? nullptr : path.pick(*root);
      Found found{.in = in,
                  .row = row,
                  .value = value != nullptr && value->kind != JsonKind::Null ? value : nullptr,
                  .is_lax = path.is_lax() && !is_null};
      if (found.value == nullptr) found.fault = root == nullptr ? "the string is not valid JSON" : "the JSON path matches nothing";
      add(out, found);
    });
  }

 protected:
  struct Found {
    const Operands& in;
    std::size_t row = 0;
    const Json* value = nullptr;
    bool is_lax = false;          // a missing value is an empty result, not an error
    const char* fault = nullptr;  // why there is no value

    std::string_view word(std::size_t argument) const { return in.entries<Text>(argument)[row]; }
  };
  virtual void add(Vector& out, const Found& found) = 0;

  std::string& cleared_buffer() {
    buffer_.clear();
    return buffer_;
  }

 private:
  Prepared<JsonPath> paths_;
  std::shared_ptr<ParsedColumn> shared_;  // owned by the kernels that read the same strings; null if there is no other
  JsonDocument document_;
  std::string buffer_;
};

class ExistsKernel final : public PathKernel {
 public:
  using PathKernel::PathKernel;

 private:
  void add(Vector& out, const Found& found) override {
    if (found.value != nullptr || found.is_lax) return out.push<std::uint8_t>(found.value != nullptr);
    if (found.word(2) == "ERROR") throw ValueError(found.fault);
    if (found.word(2) == "UNKNOWN") out.push_null();
    else out.push<std::uint8_t>(found.word(2) == "TRUE");
  }
};

Expression bind_value(Call& call) {
  DataType type = call.returning().value_or(DataType::of(VarChar)).or_null();
  if (type.is_text()) type = DataType::of(VarChar);
  else if (type.id != Boolean && type.id != Int && type.id != BigInt && type.id != Double)
    call.refuse("JSON_VALUE returns STRING, BOOLEAN, INT, BIGINT or DOUBLE, not " + to_text(type));
  return call.count(6, 6).take(0, VarChar).take(1, VarChar).cast(3, type).cast(5, type).returns_exactly(type);
}

class ValueKernel final : public PathKernel {
 public:
  using PathKernel::PathKernel;

 private:
  void add(Vector& out, const Found& found) override {
    const bool is_scalar = found.value != nullptr && found.value->is_scalar();
    if (is_scalar && add_scalar(out, *found.value)) return;
    const std::size_t clause = found.is_lax && !is_scalar ? 2 : 4;
    if (found.word(clause) == "ERROR")
      throw ValueError(found.value == nullptr ? found.fault
                       : is_scalar            ? "the JSON path matches a value of another type"
                                              : "the JSON path does not match a scalar");
    if (found.word(clause) == "NULL") out.push_null();
    else out.append(found.in[clause + 1].vector(), found.in[clause + 1].at(found.row), 1);
  }

  template <class T>
  static bool add_number(Vector& out, const Json& value) {
    const auto number = parse_whole<T>(value.text);
    if (value.kind == JsonKind::String || !number) return false;
    out.push(*number);
    return true;
  }

  bool add_scalar(Vector& out, const Json& value) {
    switch (out.storage()) {
      case Storage::Int32: return add_number<std::int32_t>(out, value);
      case Storage::Int64: return add_number<std::int64_t>(out, value);
      case Storage::Double: return add_number<double>(out, value);
      case Storage::Bool:
        if (value.kind == JsonKind::Boolean) out.push<std::uint8_t>(value.text == "true");
        return value.kind == JsonKind::Boolean;
      default:
        std::string& text = cleared_buffer();
        append_scalar(text, value);
        out.push(Text(text));
        return true;
    }
  }
};

Expression bind_query(Call& call) {
  const DataType type = call.returning().value_or(DataType::of(VarChar));
  if (!type.is_text() && (type.id != Array || !type.element().is_text()))
    call.refuse("JSON_QUERY returns STRING or ARRAY<STRING>, not " + to_text(type));
  call.count(5, 5).take(0, VarChar).take(1, VarChar);
  if (type.id != Array) return or_null(call, VarChar);
  if (call.word(3) == "EMPTY OBJECT" || call.word(4) == "EMPTY OBJECT") call.refuse("an ARRAY<STRING> cannot be an EMPTY OBJECT");
  return call.returns_exactly(DataType::array(DataType::of(VarChar)).or_null());
}

class QueryKernel final : public PathKernel {
 public:
  using PathKernel::PathKernel;

 private:
  void add(Vector& out, const Found& found) override {
    const bool wants_list = out.storage() == Storage::List;
    const Json* const value = found.value;
    const bool wraps =
        value != nullptr && (found.word(2) == "UNCONDITIONAL" || (found.word(2) == "CONDITIONAL" && value->kind != JsonKind::Array));
    if (wraps || (value != nullptr && (wants_list ? value->kind == JsonKind::Array : !value->is_scalar()))) {
      if (wants_list) return add_list(out, wraps ? value : value->first_inside(), value->after());
      std::string& text = cleared_buffer();
      append_json(text.append(wraps ? "[" : ""), *value);
      return out.push(Text(text.append(wraps ? "]" : "")));
    }
    const std::string_view instead = found.word(found.is_lax && (value == nullptr || value->is_scalar()) ? 3 : 4);
    if (instead == "ERROR")
      throw ValueError(value == nullptr ? found.fault
                       : wants_list     ? "the JSON path does not match an array"
                                        : "the JSON path matches a scalar");
    if (instead == "NULL") out.push_null();
    else if (wants_list) out.push_nested();
    else out.push(Text(instead == "EMPTY ARRAY" ? "[]" : "{}"));
  }

  void add_list(Vector& out, const Json* first, const Json* end) {
    for (const Json* element = first; element != end; element = element->after()) {
      std::string& text = cleared_buffer();
      if (element->is_scalar()) append_scalar(text, *element);
      else append_json(text, *element);
      if (element->kind == JsonKind::Null) out.edit_child().push_null();
      else out.edit_child().push(Text(text));
    }
    out.push_nested();
  }
};

Call& take_json_value(Call& call, std::size_t index) {
  if (!can_be_json(call.type(index))) call.refuse(index, "a value that has no intervals, and only strings as map keys");
  return call;
}

/// Built JSON stays as it is, but a builder around the result takes it for a string.
Expression bind_json_string(Call& call) {
  if (builds_json(take_json_value(call.count(1, 1), 0)[0])) return make_call("CONCAT", {call[0], text_of("")}, call.session());
  return call.returns(VarChar);
}

Vector json_string(const Operands& in) {
  if (builds_json(in.call().argument(0)))  // a view's column, when the call was bound
    return built_by_row(in, [&](Vector& out, std::size_t row) { out.push(in.entries<Text>(0)[row]); });
  std::string text;
  return built_by_row(in, [&](Vector& out, std::size_t row) {
    text.clear();
    append_json(text, in[0].vector(), in[0].at(row), in.call().argument(0).type());
    out.push(Text(text));
  });
}

/// JSON(text): the text in the form that the other functions write. NULL for a blank one.
KernelPtr normal_form_kernel(const Expression& /*call*/) {
  return each_row<Text, Text>([document = JsonDocument(), out = std::string()](const Text& text) mutable -> std::optional<Text> {
    if (characters::trimmed(text).empty()) return std::nullopt;
    const Json* const value = document.parse(text);
    if (value == nullptr) throw ValueError("the string is not valid JSON");
    out.clear();
    append_json(out, *value);
    return out;
  });
}

/// The result of another JSON builder is embedded as is, and any other text as a string. That call may later be folded to a constant or a
/// column, so an extra last argument has a letter for each of the others: j for JSON, v for a value.
Expression bind_builder(Call& call) {
  const bool is_object = call.count(1, Expression::kLargest).function().name == "JSON_OBJECT";
  std::string kinds;
  for (std::size_t i = 0; i < call.size(); ++i) {
    if (i == 0 || (is_object && i % 2 == 1)) call.word(i);
    kinds += builds_json(take_json_value(call, i)[i]) ? 'j' : 'v';
  }
  call.arguments().push_back(text_of(kinds));
  return call.returns_exactly(DataType::of(VarChar).not_null());
}

class BuilderKernel final : public Kernel {
 public:
  explicit BuilderKernel(const Expression& call)
      : is_object_(call.name() == "JSON_OBJECT"), keeps_nulls_(constant_text(call, 0) == "NULL") {
    const std::size_t last = call.arguments().size() - 1;
    const std::size_t step = is_object_ ? 2 : 1;
    for (std::size_t i = step; i < last; i += step) {
      Member member{.argument = i, .is_json = (*constant_text(call, last))[i] == 'j' || builds_json(call.argument(i))};
      if (is_object_) {
        member.name = *constant_text(call, i - 1);
        append_json_quoted(member.label, member.name);
        member.label += ':';
      }
      members_.push_back(std::move(member));
    }
    // Among members with the same name, the last one that is present wins, so it is sorted first.
    if (is_object_)
      std::sort(members_.begin(), members_.end(), [](const Member& a, const Member& b) {
        return a.name == b.name ? a.argument > b.argument : characters::compare_as_utf16(a.name, b.name) < 0;
      });
  }

  Vector run(const Operands& in) override {
    return built_by_row(in, [&](Vector& out, std::size_t row) {
      text_.assign(1, is_object_ ? '{' : '[');
      const Member* before = nullptr;
      for (const Member& member : members_) {
        const Operand& value = in[member.argument];
        if ((!keeps_nulls_ && value.is_null(row)) || (is_object_ && before != nullptr && before->name == member.name)) continue;
        text_.append(before == nullptr ? "" : ",") += member.label;
        if (member.is_json && !value.is_null(row)) text_ += in.entries<Text>(member.argument)[row].view();
        else append_json(text_, value.vector(), value.at(row), in.call().argument(member.argument).type());
        check_size(text_.size());
        before = &member;
      }
      out.push(Text(text_ += is_object_ ? '}' : ']'));
    });
  }

 private:
  struct Member {
    std::size_t argument = 0;
    bool is_json = false;
    std::string name = {};
    std::string label = {};  // "name":
  };

  bool is_object_;
  bool keeps_nulls_;
  std::vector<Member> members_;
  std::string text_;
};

/// As Flink, which writes a character beyond U+FFFF as its whole number and then its second surrogate.
bool quote(std::string& out, std::string_view text) {
  const auto append_code = [&](char32_t code) {
    std::array<char, 8> digits{};
    char* const end = std::to_chars(digits.data(), digits.data() + digits.size(), std::uint32_t{code}, 16).ptr;
    out.append("\\u").append(code < 0x100 ? "00" : code < 0x1000 ? "0" : "").append(digits.data(), end);
  };
  for (out += '"'; !text.empty();) {
    const char32_t character = characters::take(text);
    const std::size_t known = std::u32string_view(U"\"\\/\b\f\n\r\t").find(character);
    if (known != std::u32string_view::npos) out += {'\\', "\"\\/bfnrt"[known]};
    else if (character < 0x7f) out += static_cast<char>(character);
    else append_code(character);
    if (character > 0xffff) append_code(0xdc00 + (character & 0x3ff));
  }
  out += '"';
  return true;
}

/// Decodes the escapes of JSON. Empty if one is invalid.
std::optional<std::string> without_escapes(std::string_view text) {
  std::string out(text.size(), '\0');
  char* to = out.data();
  for (const char *at = text.data(), *const end = at + text.size(); at != end;) {
    if (*at != '\\' || at + 1 == end) *to++ = *at++;
    else if (!read_json_escape(at, end, to, kFlinkFunctionJson)) return std::nullopt;
  }
  out.resize(static_cast<std::size_t>(to - out.data()));
  return out;
}

/// Returns the text unchanged unless it is quoted and begins with a JSON string. As in Flink, more text may follow that string.
KernelPtr unquote_kernel(const Expression& /*call*/) {
  return each_row<Text, Text>([document = JsonDocument()](const Text& text) mutable -> Text {
    const Json* const value = text.view().starts_with('"') && text.view().ends_with('"') ? document.parse(text) : nullptr;
    if (value == nullptr) return text;
    if (document.rest().empty()) return value->text;
    const std::optional<std::string> decoded = without_escapes(text.view().substr(1, text.view().size() - 2));
    return decoded ? Text(*decoded) : text;
  });
}

constexpr std::array kFunctions{
    Function{"IS JSON", [](Call& call) { return call.takes({VarChar, VarChar}).returns_exactly(DataType::of(Boolean).not_null()); },
             &by_batch<&is_json>, Function::Nulls::Seen},
    Function{"JSON_EXISTS", &may_give<Boolean, VarChar, VarChar, VarChar>, &by_class<ExistsKernel>},
    Function{"JSON_VALUE", &bind_value, &by_class<ValueKernel>, Function::Nulls::Seen},
    Function{"JSON_QUERY", &bind_query, &by_class<QueryKernel>},
    Function{"JSON_STRING", &bind_json_string, &by_batch<&json_string>},
    Function{"JSON_OBJECT", &bind_builder, &by_class<BuilderKernel>, Function::Nulls::Seen},
    Function{"JSON_ARRAY", &bind_builder, &by_class<BuilderKernel>, Function::Nulls::Seen},
    Function{"JSON", &may_give<VarChar, VarChar>, &normal_form_kernel},
    Function{"JSON_QUOTE", &gives<VarChar, VarChar>, &by_row<&quote>},
    Function{"JSON_UNQUOTE", &gives<VarChar, VarChar>, &unquote_kernel},
};

}  // namespace of_json
}  // namespace

std::span<const Function> json_functions() { return of_json::kFunctions; }

}  // namespace weir::rows
