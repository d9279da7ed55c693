#include <weir/buckets/bucket_store.hpp>

#include <weir/base/mapped.hpp>
#include <weir/connectors/number_text.hpp>

namespace weir {

std::vector<std::string> BucketStore::list(const std::string& prefix) { return mapped(list_versions(prefix), &ListedObject::name); }

std::optional<std::uint64_t> BucketStore::size(const std::string& name) {
  const std::optional<ObjectVersion> found = version(name);
  return found ? std::optional(found->bytes) : std::nullopt;
}

std::string BucketStore::read(const std::string& name, std::uint64_t offset, std::uint64_t bytes) {
  std::optional<ObjectRange> range = read_version(name, offset, bytes, "");
  return range ? std::move(range->bytes) : "";
}

std::optional<ObjectRange> BucketStore::empty_range(const std::string& name) {
  const std::optional<ObjectVersion> found = version(name);
  return found ? std::optional(ObjectRange{*found}) : std::nullopt;
}

std::string encoded_fields(const HttpFields& fields) {
  std::string text;
  for (const auto& [name, value] : fields) text.append(text.empty() ? "" : "&").append(name).append("=").append(percent_encoded(value));
  return text;
}

std::vector<std::string> header_lines(const HttpFields& headers) {
  return mapped(headers, [](const auto& header) { return header.first + ": " + header.second; });
}

std::optional<std::uint64_t> object_size_in(const StoreAnswer& answer, std::uint64_t offset) {
  if (answer.status == 200 && offset == 0) return answer.body.size();
  if (answer.status != 206) return std::nullopt;
  return number_from<std::uint64_t>(std::string_view(answer.range).substr(answer.range.rfind('/') + 1));  // "bytes 0-99/1234"
}

}  // namespace weir
