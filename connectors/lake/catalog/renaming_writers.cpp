#include <weir/lake/renaming_writers.hpp>

#include <chrono>
#include <thread>

#include <weir/base/result.hpp>

namespace weir::lake {

bool is_temporary_metadata(std::string_view file_name) {
  constexpr std::size_t kUuidLength = 36;
  return file_name.find('.') == kUuidLength && file_name.ends_with(".metadata.json");
}

void await_renaming_writers(const std::filesystem::path& directory) try {
  using namespace std::chrono;
  constexpr seconds kAbandonedAfter{30};  // longer than a pause of a JVM; a crashed writer delays one commit by this time
  constexpr milliseconds kPollInterval{5};
  for (const std::filesystem::path& file : std::filesystem::directory_iterator(directory)) {
    if (!is_temporary_metadata(file.filename().native())) continue;
    std::error_code is_gone;
    const auto written = std::filesystem::last_write_time(file, is_gone);
    if (is_gone) continue;
    const auto deadline = steady_clock::now() + kAbandonedAfter - abs(file_clock::now() - written);
    while (steady_clock::now() < deadline && std::filesystem::exists(file)) std::this_thread::sleep_for(kPollInterval);
  }
} catch (const std::filesystem::filesystem_error& error) {
  throw Failure(error.what());
}

}  // namespace weir::lake
