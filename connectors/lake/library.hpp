// Reading the JSON metadata of both formats. Headers whose names end in library.hpp are not installed.
#pragma once

#include <nlohmann/json.hpp>

#include <weir/lake/table_log.hpp>

namespace weir::lake {

using Json = nlohmann::json;

/// Null if the object has no such member.
const Json& member(const Json& object, std::string_view key);
/// Reads a setting whose value is a positive number in a string; otherwise returns `fallback`.
std::int64_t number_setting(const Json& settings, const std::string& key, std::int64_t fallback);
std::int64_t number_property(const Properties& properties, const std::string& key, std::int64_t fallback);
std::string random_uuid();
std::int64_t now_ms();

/// The table is damaged, unless another writer has committed and cleaned up since it was read.
class MissingFile : public PermanentFailure {
 public:
  using PermanentFailure::PermanentFailure;
};
/// Throws MissingFile.
std::string required_file(TableFolder& folder, const std::string& name);
[[noreturn]] void refuse_corrupt(const std::string& name);

}  // namespace weir::lake
