#include <weir/lake/sink_options.hpp>

#include <weir/encoding/ascii.hpp>
#include <weir/lake/delta_log.hpp>
#include <weir/lake/iceberg_log.hpp>
#include <weir/lake/library.hpp>

namespace weir::lake {

std::unique_ptr<TableLog> SinkOptions::open(const StopSignal& stop) const {
  return format == LakeFormat::Delta ? delta_log(open_table_folder(address, stop)) : iceberg_log(address, stop);
}

TableDescription SinkOptions::configured(TableDescription table) const {
  for (const auto& [key, value] : properties) table.properties[key] = value;
  for (const auto& [key, value] : overrides) table.properties[key] = value;
  return table;
}

void SinkOptions::naming_table(const std::function<void()>& work) const {
  const std::string head = "cannot write to the table " + address.text() + ": ";
  try {
    work();
  } catch (const PermanentFailure& failure) {
    throw PermanentFailure(head + failure.what());
  } catch (const Json::exception& error) {
    throw PermanentFailure(head + "its metadata is corrupt: " + error.what());
  }
}

std::string keyword_property(const Properties& properties, const std::string& key, const std::string& fallback) {
  const auto found = properties.find(key);
  return found == properties.end() ? fallback : ascii::lowercase(found->second);
}

}  // namespace weir::lake
