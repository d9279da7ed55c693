// The log lines of feed_peers.py without any engine: the function of feeds.cpp in a plain loop, with one string for all lines.
//
//   log_loop FILE      prints key,value
#include <algorithm>
#include <fstream>
#include <iostream>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

int main(int count, char** arguments) try {
  if (count != 2) throw std::invalid_argument("usage: log_loop FILE");
  constexpr std::size_t kBlockBytes = 256 << 10;  // as Weir's; no line is longer
  std::ifstream file(arguments[1]);
  std::vector<char> block(kBlockBytes);
  std::unordered_map<std::string, double> sums;
  std::string line;
  for (std::size_t held = 0; file.read(&block[held], static_cast<std::streamsize>(kBlockBytes - held)).gcount() > 0;) {
    std::string_view rest(block.data(), held + static_cast<std::size_t>(file.gcount()));
    for (std::size_t end = 0; (end = rest.find('\n')) != std::string_view::npos; rest.remove_prefix(end + 1)) {
      line = rest.substr(0, end);
      sums[line.substr(0, line.find(' '))] += line.find("\" 404 ") == std::string::npos ? 0.0 : 1.0;
    }
    std::ranges::copy(rest, block.begin());
    held = rest.size();
  }
  std::cout << "key,value\n";
  for (const auto& [key, value] : sums) std::cout << key << ',' << value << '\n';
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
