#include <weir/registry/schema_registry.hpp>

#include <algorithm>
#include <chrono>
#include <sstream>

#include <weir/connectors/connector_terms.hpp>
#include <weir/connectors/json_format.hpp>
#include <weir/registry/plain_values.hpp>

namespace weir {

WEIR_RECORD(SchemaReference, name, subject, version);

namespace {

constexpr std::size_t kQuotedBytes = 300;      // of a refusal
constexpr std::size_t kMostImports = 1'000;    // of one schema; bounds the stack
constexpr Duration kFirstBusyPause{50};        // doubles with each try
constexpr Duration kBusyTimeout{5'000};        // then the caller gets the error, and reports that the job waits
constexpr std::int64_t kNoSuchSchema = 40403;  // the API's code

struct RegistryReply {
  std::optional<std::string> schema;
  std::optional<std::string> schemaType;  // NOLINT(readability-identifier-naming): as the API has it
  std::optional<std::vector<SchemaReference>> references;
  std::optional<std::uint32_t> id;
  std::optional<std::int64_t> error_code;
  std::optional<std::string> message;
};
WEIR_RECORD(RegistryReply, schema, schemaType, references, id, error_code, message);

RegistryReply reply_of(const StoreAnswer& answer) {
  auto reply = JsonReader<RegistryReply>("answer", JsonOptions{}).parse({.text = answer.body});
  return reply ? *std::move(reply) : RegistryReply{};
}

bool is_busy(const StoreAnswer& answer) { return answer.status == 408 || answer.status == 429 || answer.status >= 500; }

/// No such subject, version or schema. A 404 without the API's code for these means a wrong URL.
bool is_unknown(const StoreAnswer& answer) { return answer.status == 404 && reply_of(answer).error_code.value_or(0) / 100 == 404; }

/// A proxy in front of the registry refuses by a page of HTML.
std::string gist_of(const std::string& body) {
  constexpr std::string_view kTitle = "<title>";
  const std::size_t tag = body.find(kTitle);
  if (tag == std::string::npos) return body;
  const std::size_t begin = tag + kTitle.size();
  return body.substr(begin, body.find('<', begin) - begin);
}

std::string subject_path(const std::string& subject) { return "/subjects/" + percent_encoded(subject); }

}  // namespace

std::vector<std::string> registry_urls(const SchemaOptions& options) {
  std::vector<std::string> urls;
  std::istringstream list(options.registry + ",");
  for (std::string url; std::getline(list >> std::ws, url, ',');) {
    if (url.ends_with('/')) url.pop_back();
    if (!(url.starts_with("http://") || url.starts_with("https://")) || percent_encoded(url, ":/[]%") != url)
      throw PermanentFailure(".registry must be like http://HOST:PORT or https://HOST/PATH, without a user or a password");
    urls.push_back(url);
  }
  if (!options.token.empty() && !(options.user.empty() && options.token_endpoint.empty()))
    throw PermanentFailure("the schema registry accepts one login method: leave out .token, or .user and .token_endpoint");
  if (!options.token_endpoint.empty() && options.user.empty())
    throw PermanentFailure("the schema registry's .token_endpoint needs a client id and secret: " + term::kSetLogin.text(),
                           term::kSetLogin);
  return urls;
}

struct SchemaRegistry::Server {
  std::string url;
  std::string title;
  std::unique_ptr<StoreHttpClient> client;
};

struct SchemaRegistry::Link {
  /// `given` may be null.
  Link(const SchemaOptions& options, const StopSignal* given) : stop(given != nullptr ? *given : never.emplace()), login(options, stop) {
    for (const std::string& url : registry_urls(options)) {
      const std::string title = "the schema registry at " + url;
      servers.push_back({url, title, std::make_unique<StoreHttpClient>(title, options.authorities, stop)});
    }
  }

  std::optional<StopSignal> never;
  const StopSignal& stop;
  RegistryLogin login;
  std::vector<Server> servers;
  std::size_t current = 0;
};

SchemaRegistry::SchemaRegistry(const SchemaOptions& options, const StopSignal& stop)
    : options_(options), link_(std::make_shared<Link>(options, &stop)) {}

SchemaRegistry::SchemaRegistry(const SchemaOptions& options) : options_(options), link_(std::make_shared<Link>(options, nullptr)) {}

const std::string& SchemaRegistry::title() const { return link_->servers[link_->current].title; }

StoreAnswer SchemaRegistry::send(const StoreRequest& request) {
  const auto give_up = std::chrono::steady_clock::now() + kBusyTimeout;
  for (Duration pause = kFirstBusyPause;; pause *= 2) {
    StoreAnswer answer = send_to_any(request);
    if (!is_busy(answer)) return answer;
    if (std::chrono::steady_clock::now() + pause > give_up || !link_->stop.sleep(pause)) throw RegistryBusy(refusal(answer));
  }
}

/// The first answer that is neither "busy" nor "not found"; failing that, the better of these.
StoreAnswer SchemaRegistry::send_to_any(const StoreRequest& request) {
  std::optional<StoreAnswer> best;
  std::string away;
  const std::size_t first = link_->current;
  for (std::size_t tried = 0; tried < link_->servers.size(); ++tried) {
    const std::size_t turn = (first + tried) % link_->servers.size();
    try {
      StoreAnswer answer = send_to(link_->servers[turn], request);
      if (best && is_busy(answer)) continue;
      link_->current = turn;
      if (!is_busy(answer) && answer.status != 404) return answer;
      best = std::move(answer);
    } catch (const PermanentFailure&) {
      throw;
    } catch (const Failure& failure) {
      away.append(away.empty() ? "" : "; ").append(failure.what());
    }
  }
  if (!best) throw Failure(away);
  return *std::move(best);
}

StoreAnswer SchemaRegistry::send_to(Server& server, const StoreRequest& request) {
  StoreRequest whole = request;
  whole.url.insert(0, server.url);
  whole.limit = kFirstRequestLimit;
  whole.headers.emplace_back("Content-Type: application/vnd.schemaregistry.v1+json");
  StoreAnswer answer = server.client->send(link_->login.signed_request(whole));
  if (answer.status == 401 && link_->login.renew()) answer = server.client->send(link_->login.signed_request(whole));
  return answer;
}

std::string SchemaRegistry::refusal(const StoreAnswer& answer) const {
  return title() + " answers " + std::to_string(answer.status) + ": " +
         quoted_excerpt(reply_of(answer).message.value_or(gist_of(answer.body)), kQuotedBytes);
}

Result<RegisteredSchema> SchemaRegistry::fetch(const SchemaKey& key) {
  if (!key.guid.empty()) {
    const StoreAnswer answer = send({.url = "/schemas/guids/" + uuid_text(key.guid)});
    if (answer.status == 404) return Error{title() + " has no schema " + uuid_text(key.guid)};  // older ones know no GUIDs at all
    return schema_in(answer);
  }
  const auto unknown = [&] { return Error{title() + " has no schema " + std::to_string(key.id)}; };
  if (key.id > INT32_MAX) return unknown();
  const std::string path = "/schemas/ids/" + std::to_string(key.id);
  StoreAnswer answer = send({.url = key.subject.empty() ? path : path + "?subject=" + percent_encoded(key.subject)});
  // The writer may have used another subject. But the ids of a context mean other schemas outside of it.
  if ((answer.status == 403 || answer.status == 404) && !key.subject.empty() && !key.subject.starts_with(":."))
    answer = send({.url = path});
  if (reply_of(answer).error_code == kNoSuchSchema || is_unknown(answer)) return unknown();
  return schema_in(answer);
}

Result<RegisteredSchema> SchemaRegistry::fetch(const std::string& subject, std::optional<std::int32_t> version) {
  const std::string number = version ? std::to_string(*version) : "latest";
  const StoreAnswer answer = send({.url = subject_path(subject) + "/versions/" + number});
  if (is_unknown(answer)) return Error{title() + " has no " + (version ? "version " + number + " of " : "") + "subject '" + subject + "'"};
  if (!reply_of(answer).id) throw Failure(refusal(answer));
  return schema_in(answer);
}

Result<RegisteredSchema> SchemaRegistry::schema_in(const StoreAnswer& answer) {
  RegistryReply reply = reply_of(answer);
  if (answer.status != 200 || !reply.schema) throw Failure(refusal(answer));
  auto imported = imports(reply.references.value_or(std::vector<SchemaReference>()));
  if (!imported) return imported.error();
  return RegisteredSchema{*std::move(reply.schema), std::move(*imported), reply.schemaType.value_or(""), reply.id.value_or(0)};
}

Result<std::vector<ImportedSchema>> SchemaRegistry::imports(const std::vector<SchemaReference>& references) {
  std::vector<std::string> seen;
  std::vector<ImportedSchema> imported;
  if (const Result<void> added = add_imports(references, seen, imported); !added) return added.error();
  return imported;
}

Result<void> SchemaRegistry::add_imports(const std::vector<SchemaReference>& references, std::vector<std::string>& seen,
                                         std::vector<ImportedSchema>& imports) {
  for (const SchemaReference& reference : references) {
    if (std::ranges::count(seen, reference.name) > 0) continue;
    if (seen.size() == kMostImports) return Error{"the schema refers to more than " + std::to_string(kMostImports) + " others"};
    seen.push_back(reference.name);
    const std::string version = std::to_string(reference.version);
    const StoreAnswer answer = send({.url = subject_path(reference.subject) + "/versions/" + version + "?deleted=true"});
    if (is_unknown(answer))
      return Error{title() + " has no version " + version + " of subject '" + reference.subject + "', which the schema refers to"};
    RegistryReply reply = reply_of(answer);
    if (answer.status != 200 || !reply.schema) throw Failure(refusal(answer));
    if (Result<void> added = reply.references ? add_imports(*reply.references, seen, imports) : Result<void>(); !added) return added;
    imports.push_back({reference.name, *std::move(reply.schema)});
  }
  return {};
}

Result<std::uint32_t> SchemaRegistry::add(const std::string& subject, const std::string& request) {
  const StoreAnswer answer = send({.method = "POST", .url = subject_path(subject) + "/versions", .body = request});
  if (const RegistryReply reply = reply_of(answer); answer.status == 200 && reply.id) return *reply.id;
  if (answer.status != 403 && answer.status != 409 && answer.status != 422) throw Failure(refusal(answer));
  return Error{"the records' schema is not allowed for subject '" + subject + "': " + refusal(answer) +
                   "; to write by the subject's schema, set " + term::kNewestSchema.text(),
               term::kNewestSchema};
}

Result<std::uint32_t> SchemaRegistry::look_up(const std::string& subject, const std::string& request) {
  const StoreAnswer answer = send({.method = "POST", .url = subject_path(subject), .body = request});
  if (const RegistryReply reply = reply_of(answer); answer.status == 200 && reply.id) return *reply.id;
  if (!is_unknown(answer) && answer.status != 403 && answer.status != 422) throw Failure(refusal(answer));
  return Error{"the records' schema is not among those of subject '" + subject + "': " + refusal(answer)};
}

std::string registration_of(std::string_view type, const std::string& schema, const std::vector<SchemaReference>& references) {
  std::string body = R"({"schema":)";
  append_json_text(body, schema);
  if (type != "AVRO") body.append(R"(,"schemaType":")").append(type).append("\"");  // the oldest registries know no other, nor this member
  if (!references.empty()) detail::append_json(body.append(R"(,"references":)"), references, TimeStyle::Iso);
  return body + '}';
}

}  // namespace weir
