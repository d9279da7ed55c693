#include <weir/node/checkpoint_history.hpp>

#include <algorithm>
#include <iomanip>
#include <sstream>

#include <weir/base/hash.hpp>
#include <weir/node/state_file.hpp>
#include <weir/state/object_fields.hpp>

namespace weir {

JobIdentity JobIdentity::of(std::string origin, const std::string& code, const std::map<std::string, std::string>& options) {
  std::ranges::replace(origin, '\n', ' ');
  JobIdentity identity{std::move(origin)};
  for (const auto& [name, value] : options) identity.options = hash_join(hash_join(identity.options, hash_bytes(name)), hash_bytes(value));
  identity.code = hash_join(identity.options, hash_bytes(code));
  return identity;
}

void JobIdentity::add_dataset(const std::string& location) { datasets.insert(hash_bytes(location)); }

bool JobIdentity::has_all_datasets_of(const JobIdentity& other) const { return std::ranges::includes(datasets, other.datasets); }

bool JobIdentity::is_disjoint_from(const JobIdentity& other) const {
  const auto is_shared = [&](std::uint64_t dataset) { return other.datasets.contains(dataset); };
  return !datasets.empty() && !other.datasets.empty() && std::ranges::none_of(datasets, is_shared);
}

std::string history_text(const CheckpointHistory& history) {
  std::ostringstream out;
  out.imbue(std::locale::classic());
  out << history.id << ' ' << history.job.code << ' ' << history.job.options << ' ' << history.job.datasets.size() << ' ';
  for (const std::uint64_t dataset : history.job.datasets) out << dataset << ' ';
  out << std::quoted(history.job.origin);
  return out.str();
}

std::optional<CheckpointHistory> parse_history(const std::string& text) {
  std::istringstream in(text);
  in.imbue(std::locale::classic());
  CheckpointHistory history;
  std::size_t count = 0;
  in >> history.id >> history.job.code >> history.job.options >> count;
  for (std::uint64_t dataset = 0; count > 0 && in >> dataset; --count) history.job.datasets.insert(dataset);
  if (!(in >> std::quoted(history.job.origin))) return std::nullopt;
  return history;
}

std::string history_label(const CheckpointHistory& history) {
  return "history " + history.id + " of " + (history.job.origin.empty() ? "a script without a file" : history.job.origin);
}

std::optional<CheckpointHistory> read_history(const std::filesystem::path& state_dir) {
  const std::vector<std::string> lines = kHistoryFile.read_lines(state_dir);
  return lines.empty() ? std::nullopt : parse_history(lines.front());
}

void write_history(const std::filesystem::path& state_dir, const CheckpointHistory& history) {
  if (read_history(state_dir) != history) kHistoryFile.write(state_dir, history_text(history) + "\n");
}

std::string history_id_for(const std::filesystem::path& state_dir) {
  const std::optional<CheckpointHistory> stored = read_history(state_dir);
  return stored ? stored->id : random_object_id();
}

}  // namespace weir
