// Where files are that lay in another place before: on another machine, or in a folder of another name.
//
//   path := OLD | OLD "/" rest      is now NEW | NEW "/" rest, by the longest OLD that fits; other paths stay
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <weir/base/result.hpp>

namespace weir {

using MovedPaths = std::map<std::string, std::string>;  // by OLD; both without a slash at the end

/// "OLD=NEW" each. An Error for what is none, and for an OLD that is there twice.
Result<MovedPaths> parse_moved(const std::vector<std::string>& moves);

/// Where it is now. What lies in a NEW that is below its OLD was moved before, and stays.
std::string moved(const MovedPaths& paths, std::string_view path);

/// The widest move that makes one absolute path of another: "/a=/b/c" of "/a/in/x" and "/b/c/in/x".
std::string move_between(const std::string& before, const std::string& now);

}  // namespace weir
