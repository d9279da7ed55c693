#include <weir/shell/script_code.hpp>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <set>

#include <weir/base/confinement.hpp>
#include <weir/base/sql_states.hpp>
#include <weir/base/text.hpp>
#include <weir/encoding/percent.hpp>
#include <weir/node/sha256.hpp>
#include <weir/rows/user_channel.hpp>
#include <weir/shell/java_host.hpp>
#include <weir/shell/native_library.hpp>
#include <weir/shell/python_process.hpp>

namespace weir::shell {
namespace {

[[noreturn]] void refuse_code_file(const std::string& path, const std::string& reason) {
  throw PermanentFailure("cannot read " + path + ": " + reason);
}

std::filesystem::path local_code_path(const std::string& url) {
  const bool is_url = url.starts_with("file:");
  if (const std::size_t scheme = url.find("://"); !is_url && scheme != std::string::npos)  // the rest may contain a password
    refuse_code_file("a file at " + url.substr(0, scheme + 3), "the code of a function must be a local file; download it first");
  const auto path =
      std::filesystem::absolute(is_url ? percent_decoded(url.substr(url.starts_with("file://") ? 7 : 5)) : url).lexically_normal();
  return path.has_filename() ? path : path.parent_path();
}

/// Leaves out hidden entries and Python's caches. The result is sorted, so that equal files give equal bundles.
std::set<std::filesystem::path> code_files_at(const std::filesystem::path& root) {
  constexpr std::size_t kMostFiles = 100'000;
  if (!std::filesystem::is_directory(root)) return {root};
  std::set<std::filesystem::path> files;
  using Walk = std::filesystem::recursive_directory_iterator;
  for (Walk entry(root, std::filesystem::directory_options::follow_directory_symlink); entry != Walk(); ++entry) {
    const std::string name = entry->path().filename().string();
    if (name.starts_with('.') || name == "__pycache__") entry.disable_recursion_pending();
    else if (entry->is_regular_file()) files.insert(entry->path());
    if (files.size() > kMostFiles) refuse_code_file(root.string(), "it has more than 100,000 files");
  }
  return files;
}

std::string read_code_tree(const std::filesystem::path& root, std::size_t room_bytes) {
  rows::MessageWriter tree;
  for (const std::filesystem::path& file : code_files_at(root)) {
    const std::size_t size = std::filesystem::file_size(file);
    if (size > room_bytes) refuse_code_file(root.string(), "the jars and Python files of a script must not exceed 200 MiB in total");
    room_bytes -= size;
    std::string contents(size, '\0');
    if (!std::ifstream(file, std::ios::binary).read(contents.data(), std::ssize(contents)))
      refuse_code_file(file.string(), std::strerror(errno));
    tree.add(file.lexically_relative(root.parent_path()).string()).add(contents);
  }
  return tree.bytes();
}

void require_role_for_code() {
  if (confinement() != nullptr)
    throw PermanentFailure("permission denied: a function that is not written in SQL requires the role admin",
                           sqlstate::kInsufficientPrivilege);
}

std::string code_digest(std::string_view bytes) {
  Sha256 digest;
  digest.add(bytes);
  return digest.text();
}

}  // namespace

ScriptCode::ScriptCode(const std::string& archive, const std::string& signatures) : reads_files_(false) {
  if (!signatures.empty()) signatures_.emplace(signatures);
  if (archive.empty()) return;
  for (rows::MessageReader parts(archive); !parts.at_end();) {
    const std::string path(parts.take());
    trees_[path] = parts.take();
  }
}

std::shared_ptr<rows::PythonHost> ScriptCode::host(const sql::CodeEnvironment& environment) {
  require_role_for_code();
  const std::scoped_lock lock(mutex_);
  std::shared_ptr<rows::PythonHost>& host = hosts_[environment];
  if (host) return host;
  std::string setup = setup_of(environment);
  if (environment.language != "Java") return host = std::make_shared<PythonPool>(std::move(setup), "_udf.host", environment.interpreter);
  const std::string digest = signatures_ ? code_digest(setup) : "";
  host = std::make_shared<JavaHost>(std::move(setup));
  if (signatures_) setup_digests_[host.get()] = digest;
  return host;
}

sql::FunctionProperties ScriptCode::properties(const rows::UserFunction& function, const rows::MessageWriter& request) {
  const auto ask = [&] { return read_function_properties(rows::UserChannel(function, 0).ask(request)); };
  const std::scoped_lock lock(mutex_);
  const auto setup = setup_digests_.find(function.host.get());
  if (!signatures_ || setup == setup_digests_.end()) return ask();
  const std::string question = code_digest(rows::MessageWriter(request).add(function.implementation).add(setup->second).bytes());
  if (auto cached = signatures_->find(question)) return *std::move(cached);
  sql::FunctionProperties answer = ask();
  signatures_->store(question, answer);
  return answer;
}

std::shared_ptr<const rows::NativeFunction> ScriptCode::native(const std::vector<std::string>& libraries, const std::string& name) {
  require_role_for_code();
  if (libraries.empty() && registered_.contains(name)) return registered_.at(name);
  if (libraries.empty())
    throw PermanentFailure("the C++ function '" + name + "' needs its library; add USING ARTIFACT 'path' to its definition");
  std::vector<std::string> defined;
  for (const std::string& path : libraries) {
    for (rows::MessageReader tree(read(path)); !tree.at_end();) {
      tree.take();
      for (const auto& [its_name, function] : load_native_library(path, tree.take())) {
        if (its_name == name) return function;
        defined.push_back(its_name);
      }
    }
  }
  throw PermanentFailure(joined(libraries, ", ") + " has no function '" + name + "'; it has: " + joined(defined, ", "));
}

std::string ScriptCode::setup_of(const sql::CodeEnvironment& environment) {
  rows::MessageWriter setup;
  setup.add(environment.installed_path);
  for (const std::string& path : environment.files) setup.add("import").add(path).add(read(path));
  for (const std::string& path : environment.archives) setup.add("extract").add(path).add(read(path.substr(0, path.find('#'))));
  for (const std::string& path : environment.optional_files) {
    try {
      const std::string& tree = read(path);
      setup.add("import").add(path).add(tree);
    } catch (const Failure& failure) {
      setup.add("missing").add(path).add(failure.what());
    }
  }
  return setup.bytes();
}

const std::string& ScriptCode::read(const std::string& path) {
  const std::scoped_lock lock(mutex_);
  if (const auto known = trees_.find(path); known != trees_.end()) return known->second;
  if (const std::optional<std::string> id = stored_code_id(path); id && stored_) {
    std::string tree = stored_(*id);
    bytes_ += tree.size();
    if (bytes_ > kMostCodeBytes) refuse_code_file(path, "the jars and Python files of a script must not exceed 200 MiB in total");
    return trees_[path] = std::move(tree);
  }
  try {
    const std::filesystem::path root = local_code_path(path);
    if (!reads_files_) refuse_code_file(path, "it was not submitted with the job; submit the script again, or pass it to 'weir upgrade'");
    const std::string& tree = trees_.emplace(path, read_code_tree(root, kMostCodeBytes - std::min(bytes_, kMostCodeBytes))).first->second;
    bytes_ += tree.size();
    return tree;
  } catch (const std::filesystem::filesystem_error& error) {
    refuse_code_file(path, error.code().message());
  }
}

std::string ScriptCode::archive() const {
  const std::scoped_lock lock(mutex_);
  if (hosts_.empty() && trees_.empty()) return "";
  rows::MessageWriter archive;
  for (const auto& [path, tree] : trees_) archive.add(path).add(tree);
  return archive.bytes();
}

}  // namespace weir::shell
