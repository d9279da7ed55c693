#include <weir/node/audit_log.hpp>

#include <algorithm>
#include <future>
#include <memory>
#include <utility>

#include <fcntl.h>

#include <nlohmann/json.hpp>

#include <weir/base/clock.hpp>
#include <weir/base/descriptor.hpp>
#include <weir/base/serial_thread.hpp>
#include <weir/base/text.hpp>

namespace weir {
namespace {

bool append_audit_line(const std::filesystem::path& file, const std::string& line) {
  std::error_code ignored;  // the write then fails
  std::filesystem::create_directories(file.parent_path(), ignored);
  const Descriptor out(::open(file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  return out.valid() && ::write(out.get(), line.data(), line.size()) == std::ssize(line);
}

}  // namespace

AccessToken::Audit audit_log(std::filesystem::path file, AccessToken::Warn inform, AccessToken::Warn warn) {
  const auto writer = std::make_shared<SerialThread>();  // owned by the copies of the function
  return [writer, file = std::move(file), inform = std::move(inform), warn = std::move(warn)](const Principal& author, std::string action) {
    constexpr std::size_t kLongestAction = 2000;  // bytes
    constexpr Duration kLongestWrite{3000};       // the action has happened, so a hung disk must not withhold the response
    action.resize(std::min(action.size(), kLongestAction));
    std::ranges::replace_if(action, [](unsigned char c) { return c < ' '; }, ' ');
    const nlohmann::ordered_json entry{{"time", to_text(EventTime{SystemClock().now().ms})},
                                       {"author", author.name},
                                       {"role", role_name(author.role)},
                                       {"action", action}};
    const std::string line = entry.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + "\n";
    const auto append = std::make_shared<std::packaged_task<bool()>>([file, line] { return append_audit_line(file, line); });
    std::future<bool> appended = append->get_future();
    writer->run([append] { (*append)(); });
    const std::string text = "audit: " + author.name + ": " + action;
    if (appended.wait_for(kLongestWrite) != std::future_status::ready)
      warn(text + " (still waiting to append this to " + file.string() + ")");
    else if (appended.get()) inform(text);
    else warn(text + " (cannot append this to " + file.string() + ")");
  };
}

}  // namespace weir
