#include <weir/coordination/silent_voters.hpp>

#include <weir/base/text.hpp>

namespace weir {

std::string silent_voters(const std::map<VoterId, std::string>& voters, const std::set<VoterId>& heard,
                          const std::map<std::string, std::string>& names) {
  std::string silent;
  for (const auto& [voter, address] : voters) {
    if (!heard.contains(voter)) silent += (silent.empty() ? "" : ", ") + name_at(address, names);
  }
  return silent.empty() ? "" : "of its " + std::to_string(voters.size()) + " voters, these do not answer: " + silent;
}

std::string missing_voters(const std::map<VoterId, std::string>& voters, const std::map<std::string, VoterId>& up,
                           const std::map<std::string, std::string>& names) {
  std::set<VoterId> heard;
  for (const auto& [address, voter] : up) heard.insert(voter);
  std::size_t present = 0;
  std::vector<std::string> replaced;
  for (const auto& [voter, address] : voters) {
    if (heard.contains(voter)) {
      ++present;
    } else if (up.contains(address)) {
      replaced.push_back(name_at(address, names));
      heard.insert(voter);
    }
  }
  if (present == voters.size()) return "";
  std::string text = silent_voters(voters, heard, names);
  if (!replaced.empty()) {
    text += text.empty() ? "of its " + std::to_string(voters.size()) + " voters, " : "; ";
    text += "these were replaced by nodes without their data: " + joined(replaced, ", ");
  }
  if (2 * replaced.size() >= voters.size())
    return text + "; the quorum is lost, so stop all nodes and run 'weir recover' on a surviving voter";
  text += "; start the nodes that are down, or try again";
  return 2 * present > voters.size() ? text : text + "; if their data is lost, use 'weir recover'";
}

std::string name_at(const std::string& address, const std::map<std::string, std::string>& names) {
  const auto found = names.find(address);
  return found == names.end() || found->second == address ? address : "'" + found->second + "' at " + address;
}

}  // namespace weir
