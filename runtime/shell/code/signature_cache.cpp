#include <weir/shell/signature_cache.hpp>

#include <chrono>
#include <fstream>
#include <sstream>

#include <sys/stat.h>
#include <unistd.h>

#include <weir/base/result.hpp>

namespace weir::shell {
namespace {

constexpr std::chrono::minutes kSignatureLifetime{5};  // covers an upgrade and its dry run on a busy machine

bool is_fresh_signature(const std::filesystem::path& file) {
  std::error_code error;
  const auto written = std::filesystem::last_write_time(file, error);
  return !error && std::chrono::abs(std::filesystem::file_time_type::clock::now() - written) < kSignatureLifetime;
}

}  // namespace

sql::FunctionProperties read_function_properties(rows::MessageReader message) {
  sql::FunctionProperties properties;
  while (!message.at_end()) {
    const std::string key(message.take());
    properties[key] = message.take();
  }
  return properties;
}

std::optional<sql::FunctionProperties> SignatureCache::find(const std::string& digest) const try {
  const std::filesystem::path file = directory_ / digest;
  std::ostringstream bytes;
  if (!is_fresh_signature(file) || !(bytes << std::ifstream(file, std::ios::binary).rdbuf())) return std::nullopt;
  return read_function_properties(rows::MessageReader(bytes.str()));
} catch (const Failure&) {
  return std::nullopt;
}

void SignatureCache::store(const std::string& digest, const sql::FunctionProperties& properties) const {
  ::mkdir(directory_.c_str(), S_IRWXU);
  std::error_code ignored;
  for (std::filesystem::directory_iterator entry(directory_, ignored), end; entry != end; entry.increment(ignored)) {
    if (!is_fresh_signature(entry->path())) std::filesystem::remove(entry->path(), ignored);
  }
  rows::MessageWriter message;
  for (const auto& [key, value] : properties) message.add(key).add(value);
  const std::filesystem::path partial = directory_ / ("partial-" + std::to_string(::gettid()));
  std::ofstream file(partial, std::ios::binary);
  if (file << message.bytes() << std::flush) std::filesystem::rename(partial, directory_ / digest, ignored);
}

}  // namespace weir::shell
