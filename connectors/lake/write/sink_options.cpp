#include <weir/lake/sink_options.hpp>

#include <weir/encoding/ascii.hpp>
#include <weir/lake/delta_log.hpp>
#include <weir/lake/file_layout.hpp>
#include <weir/lake/iceberg_log.hpp>
#include <weir/lake/library.hpp>

namespace weir::lake {

void SinkOptions::set_target_bytes(std::uint64_t bytes) {
  overrides["write.target-file-size-bytes"] = std::to_string(std::clamp<std::uint64_t>(bytes, 1, INT64_MAX));
}

std::unique_ptr<TableLog> SinkOptions::open(const StopSignal& stop) const {
  return format == LakeFormat::Delta ? delta_log(open_table_folder(address, stop)) : iceberg_log(address, stop);
}

std::unique_ptr<Compactor> SinkOptions::start_compactor() const {
  if (!compaction) return nullptr;
  const auto open_log = [*this](const StopSignal& stop) { return open(stop); };
  const auto open_scan = [*this](const StopSignal& stop) {
    return (format == LakeFormat::Delta ? open_delta_scan : open_iceberg_scan)(address, stop);
  };
  return std::make_unique<Compactor>(CompactedTable{format, address.text(), open_log, open_scan, kFilePrefix, configured({}).properties},
                                     *compaction);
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
