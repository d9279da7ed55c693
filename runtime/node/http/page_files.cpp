#include <weir/node/page_files.hpp>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <utility>

#include <weir/node/embedded_page.hpp>
#include <weir/node/manual_files.hpp>
#include <weir/node/sha256.hpp>

namespace weir {
namespace {

constexpr std::string_view kPageIndex = "index.html";
constexpr std::string_view kPageFolder = "/page/";
constexpr std::size_t kPageHashDigits = 16;

/// Returns the media type, or an empty string for a file that is not part of the dashboard.
std::string_view page_file_type(std::string_view name) {
  const std::size_t dot = name.find('.');
  const std::string_view suffix = dot == 0 || dot == std::string_view::npos ? "" : name.substr(dot);
  if (suffix == ".html") return "text/html; charset=utf-8";
  if (suffix == ".css") return "text/css; charset=utf-8";
  if (suffix == ".js") return "text/javascript; charset=utf-8";
  return suffix == ".svg" ? "image/svg+xml" : "";
}

/// Returns the length of the comment that starts at `at`, or 0.
std::size_t comment_size(std::string_view script, std::size_t at, bool begins_line) {
  const std::string_view rest = script.substr(at);
  if (rest.starts_with(begins_line ? "//" : "  // ")) return std::min(rest.find('\n'), rest.size());
  const std::size_t end = rest.starts_with("/** ") || rest.starts_with("/**\n") ? rest.find("*/", 3) : std::string_view::npos;
  return end == std::string_view::npos ? 0 : end + 2;
}

/// Strips comments and indentation, and preserves line numbers.
std::string without_comments(std::string_view script) {
  std::string code;
  bool begins_line = true;
  for (std::size_t at = 0; at < script.size();) {
    const std::string_view comment = script.substr(at, comment_size(script, at, begins_line));
    code.append(static_cast<std::size_t>(std::ranges::count(comment, '\n')), '\n');
    at += comment.size();
    if (!comment.empty()) continue;
    begins_line = script[at] == '\n' || (begins_line && script[at] == ' ');
    if (script[at] != ' ' || !(code.empty() || code.back() == '\n')) code += script[at];
    ++at;
  }
  return code;
}

void prefix_references(std::string& html, const std::string& name, const std::string& prefix) {
  const std::string reference = "=\"" + name + "\"";
  for (std::size_t at = html.find(reference); at != std::string::npos; at = html.find(reference, at + 1)) html.insert(at + 2, prefix);
}

}  // namespace

bool is_page_path(std::string_view path) {
  return path.substr(0, path.find('?')) == "/" || path.starts_with(kPageFolder) || is_manual_path(path);
}

PageFiles::PageFiles(Files files) : files_(std::move(files)) {
  Sha256 all;
  for (auto& [name, bytes] : files_) {
    if (name.ends_with(".js")) bytes = without_comments(bytes);
    all.add(name + " " + std::to_string(bytes.size()) + " ");
    all.add(bytes);
  }
  hash_ = all.text().substr(0, kPageHashDigits);
  const auto index = files_.find(kPageIndex);
  if (index == files_.end()) return;
  const std::string prefix = std::string(kPageFolder.substr(1)) + hash_ + "/";
  for (const auto& [name, bytes] : files_) prefix_references(index->second, name, prefix);
}

PageFiles PageFiles::embedded() {
  Files files;
  for (const EmbeddedFile& file : embedded_page()) files.emplace(file.name, file.bytes);
  return PageFiles(std::move(files));
}

PageFiles PageFiles::of_folder(const std::filesystem::path& folder) {
  Files files;
  for (const std::filesystem::directory_entry& entry : std::filesystem::recursive_directory_iterator(folder)) {
    std::string name = entry.path().lexically_relative(folder).generic_string();
    if (page_file_type(name).empty() || !entry.is_regular_file()) continue;
    std::ifstream in(entry.path(), std::ios::binary);
    files.emplace(std::move(name), std::string(std::istreambuf_iterator<char>(in), {}));
  }
  return PageFiles(std::move(files));
}

std::optional<PageFiles::File> PageFiles::find(std::string_view path) const {
  const std::string folder = std::string(kPageFolder) + hash_ + "/";
  const bool is_index = path == "/";
  if (!is_index && !path.starts_with(folder)) return std::nullopt;
  const auto file = files_.find(is_index ? kPageIndex : path.substr(folder.size()));
  if (file == files_.end() || (file->first == kPageIndex) != is_index) return std::nullopt;
  return File{file->second, page_file_type(file->first), !is_index};
}

}  // namespace weir
