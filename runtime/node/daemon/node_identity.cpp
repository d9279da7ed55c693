#include <weir/node/node_identity.hpp>

#include <algorithm>
#include <fstream>
#include <iomanip>
#include <set>
#include <sstream>

#include <weir/base/clock.hpp>
#include <weir/base/durable_file.hpp>
#include <weir/consensus/log_storage.hpp>

namespace weir {
namespace {

Error cannot(const std::filesystem::path& file, const std::string& what, const std::string& why) {
  return Error{file.string() + " cannot be " + what + ": " + why};
}

Result<void> write_identity(const std::filesystem::path& data, const NodeIdentity& identity) {
  const auto file = data / "identity";
  const auto made = data / "identity.new";
  std::ostringstream line;
  line << "weir node " << std::hex << std::setw(16) << std::setfill('0') << identity.id << std::dec << ' ' << identity.incarnation << '\n';
  std::error_code error = write_synced_file(made, line.str());
  if (error) return cannot(made, "written", error.message());
  std::filesystem::rename(made, file, error);
  if (error) return cannot(file, "written", error.message());
  return sync_directory(data);
}

/// Also for the data of an earlier release. If the directory holds other files, such as a job's output, only its parts are restricted.
void restrict_data_to_owner(const std::filesystem::path& data) {
  namespace fs = std::filesystem;
  constexpr fs::perms kOthers = fs::perms::group_all | fs::perms::others_all;
  std::error_code ignored;  // some file systems have no modes
  std::set<fs::path> own = {"identity", "identity.new", "lock", "lost+found", "signature-cache"};
  for (const char* part : {"bundles", "jobs", "log", "logs"}) {
    fs::create_directory(data / part, ignored);
    fs::permissions(data / part, kOthers, fs::perm_options::remove, ignored);
    own.emplace(part);
  }
  const auto is_own = [&](const fs::directory_entry& entry) { return own.contains(entry.path().filename()); };
  if (std::ranges::all_of(fs::directory_iterator(data, ignored), is_own)) fs::permissions(data, kOthers, fs::perm_options::remove, ignored);
}

}  // namespace

Result<std::unique_ptr<StoreLock>> claim_data_directory(const std::filesystem::path& data) {
  std::error_code error;
  std::filesystem::create_directories(data, error);
  if (error) return cannot(data, "made", error.message());
  auto locked = StoreLock::exclusive(data, "give this node a directory of its own");
  if (!locked) return Error{"--data: " + locked.error().message};
  restrict_data_to_owner(data);
  return locked;
}

Result<NodeIdentity> begin_incarnation(const std::filesystem::path& data) {
  std::error_code error;
  std::filesystem::create_directories(data, error);
  if (error) return cannot(data, "made", error.message());
  NodeIdentity identity;
  const auto file = data / "identity";
  if (std::filesystem::exists(file, error)) {
    std::ifstream in(file);
    std::string weir;
    std::string node;
    in >> weir >> node >> std::hex >> identity.id >> std::dec >> identity.incarnation;
    if (!in || weir != "weir" || node != "node" || identity.id == 0) {
      return Error{file.string() + " is damaged; restore it, or remove the whole of " + data.string() + " to rejoin as a new node"};
    }
  } else {
    identity.id = draw_id();
  }
  // A node that was taken for dead goes on under a later time without writing it down, so counting would not do.
  identity.incarnation = std::max(identity.incarnation + 1, static_cast<std::uint64_t>(SystemClock().now().ms));
  if (auto written = write_identity(data, identity); !written) return written.error();
  return identity;
}

}  // namespace weir
