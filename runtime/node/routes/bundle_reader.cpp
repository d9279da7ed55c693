#include <weir/node/bundle_reader.hpp>

#include <weir/base/error_details.hpp>
#include <weir/node/error_report.hpp>
#include <weir/node/job_owner.hpp>
#include <weir/node/sha256.hpp>

namespace weir {
namespace {

/// The name of the node's own copy means nothing to the client.
template <class T>
Result<T> without_file(Result<T> result) {
  if (result || !result.error().is(kInvalidBundle)) return result;
  return Error{"the bundle " + result.error().details->subject, result.error().details};
}

}  // namespace

Result<std::filesystem::path> BundleReader::file(const std::string& id) {
  if (!is_sha256(id)) return Error{"expected 64 lower-case hexadecimal digits"};
  if (!options_.bundles->has(id)) cluster_.fetch(id);
  auto found = options_.bundles->path(id);
  if (!found) return Error{found.error().message + "; upload it to this node first"};
  return found;
}

Result<std::string> BundleReader::copy_for(const std::string& id, const std::string& owner) const {
  const auto size = options_.bundles->size(id);
  if (!size) return size.error();
  auto bytes = options_.bundles->read(id, 0, *size);
  if (bytes) bytes = owned_bundle(std::move(*bytes), owner);
  if (!bytes) return bytes;
  const auto copy = options_.bundles->put(*bytes);
  if (!copy) return Error{copy.error().message};
  return *copy;
}

Result<BundleMark> BundleReader::mark(const std::filesystem::path& file) {
  const std::lock_guard lock(mark_mutex_);
  return without_file(read_bundle_mark(file));
}

Result<CheckedJob> BundleReader::check(const std::filesystem::path& file, const api::SubmitRequest& request) const {
  if (!options_.check) return CheckedJob{};
  return without_file(options_.check(file, request));
}

Result<JobOutline> BundleReader::outline(const std::filesystem::path& file, const api::SubmitRequest& request,
                                         const std::optional<BackfillRun>& backfill) const {
  return without_file(options_.outline(file, request, backfill));
}

Result<api::BundleDescription> BundleReader::describe(const std::filesystem::path& file) const {
  if (!options_.describe) return Error{"this node cannot inspect bundles"};
  return without_file(options_.describe(file));
}

}  // namespace weir
