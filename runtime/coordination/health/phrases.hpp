// Formats names and numbers for the diagnosis. Numbers are rounded for readability. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace weir::phrase {

/// A user's text on one line, without control characters, cut after `most` characters.
std::string line(std::string_view text, std::size_t most = 240);
/// A user's name or key between quotes, cut after 80 characters.
std::string name(std::string_view text);
/// Formats a key as tasks report it, which is already quoted.
std::string key(std::string_view text);
/// The server that an operator talks to, or `otherwise` where that is not known.
std::string peer(std::string_view text, std::string_view otherwise);
/// "node 'b'"; for the node without a name, "this machine".
std::string node(const std::string& node_name);

/// "92 %", "0.4 %".
std::string percent(double share);
/// Rounds to three significant digits: "0.5", "140", "8,120".
std::string number(double value);
/// "1 task", "8 tasks".
std::string count(double value, std::string_view noun);
/// "40 µs", "85 ms", "1.2 s", "3 min", "2 h 40 min", "5 days".
std::string time(double seconds);
/// For an estimate or an age: whole seconds, and at least one.
std::string rough_time(double seconds);
/// Like bytes_text, but without decimals from ten units on, because measurements fluctuate: "90 MiB", "1.5 GiB".
std::string bytes(double amount);

}  // namespace weir::phrase
