#include <weir/state/state_backend.hpp>

#include <algorithm>

#include <weir/base/text.hpp>
#include <weir/state/shared_state.hpp>

namespace weir {

/// A name that contains commas spans several elements of `operators`. A prefix that ends before a slash matches all names below it.
bool StateBackend::covers(const std::string& operator_name) const {
  if (!uses_disk || operators.empty() || operator_name.starts_with(kSharedIndexPrefix)) return uses_disk;
  const std::string all = "," + joined(operators, ",") + ",";
  for (std::size_t end = operator_name.size(); end != 0 && end != std::string::npos; end = operator_name.rfind('/', end - 1)) {
    if (all.find("," + operator_name.substr(0, end) + ",") != std::string::npos) return true;
  }
  return false;
}

Result<StateBackend> parse_state_backend(std::string_view backend, std::string_view memory) {
  constexpr std::string_view kOfOperators = "disk:";
  const Error unknown{"--state must be memory, disk or disk:OPERATOR,..., not '" + std::string(backend) + "'"};
  StateBackend parsed{.uses_disk = backend == "disk" || backend.starts_with(kOfOperators)};
  if (!parsed.uses_disk && !backend.empty() && backend != "memory") return unknown;
  for (std::size_t at = kOfOperators.size(); backend.starts_with(kOfOperators) && at <= backend.size();) {
    const std::size_t end = std::min(backend.find(',', at), backend.size());
    if (end == at) return unknown;
    parsed.operators.emplace_back(backend.substr(at, end - at));
    at = end + 1;
  }
  if (memory.empty()) return parsed;
  if (!parsed.uses_disk) return Error{"--state-memory needs --state disk, because state that exceeds it spills to disk"};
  const Result<std::uint64_t> bytes = parse_bytes(memory);
  if (!bytes) return Error{"--state-memory: " + bytes.error().message};
  if (*bytes == 0) return Error{"--state-memory must be more than 0"};
  parsed.memory_bytes = *bytes;
  return parsed;
}

}  // namespace weir
