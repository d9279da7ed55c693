#include <weir/state/storage_location.hpp>

#include <algorithm>
#include <array>

#include <weir/base/hex.hpp>
#include <weir/encoding/ascii.hpp>

namespace weir {
namespace {

constexpr std::array kPlainStorageSettings = {"s3.endpoint", "s3.region", "s3.instance-role", "s3.checksum", "hdfs.web-url", "hdfs.user"};
constexpr std::array kSecretStorageSettings = {"s3.access-key", "s3.secret-key", "s3.session-token", "hdfs.delegation-token"};

/// Flink and Hadoop write both "access-key" and "access.key".
bool is_same_storage_key(std::string_view one, std::string_view other) {
  const auto dotted = [](char c) { return c == '-' ? '.' : c; };
  return std::ranges::equal(one, other, {}, dotted, dotted);
}

}  // namespace

std::string storage_setting_name(std::string_view key) {
  std::string given(key);
  for (const std::string_view prefix : {"fs.s3a.", "s3a.", "presto.s3."}) {
    if (key.starts_with(prefix)) given.replace(0, prefix.size(), "s3.");
  }
  if (given == "s3.endpoint.region") return "s3.region";
  for (const char* name : kPlainStorageSettings) {
    if (is_same_storage_key(given, name)) return name;
  }
  for (const char* secret : kSecretStorageSettings) {
    for (const char* source : {"", ".from-environment", ".from-file"}) {
      if (std::string name = std::string(secret) + source; is_same_storage_key(given, name)) return name;
    }
  }
  return {};
}

Result<StorageSettings> with_storage_setting(StorageSettings settings, std::string_view assignment) {
  const std::size_t equals = assignment.find('=');
  if (equals == std::string_view::npos) return Error{"expected KEY=VALUE, such as s3.endpoint=http://localhost:9000"};
  const std::string key(assignment.substr(0, equals));
  const std::string name = storage_setting_name(key);
  if (name.empty()) {
    std::string known;
    for (const char* one : kPlainStorageSettings) known.append(", ").append(one);
    for (const char* one : kSecretStorageSettings) known.append(", ").append(one);
    return Error{"there is no storage option '" + key + "'; the options are" + known.substr(1)};
  }
  settings[name] = assignment.substr(equals + 1);
  return settings;
}

StorageSettings with_default_settings(StorageSettings settings, StorageSettings defaults) {
  for (const auto& given : settings) {
    const std::string name = given.first.substr(0, given.first.find(".from-"));
    std::erase_if(defaults, [&](const auto& other) { return other.first.starts_with(name); });
  }
  settings.merge(defaults);
  return settings;
}

bool is_remote_url(std::string_view text) {
  constexpr std::array kSchemes = {"s3://", "s3a://", "s3p://", "hdfs://", "webhdfs://"};
  return std::ranges::any_of(kSchemes, [&](const char* scheme) { return text.starts_with(scheme); });
}

Result<void> check_storage_url(std::string_view url) {
  if (!is_remote_url(url) && !url.starts_with("file:///"))
    return Error{"expected a URL that begins with s3://, s3a://, s3p://, hdfs://, webhdfs:// or file:///"};
  const std::string rest = std::string(url.substr(url.find("://") + 3)) + (url.ends_with('/') ? "" : "/");
  const std::string authority = rest.substr(0, rest.find('/'));
  if (authority.find('@') != std::string::npos || (url.starts_with("s3") && authority.find(':') != std::string::npos))
    return Error{"the URL must not contain credentials or an S3 endpoint; use storage options such as 's3.access-key' and 's3.endpoint'"};
  if (authority.empty() && url.starts_with("s3")) return Error{"the URL must name a bucket, as in s3://BUCKET/PATH"};
  for (const char* component : {"//", "/./", "/../"}) {
    if (rest.find(component) != std::string::npos) return Error{"the path of the URL must not contain '" + std::string(component) + "'"};
  }
  return {};
}

StorageLocation StorageLocation::operator/(std::string_view name) const {
  return {url + (url.ends_with('/') ? "" : "/") + std::string(name), settings};
}

std::string storage_folder_name(std::string_view text) {
  std::string name;
  for (const char c : text) {
    if (ascii::is_letter_or_digit(c) || c == '-' || (!name.empty() && (c == '_' || c == '.'))) name += c;
    else append_hex(name += '~', c);
  }
  return name.empty() ? "~" : name;
}

}  // namespace weir
