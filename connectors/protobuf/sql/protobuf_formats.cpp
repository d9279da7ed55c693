// The formats protobuf and protobuf-confluent.
#include <utility>

#include <weir/protobuf/plain_protobuf.hpp>
#include <weir/protobuf/proto_writing.hpp>
#include <weir/protobuf/protobuf.hpp>
#include <weir/registry_tables/registry_format.hpp>
#include <weir/tables/row_layout.hpp>

namespace weir::rows {
namespace {

UnsetFields unset_fields_of(const TableOptions& options) {
  if (!options.enabled("exact-values")) return options.enabled("read-default-values") ? UnsetFields::Defaults : UnsetFields::AsFlink;
  if (options.enabled("read-default-values")) options.refuse("exact-values", "cannot be set together with 'read-default-values'");
  return UnsetFields::ByPresence;
}

CodecFormat plain_protobuf_format(const TableOptions& options) {
  const PlainProtobufOptions given{options.required("message-class-name"), options.text("schema").value_or(""),
                                   options.text("schema-file").value_or(""), options.list("import-paths"), unset_fields_of(options)};
  if (given.schema.empty() && given.schema_file.empty())
    options.refuse_without("message-class-name", {"schema-file", "schema"},
                           "needs 'schema-file' or 'schema' of the format too, since Weir does not load Java classes");
  if (!given.schema.empty() && !given.schema_file.empty()) options.refuse("schema", "cannot be set together with 'schema-file'");

  const FixedSchema schema = plain_protobuf_schema(given);
  CodecFormat format{.codec = [schema] { return fixed_schema_codec(schema); }};
  if (given.schema_file.empty() && given.import_paths.empty()) {  // planning reads no files
    format.check_reading = [schema](const ValueType& record) { schema.reader(record, {}); };
    format.check_writing = [schema](const ValueType& record, const std::string&) { schema.writer(record); };
  }
  return format;
}

/// A repeated field cannot be absent, and would need a message around it.
DataType without_null_lists(DataType type) {
  for (Field& field : type.fields) field.type = without_null_lists(std::move(field.type));
  return type.storage() == Storage::List ? type.not_null() : type;
}

CodecFormat confluent_protobuf_format(const FormatRequest& request) {
  const RowLayout layout(without_null_lists(without_null_elements(DataType::row(request.fields))).fields);
  SchemaOptions named;
  named.name = request.options.text("message-name").value_or(named.name);
  return registry_format(request.options, protobuf, proto_schema_text(layout.record(), named));
}

}  // namespace

extern "C" void weir_protobuf_format(const FormatRequest& request, PayloadFormatPtr& format) {
  CodecFormat chosen = request.name == "protobuf" ? plain_protobuf_format(request.options) : confluent_protobuf_format(request);
  chosen.null_string = request.options.text("write-null-string-literal").value_or("");
  format = codec_format(request, std::move(chosen));
}

}  // namespace weir::rows
