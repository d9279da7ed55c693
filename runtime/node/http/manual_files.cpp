#include <weir/node/manual_files.hpp>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include <weir/encoding/ascii.hpp>

namespace weir {
namespace {

constexpr std::string_view kManualRoot = "/docs/";
constexpr std::uint32_t kFoundElsewhere = 302;

/// The manual shares its origin with the dashboard, which holds the token, so its policy is as strict. Only the search form is added.
constexpr std::string_view kManualPolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; base-uri 'none'; form-action 'self'; "
    "frame-ancestors 'none'; require-trusted-types-for 'script'";

/// Returns an empty string for a type of file that the manual does not have.
std::string_view manual_content_type(std::string_view name) {
  if (name.ends_with(".html")) return "text/html; charset=utf-8";
  if (name.ends_with(".css")) return "text/css; charset=utf-8";
  if (name.ends_with(".js")) return "text/javascript; charset=utf-8";
  if (name.ends_with(".svg")) return "image/svg+xml";
  return name.ends_with(".png") ? "image/png" : "";
}

/// True for a relative path of plain characters that cannot leave the folder to which it is appended.
bool stays_in_folder(std::string_view name) {
  const auto is_plain = [](char c) { return ascii::is_letter_or_digit(c) || c == '-' || c == '_' || c == '.' || c == '/'; };
  return std::ranges::all_of(name, is_plain) && !name.starts_with('/') && name.find("..") == std::string_view::npos;
}

HttpAnswer missing_from_manual(std::string message) { return {http::kNotFound, std::move(message) + "\n", "text/plain; charset=utf-8"}; }

}  // namespace

bool is_manual_path(std::string_view path) { return path == "/docs" || path.starts_with(kManualRoot); }

HttpAnswer manual_file(std::string_view path) {
  // The pages' links are relative to a path that ends with a slash. The redirect is relative too, so it works below a proxy's prefix.
  if (!path.starts_with(kManualRoot)) return {.status = kFoundElsewhere, .body = "", .location = "docs/"};

  std::error_code error;
  const auto folder = std::filesystem::read_symlink("/proc/self/exe", error).parent_path().parent_path() / "share/weir/manual";
  if (error || !std::filesystem::exists(folder / "index.html", error)) {
    return missing_from_manual(
        "The manual is not installed with this program, which looks for it in ../share/weir/manual.\n"
        "In a clone of Weir, run 'deploy/setup manual' and 'deploy/build manual', or read the pages in deploy/manual.");
  }

  std::string name(path.substr(kManualRoot.size()));
  if (name.empty() || name.ends_with('/')) name += "index.html";
  const std::string_view type = manual_content_type(name);
  std::ostringstream bytes;
  if (type.empty() || !stays_in_folder(name) || !(bytes << std::ifstream(folder / name, std::ios::binary).rdbuf()))
    return missing_from_manual("The manual has no such page. Its contents are at /docs/.");
  return {
      .status = http::kOk, .body = std::move(bytes).str(), .type = std::string(type), .caching = "max-age=300", .policy = kManualPolicy};
}

}  // namespace weir
