// Avro, Protobuf and JSON Schema differ in their bytes, and share all else: the registry, the head of a message, subjects and options. A
// SchemaFormat is what differs, and registry_codec() makes a codec of it.
//
//   message := 0 id:u32 body       big-endian; the registry has the body's schema under that id
//            | body                with a header __value_schema_id or __key_schema_id
//   header  := (0 id:u32 | 1 guid:byte{16}) byte*        the rest, Protobuf's message indexes, belongs in front of the body
#pragma once

#include <weir/connectors/message_codec.hpp>
#include <weir/registry/registered_schema.hpp>
#include <weir/registry/schema_options.hpp>

namespace weir {

inline constexpr std::size_t kSchemaHeadBytes = 5;

struct BodyFault {
  std::size_t at = 0;  // bytes
  std::string text;
  SharedErrorDetails details = {};
};

/// The options of a source that concern values.
struct ReadingRules {
  std::optional<TimeUnit> time_unit = {};
  MissingFields missing_fields = MissingFields::Refuse;
  std::string name_field = {};
};

/// Reads bodies of one schema into values of one type. One thread.
class BodyReader {
 public:
  virtual ~BodyReader() = default;
  virtual std::optional<BodyFault> read(std::string_view body, void* value) = 0;
  /// What people should know of the bodies that were read since the last call; mostly nothing.
  virtual std::string take_warning() = 0;
};

/// Appends the body of a value. Throws PermanentFailure when the schema has no room for that value. One thread at a time.
using BodyWriter = std::function<void(std::string& out, const void* value)>;

/// A value.
struct SchemaFormat {
  std::string_view type;      // as the registry calls it: AVRO
  std::string_view function;  // that makes its codec, for messages: avro()
  /// An error if the text is no schema. The type must outlive the reader.
  Result<std::unique_ptr<BodyReader>> (*reader)(const RegisteredSchema& schema, const ValueType& type, const ReadingRules& rules);
  /// These two throw PermanentFailure when values of the type cannot be written, or not by that schema.
  std::string (*schema_of)(const ValueType& type, const SchemaOptions& options);
  BodyWriter (*writer)(const RegisteredSchema& schema, const ValueType& type, const SchemaOptions& options);
};

/// As or_throw(), for an error that a restart would meet again.
template <class T>
T or_fail_permanently(Result<T> result) {
  if (!result) throw PermanentFailure(result.error());
  return std::move(*result);
}

SharedCodec registry_codec(SchemaOptions options, const SchemaFormat& format);

}  // namespace weir
