#include <weir/node/audit_log.hpp>

#include <algorithm>
#include <utility>

#include <fcntl.h>

#include <nlohmann/json.hpp>

#include <weir/base/clock.hpp>
#include <weir/base/descriptor.hpp>
#include <weir/base/text.hpp>

namespace weir {

AccessToken::Audit audit_log(std::filesystem::path file, AccessToken::Warn inform, AccessToken::Warn warn) {
  return [file = std::move(file), inform = std::move(inform), warn = std::move(warn)](const Principal& author, std::string action) {
    constexpr std::size_t kLongestAction = 2000;  // bytes
    action.resize(std::min(action.size(), kLongestAction));
    std::ranges::replace_if(action, [](unsigned char c) { return c < ' '; }, ' ');
    const nlohmann::ordered_json entry{{"time", to_text(EventTime{SystemClock().now().ms})},
                                       {"author", author.name},
                                       {"role", role_name(author.role)},
                                       {"action", action}};
    const std::string line = entry.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + "\n";
    std::error_code ignored;  // the write then fails
    std::filesystem::create_directories(file.parent_path(), ignored);
    const Descriptor out(::open(file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
    const std::string text = "audit: " + author.name + ": " + action;
    if (out.valid() && ::write(out.get(), line.data(), line.size()) == std::ssize(line)) inform(text);
    else warn(text + " (cannot append this to " + file.string() + ")");
  };
}

}  // namespace weir
