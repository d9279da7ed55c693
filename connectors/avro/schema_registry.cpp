#include <weir/avro/schema_registry.hpp>

#include <weir/connectors/json_format.hpp>

namespace weir {
namespace {

constexpr std::int64_t kNoSuchSchema = 40403;  // the API's code; a 404 without it means a wrong URL
constexpr std::size_t kQuotedBytes = 300;      // of a refusal

struct Reply {
  std::optional<std::string> schema;
  std::optional<std::uint32_t> id;
  std::optional<std::int64_t> error_code;
  std::optional<std::string> message;
};
WEIR_RECORD(Reply, schema, id, error_code, message);

Reply reply_of(const StoreAnswer& answer) {
  auto reply = JsonReader<Reply>("answer", JsonOptions{}).parse({.text = answer.body});
  return reply ? *std::move(reply) : Reply{};
}

std::string base64(std::string_view bytes) {
  constexpr std::string_view kDigits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  std::string text;
  for (std::size_t at = 0; at < bytes.size(); at += 3) {
    const std::string_view group = bytes.substr(at, 3);
    std::uint32_t bits = 0;
    for (std::size_t i = 0; i < 3; ++i) bits = bits << 8 | (i < group.size() ? static_cast<unsigned char>(group[i]) : 0U);
    for (std::size_t i = 0; i < 4; ++i) text += i <= group.size() ? kDigits[bits >> (18 - 6 * i) & 63] : '=';
  }
  return text;
}

}  // namespace

SchemaRegistry::SchemaRegistry(AvroOptions options) : options_(std::move(options)) {
  std::string& url = options_.registry;
  if (url.ends_with('/')) url.pop_back();
  if (!(url.starts_with("http://") || url.starts_with("https://")) || percent_encoded(url, ":/[]%") != url)
    throw PermanentFailure("Avro: .registry must be like http://HOST:PORT or https://HOST/PATH, without a user or a password");
  title_ = "the schema registry at " + url;
}

StoreAnswer SchemaRegistry::send(StoreRequest request, const StopSignal& stop) const {
  request.url.insert(0, options_.registry);
  request.limit = kFirstRequestLimit;
  request.headers.emplace_back("Content-Type: application/vnd.schemaregistry.v1+json");
  if (!options_.user.empty())
    request.headers.push_back("Authorization: Basic " + base64(options_.user + ":" + options_.password.read("the password for " + title_)));
  return StoreHttpClient(title_, options_.authorities, stop).send(request);
}

std::string SchemaRegistry::refusal(const StoreAnswer& answer) const {
  return title_ + " answers " + std::to_string(answer.status) + ": " +
         quoted_excerpt(reply_of(answer).message.value_or(answer.body), kQuotedBytes);
}

Result<AvroSchema> SchemaRegistry::fetch(std::uint32_t id, const StopSignal& stop) const {
  const Error unknown{title_ + " has no schema " + std::to_string(id)};
  if (id > INT32_MAX) return unknown;
  const StoreAnswer answer = send({.url = "/schemas/ids/" + std::to_string(id)}, stop);
  const Reply reply = reply_of(answer);
  if (reply.error_code == kNoSuchSchema) return unknown;
  if (answer.status != 200 || !reply.schema) throw Failure(refusal(answer));
  return parse_avro_schema(*reply.schema);
}

std::uint32_t SchemaRegistry::add(const std::string& subject, const std::string& schema, const StopSignal& stop) const {
  std::string body = "{\"schema\":";
  append_json_text(body, schema);
  body += '}';
  const StoreAnswer answer = send({.method = "POST", .url = "/subjects/" + percent_encoded(subject) + "/versions", .body = body}, stop);
  if (const Reply reply = reply_of(answer); answer.status == 200 && reply.id) return *reply.id;
  if (answer.status == 409 || answer.status == 422)
    throw PermanentFailure("the records' schema is not allowed for subject '" + subject + "': " + refusal(answer));
  throw Failure(refusal(answer));
}

}  // namespace weir
