// What state an operator declares, without its contents. Fields are matched by name, so one that is renamed begins anew; comparing the
// outlines of old and new code lets a change say so before it starts. Values.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace weir {

/// Something that decides what is kept, and may change.
struct StateSetting {
  std::string value;
  std::string effect;  // of another value, for people
};

struct StateOutline {
  std::map<std::string, std::string> tables;  // by name: the schema of its rows
  std::map<std::string, std::string> labels;  // by name: a text that must stay the same
  std::map<std::string, StateSetting> settings;
};

/// Named as "Totals.count": the record's type, and the field.
struct FieldChanges {
  std::vector<std::string> dropped;
  std::vector<std::string> added;
};

/// Of two schemas as text. Nothing where one is no schema.
FieldChanges changed_fields(const std::string& before, const std::string& now);

}  // namespace weir
