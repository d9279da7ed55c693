// A schema as a registry has it, with all that it refers to. Values.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace weir {

struct ImportedSchema {
  std::string name;  // as the schema that refers to it calls it
  std::string text;
};

struct RegisteredSchema {
  std::string text;
  std::vector<ImportedSchema> imports = {};  // each after the schemas that it refers to
  std::string type = {};                     // AVRO, PROTOBUF or JSON; empty: the registry does not say
  std::uint32_t id = 0;
};

}  // namespace weir
