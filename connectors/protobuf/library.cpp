#include <weir/protobuf/library.hpp>

#include <algorithm>
#include <array>

#include <google/protobuf/compiler/parser.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/stubs/strutil.h>

#include <weir/encoding/ascii.hpp>
#include <weir/encoding/varint.hpp>

namespace weir::proto {
namespace {

constexpr int kDeepestBraces = 32;  // libprotobuf's parser recurses without a limit

/// Files that registries know without a reference, beside those of libprotobuf.
constexpr std::array<std::pair<std::string_view, std::string_view>, 6> kBuiltIn{{
    {"confluent/type/decimal.proto", "package confluent.type; message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }"},
    {"google/type/date.proto", "package google.type; message Date { int32 year = 1; int32 month = 2; int32 day = 3; }"},
    {"google/type/decimal.proto", "package google.type; message Decimal { string value = 1; }"},
    {"google/type/latlng.proto", "package google.type; message LatLng { double latitude = 1; double longitude = 2; }"},
    {"google/type/money.proto", "package google.type; message Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; }"},
    {"google/type/timeofday.proto",
     "package google.type; message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; int32 nanos = 4; }"},
}};

class FirstError final : public pb::io::ErrorCollector, public pb::DescriptorPool::ErrorCollector {
 public:
  void AddError(int line, pb::io::ColumnNumber column, const std::string& message) override {
    if (text.empty()) text = std::to_string(line + 1) + ":" + std::to_string(column + 1) + ": " + message;
  }
  void AddError(const std::string&, const std::string& element, const pb::Message*, ErrorLocation, const std::string& message) override {
    if (text.empty()) text = element + ": " + message;
  }

  [[noreturn]] void fail(const std::string& file) const {
    constexpr std::size_t kShownBytes = 200;
    throw Failure((file == kOwnFile ? "" : quoted_excerpt(file) + ": ") + quoted_excerpt(text, kShownBytes));
  }

  std::string text;
};

bool is_base64(const std::string& text) {
  return !text.empty() &&
         std::ranges::all_of(text, [](char c) { return ascii::is_letter_or_digit(c) || c == '+' || c == '/' || c == '='; });
}

void require_shallow(const std::string& text) {
  FirstError ignored;
  pb::io::ArrayInputStream input(text.data(), static_cast<int>(text.size()));
  pb::io::Tokenizer tokens(&input, &ignored);
  for (int depth = 0; tokens.Next();) {
    if (tokens.current().text == "}") depth = std::max(depth - 1, 0);
    if (tokens.current().text == "{" && ++depth > kDeepestBraces) throw Failure("its messages are nested too deeply");
  }
}

std::string encoded_indexes(const std::vector<int>& path) {
  std::string bytes;
  append_varint(bytes, to_zigzag(std::ssize(path)));
  for (const int index : path) append_varint(bytes, to_zigzag(index));
  return path == std::vector{0} ? std::string(1, '\0') : bytes;
}

/// Indexes count the messages that a schema spells out. In text these are not the entries that the parser makes for a map<…>.
struct MessageList {
  bool counts_entries = false;
  std::vector<int> path = {};
  std::vector<std::pair<std::string, const pb::Descriptor*>> messages = {};

  void add(const pb::DescriptorProto& parsed, const pb::Descriptor& built) {
    messages.emplace_back(encoded_indexes(path), &built);
    path.push_back(0);
    for (int i = 0; i < parsed.nested_type_size(); ++i) {
      if (parsed.nested_type(i).options().map_entry() && !counts_entries) continue;
      add(parsed.nested_type(i), *built.nested_type(i));
      ++path.back();
    }
    path.pop_back();
  }
};

bool has_fields(const pb::Descriptor& message, std::initializer_list<Field::CppType> types) {
  int index = 0;
  const auto is_next = [&](Field::CppType type) {
    const Field& field = *message.field(index++);
    return !field.is_repeated() && field.cpp_type() == type;
  };
  return message.field_count() == std::ssize(types) && std::ranges::all_of(types, is_next);
}

}  // namespace

pb::FileDescriptorProto parse_file(const std::string& name, const std::string& text) {
  pb::FileDescriptorProto file;
  if (is_base64(text)) {
    std::string bytes;
    if (!pb::Base64Unescape(text, &bytes) || !file.ParseFromString(bytes)) throw Failure("it is neither text nor a descriptor");
  } else {
    require_shallow(text);
    FirstError error;
    pb::io::ArrayInputStream input(text.data(), static_cast<int>(text.size()));
    pb::io::Tokenizer tokens(&input, &error);
    pb::compiler::Parser parser;
    parser.RecordErrorsTo(&error);
    if (!parser.Parse(&tokens, &file) || !error.text.empty()) error.fail(name);
  }
  file.set_name(name);
  file.clear_source_code_info();
  return file;
}

Known known_as(const pb::Descriptor& message) {
  constexpr Field::CppType kInt = Field::CPPTYPE_INT32;
  const std::string& name = message.full_name();
  if (name == "google.protobuf.Timestamp" && has_fields(message, {Field::CPPTYPE_INT64, kInt})) return Known::Timestamp;
  if (name == "google.protobuf.Duration" && has_fields(message, {Field::CPPTYPE_INT64, kInt})) return Known::Duration;
  if (name == "google.type.Date" && has_fields(message, {kInt, kInt, kInt})) return Known::Date;
  if (name == "google.type.TimeOfDay" && has_fields(message, {kInt, kInt, kInt, kInt})) return Known::TimeOfDay;
  if (name == "confluent.type.Decimal" && has_fields(message, {Field::CPPTYPE_STRING, Field::CPPTYPE_UINT32, kInt})) return Known::Decimal;
  return message.file()->name() == "google/protobuf/struct.proto" && message.containing_type() == nullptr ? Known::Json : Known::None;
}

std::vector<SchemaField> fields_of(const pb::Descriptor& message) {
  std::vector<SchemaField> fields;
  fields.reserve(static_cast<std::size_t>(message.field_count()));
  for (int i = 0; i < message.field_count(); ++i) fields.push_back({message.field(i)->name(), {message.field(i)->json_name()}});
  return fields;
}

const TimeType* time_type_of(const Field& field) {
  if (field.cpp_type() != Field::CPPTYPE_INT32 && field.cpp_type() != Field::CPPTYPE_INT64) return nullptr;
  for (const pb::UninterpretedOption& option : field.options().uninterpreted_option()) {
    if (option.aggregate_value().find("\"connect.name\"") == std::string::npos) continue;
    for (const std::string& word : pb::Split(option.aggregate_value(), "\"")) {
      if (const TimeType* time = word.find('.') == std::string::npos ? nullptr : time_type_named(word)) return time;
    }
  }
  return nullptr;
}

std::string undefined_type_of(const Field& field) {
  const pb::Descriptor* type = field.message_type();
  return type == nullptr || field.file()->pool()->FindMessageTypeByName(type->full_name()) == type ? "" : type->full_name();
}

std::string short_symbol(const pb::EnumValueDescriptor& symbol) {
  const std::string& name = symbol.name();
  std::size_t at = 0;
  for (const char letter : symbol.type()->name()) {
    if (letter == '_') continue;
    at = name.find_first_not_of('_', at);
    if (at == std::string::npos || ascii::lower(name[at]) != ascii::lower(letter)) return name;
    ++at;
  }
  return at + 1 < name.size() && name[at] == '_' ? name.substr(at + 1) : name;
}

Result<std::unique_ptr<File>> File::parse(const RegisteredSchema& schema) {
  const pb::LogSilencer quiet;
  auto file = std::make_unique<File>();
  try {
    for (const ImportedSchema& imported : schema.imports) {
      file->add_built_in(imported.name);
      if (file->pool_.FindFileByName(imported.name) == nullptr) file->add(parse_file(imported.name, imported.text));
    }
    const pb::FileDescriptorProto parsed = parse_file(kOwnFile, schema.text);
    const pb::FileDescriptor& built = file->add(parsed);
    MessageList list{.counts_entries = is_base64(schema.text)};
    for (int i = 0; i < parsed.message_type_size(); ++i) {
      list.path = {i};
      list.add(parsed.message_type(i), *built.message_type(i));
    }
    if (list.messages.empty()) throw Failure("it has no message");
    file->messages_ = std::move(list.messages);
  } catch (const Failure& failure) {
    return Error{std::string("the schema cannot be read as Protobuf's: ") + failure.what()};
  }
  return file;
}

const pb::FileDescriptor& File::add(const pb::FileDescriptorProto& file) {
  for (const std::string& name : file.dependency()) add_built_in(name);
  FirstError error;
  const pb::FileDescriptor* built = pool_.BuildFileCollectingErrors(file, &error);
  if (built == nullptr) error.fail(file.name());
  return *built;
}

void File::add_built_in(const std::string& name) {
  if (pool_.FindFileByName(name) != nullptr) return;
  if (const auto* own = name.starts_with("google/protobuf/") ? pb::DescriptorPool::generated_pool()->FindFileByName(name) : nullptr) {
    pb::FileDescriptorProto copy;
    own->CopyTo(&copy);
    add(copy);
  }
  for (const auto& [known, text] : kBuiltIn) {
    if (known == name) add(parse_file(name, R"(syntax = "proto3"; )" + std::string(text)));
  }
}

}  // namespace weir::proto
