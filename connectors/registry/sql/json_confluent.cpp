// The format json-confluent: JSON whose JSON Schema is in a schema registry.
#include <algorithm>

#include <weir/registry/json_schema.hpp>
#include <weir/registry_tables/registry_format.hpp>

namespace weir::rows {
namespace {

bool has_bytes(const DataType& type) { return type.id == TypeId::Bytes || std::ranges::any_of(type.fields, has_bytes, &Field::type); }

}  // namespace

extern "C" void weir_registry_format(const FormatRequest& request, PayloadFormatPtr& format) {
  for (const Field& field : request.fields) {
    if (has_bytes(field.type))
      throw TableError({.column = field.name}, "the format '" + request.name + "' does not support BYTES; use a STRING with TO_BASE64");
  }
  format = codec_format(request, registry_format(request.options, json_schema));
}

}  // namespace weir::rows
