#include <weir/registry_tables/registry_format.hpp>

#include <algorithm>
#include <utility>

namespace weir::rows {
namespace {

SchemaUse schema_use_of(const TableOptions& options) {
  if (!options.enabled("use-latest-version")) return options.enabled("auto-register-schemas") ? SchemaUse::Register : SchemaUse::LookUp;
  if (options.has("schema")) options.refuse("schema", "cannot be set together with 'use-latest-version'");
  return SchemaUse::Newest;
}

SchemaOptions with_credentials(SchemaOptions given, const TableOptions& options) {
  given.token = options.secret("bearer-auth.token");
  if (const Secret login = options.secret("basic-auth.user-info"); !login.empty()) {
    const std::string both = login.read("user and password for the schema registry");
    given.user = both.substr(0, both.find(':'));
    given.password = Secret::text(both.substr(std::min(given.user.size() + 1, both.size())));
  }
  return given;
}

}  // namespace

CodecFormat registry_format(const TableOptions& options, SharedCodec (*codec)(SchemaOptions), std::string derived_schema) {
  options.choice("basic-auth.credentials-source");
  options.choice("bearer-auth.credentials-source");
  SchemaOptions given{.registry = options.required("url"), .subject = options.text("subject").value_or(""), .use = schema_use_of(options)};
  given.name = options.text("message-name").value_or(given.name);
  if (given.use != SchemaUse::Newest) given.schema = options.text("schema").value_or(std::move(derived_schema));
  return {.codec = [options, codec, given] { return codec(with_credentials(given, options)); },
          .check_writing =
              [options](const ValueType&, const std::string& topic) {
                if (topic.empty()) options.required("subject");  // one for all topics
              }};
}

}  // namespace weir::rows
