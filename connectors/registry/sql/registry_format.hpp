// What the table formats that use a schema registry have in common: the options of the group schema-registry in options.txt.
#pragma once

#include <weir/registry/schema_options.hpp>
#include <weir/tables/codec_format.hpp>

namespace weir::rows {

/// A format whose codec is made by `codec` from the table's options. `derived_schema` is what a sink writes with unless the options name
/// another; if it is empty, the codec derives one itself. Throws TableError.
CodecFormat registry_format(const TableOptions& options, SharedCodec (*codec)(SchemaOptions), std::string derived_schema = {});

}  // namespace weir::rows
