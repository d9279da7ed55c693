#include <weir/node/bundle_routes.hpp>

#include <weir/node/job_owner.hpp>
#include <weir/node/route_access.hpp>
#include <weir/node/sha256.hpp>

namespace weir {
namespace {

constexpr std::chrono::seconds kUploadRetry{5};          // most uploads finish within this time
constexpr std::size_t kMostScriptBundleBytes = 8 << 20;  // twice the longest script

/// Releases an acquired semaphore on destruction.
class Acquired {
 public:
  explicit Acquired(std::counting_semaphore<>& places) : places_(places) {}
  ~Acquired() { places_.release(); }
  Acquired(const Acquired&) = delete;
  Acquired& operator=(const Acquired&) = delete;

 private:
  std::counting_semaphore<>& places_;
};

}  // namespace

HttpAnswer BundleRoutes::upload(const HttpCall& call) {
  if (!has_content_type(call.head, "application/octet-stream"))
    return http_error(http::kWrongKind, "a bundle must be sent as application/octet-stream");
  if (call.head.body_bytes > options_.most_bundle_bytes) {
    return http_error(http::kTooLarge, "this node accepts bundles of at most " + std::to_string(options_.most_bundle_bytes) +
                                           " bytes, not " + std::to_string(call.head.body_bytes));
  }
  if (options_.is_disk_hung && options_.is_disk_hung())
    return try_again("this node's disk does not respond; use another node", kUploadRetry);
  if (!uploads_.try_acquire())
    return try_again("this node is already receiving its limit of " + std::to_string(options_.most_uploads) + " bundles; try again",
                     kUploadRetry);
  const Acquired place(uploads_);
  return call.principal.is_admin() ? store(call) : store_owned(call);
}

HttpAnswer BundleRoutes::store_owned(const HttpCall& call) {
  if (call.head.body_bytes > kMostScriptBundleBytes)
    return forbidden(call.principal.require(AccessRole::Admin, "a bundle of more than 8 MiB").error());
  auto bytes = whole_body(call);
  if (!bytes) return bad_request(bytes.error());
  bytes = owned_bundle(std::move(*bytes), call.principal.name);
  if (!bytes) return forbidden(bytes.error());
  const auto id = options_.bundles->put(*bytes);
  if (!id) return http_error(id.error());
  return http_json(api::BundleInfo{*id, script_bundle_of(*bytes).or_throw().job, bytes->size()}, http::kCreated);
}

HttpAnswer BundleRoutes::store(const HttpRequest& request) {
  const auto id = options_.bundles->put(request.body, {.expected = {}, .most_bytes = options_.most_bundle_bytes});
  if (!id) return http_error(id.error());
  const auto file = options_.bundles->path(*id);
  if (!file) return http_error(http::kOurFault, file.error().message);
  const auto mark = reader_.mark(*file);
  const auto fits = mark ? check_bundle_mark(*mark, own_bundle_mark(mark->job)) : Result<void>(mark.error());
  if (fits) return http_json(api::BundleInfo{*id, mark->job, request.head.body_bytes}, http::kCreated);
  // The rejected bundle can be removed safely: no node would run it, so no job refers to it.
  if (const auto removed = options_.bundles->remove(*id); !removed) return http_error(http::kOurFault, removed.error().message);
  return bad_request(fits.error());
}

/// Tells the client whether an upload is needed, so it does not fetch the bundle from other nodes.
HttpAnswer BundleRoutes::get(const HttpCall& call) {
  const std::string id = last_segment(call.path);
  if (!is_sha256(id)) return http_error(http::kNotFound, "a bundle id consists of 64 lower-case hexadecimal digits");
  const auto file = options_.bundles->path(id);
  if (!file) return http_error(http::kNotFound, file.error().message);
  if (const auto owned = check_owner(call.principal, owner_of_bundle_file(*file), "the bundle"); !owned) return forbidden(owned.error());
  const auto mark = reader_.mark(*file);
  const auto bytes = options_.bundles->size(id);
  if (!mark) return http_error(http::kOurFault, mark.error().message);
  if (!bytes) return http_error(http::kNotFound, bytes.error().message);
  return http_json(api::BundleInfo{id, mark->job, *bytes});
}

HttpAnswer BundleRoutes::describe(const HttpCall& call) {
  const std::string id = last_segment(parent_path(call.path));
  const auto file = reader_.file(id);
  if (!file) return http_error(http::kNotFound, "bundle: " + file.error().message);
  if (const auto owned = check_owner(call.principal, owner_of_bundle_file(*file), "the bundle"); !owned) return forbidden(owned.error());
  auto description = reader_.describe(*file);
  if (!description) return bad_request(description.error());
  const auto bytes = options_.bundles->read(id, 0, kMostScriptBundleBytes);
  if (!bytes) return http_error(http::kOurFault, bytes.error().message);
  if (const auto script = script_bundle_of(*bytes); script && options_.scripts() != nullptr) {
    const auto shown = options_.scripts()->masked(script->text);
    if (!shown) return http_error(shown.error());
    description->script = *shown;
    if (*shown != script->text) description->masked = true;
  }
  return http_json(*description);
}

}  // namespace weir
