// libprotobuf, and a registry's schema as its descriptors. For this connector's own sources.
#pragma once

#include <google/protobuf/descriptor.h>
#include <google/protobuf/dynamic_message.h>

#include <weir/protobuf/plain_protobuf.hpp>
#include <weir/registry/field_matching.hpp>
#include <weir/registry/time_types.hpp>

namespace weir::proto {

namespace pb = google::protobuf;
using Field = pb::FieldDescriptor;

/// The messages that stand for one value.
enum class Known : std::uint8_t {
  None,
  Timestamp,  // seconds, nanos
  Duration,   // the same
  Date,       // year, month, day
  TimeOfDay,  // hours, minutes, seconds, nanos
  Decimal,    // Confluent's: units, precision, scale
  Json,       // Struct, Value and ListValue
};

/// By its name, and only if it has the fields of that type, in their order.
Known known_as(const pb::Descriptor& message);
std::vector<SchemaField> fields_of(const pb::Descriptor& message);
/// What Kafka Connect has noted in the field's options; null if nothing.
const TimeType* time_type_of(const Field& field);
/// Empty unless the field's type is of a file that the schema imports and does not refer to.
std::string undefined_type_of(const Field& field);
/// A symbol without the name of its enum, which Protobuf's style puts in front: PAID of ORDER_STATUS_PAID.
std::string short_symbol(const pb::EnumValueDescriptor& symbol);

/// The name of a schema's file that has none.
inline constexpr const char* kOwnFile = "the schema";
/// Throws Failure.
pb::FileDescriptorProto parse_file(const std::string& name, const std::string& text);

/// A resource; one thread at a time.
class File {
 public:
  /// Unknown imports are mostly those of options. A field of an unknown type is refused when it is needed.
  File() { pool_.AllowUnknownDependencies(); }

  /// A schema is .proto text, or a FileDescriptorProto in base64, as Confluent's Python client registers it.
  static Result<std::unique_ptr<File>> parse(const RegisteredSchema& schema);

  /// By their indexes, as they are written in front of a message; the first is the file's first.
  const std::vector<std::pair<std::string, const pb::Descriptor*>>& messages() const { return messages_; }
  std::unique_ptr<pb::Message> make(const pb::Descriptor& type) {
    return std::unique_ptr<pb::Message>(factory_.GetPrototype(&type)->New());
  }

  /// Add a file's imports first, unless they are built in. Throws Failure.
  const pb::FileDescriptor& add(const pb::FileDescriptorProto& file);
  bool has(const std::string& name) const { return pool_.FindFileByName(name) != nullptr; }
  /// For messages that are all of one type, and so have no indexes.
  void use_only(const pb::Descriptor& message) { messages_ = {{"", &message}}; }

 private:
  void add_built_in(const std::string& name);

  pb::DescriptorPool pool_;
  pb::DynamicMessageFactory factory_{&pool_};
  std::vector<std::pair<std::string, const pb::Descriptor*>> messages_;
};

/// As proto_reader() and proto_writer(), for a schema that is already loaded.
std::unique_ptr<BodyReader> file_reader(std::unique_ptr<File> file, const ValueType& type, const ReadingRules& rules, UnsetFields unset);
BodyWriter first_message_writer(std::shared_ptr<File> file, const ValueType& type);

}  // namespace weir::proto
