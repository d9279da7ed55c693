#include <weir/s3/server.hpp>

#include <array>
#include <ctime>
#include <map>

#include <tinyxml2.h>

#include <weir/objects/http_client.hpp>
#include <weir/s3/signature.hpp>

namespace weir {
namespace {

std::string text_of(const tinyxml2::XMLElement* parent, const char* name) {
  const tinyxml2::XMLElement* child = parent != nullptr ? parent->FirstChildElement(name) : nullptr;
  return child != nullptr && child->GetText() != nullptr ? child->GetText() : "";
}

/// The body of an answer; it has no elements unless it is XML.
class Xml {
 public:
  explicit Xml(const std::string& text) { document_.Parse(text.data(), text.size()); }
  const tinyxml2::XMLElement* root(const char* name) const { return document_.FirstChildElement(name); }

 private:
  tinyxml2::XMLDocument document_;
};

std::string time_of_request() {
  const std::time_t now = std::time(nullptr);
  std::tm parts{};
  std::array<char, 32> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%Y%m%dT%H%M%SZ", gmtime_r(&now, &parts))};
}

/// Whether the same request may succeed later.
bool passes(long status, const std::string& code) {
  return status == 200 || status == 408 || status == 409 || status == 429 || (status >= 500 && status != 501) || code == "RequestTimeout" ||
         code == "RequestTimeTooSkewed" || code == "IncompleteBody" || code == "ExpiredToken" || code == "InvalidPart" ||
         code.ends_with("QuotaExceeded");
}

struct Call {
  std::string purpose;  // for messages: "read"
  std::string method = "GET";
  std::string key = {};
  std::map<std::string, std::string> query = {};
  std::map<std::string, std::string> headers = {};
  std::string_view body = {};
  Duration limit{0};
};

/// Amazon wants the bucket in the host's name, where its certificate allows that; other servers want it in the path.
bool names_host(const S3Server& options) { return options.endpoint.empty() && options.bucket.find('.') == std::string::npos; }

HttpOrigin origin_of(const S3Server& options) {
  for (const std::string& word : {options.bucket, options.region}) {
    if (word.empty() || word.starts_with('.') || percent_encoded(word) != word)
      throw PermanentFailure("S3: a bucket and its region need names of letters, digits, dots and hyphens, not '" + word + "'");
  }
  if (!options.endpoint.empty()) return http_origin(options.endpoint, "S3: .endpoint");
  return {"https://", (names_host(options) ? options.bucket + "." : "") + "s3." + options.region + ".amazonaws.com"};
}

class S3Store final : public ObjectStore {
 public:
  S3Store(S3Server options, const StopSignal& stop)
      : options_(std::move(options)),
        origin_(origin_of(options_)),
        server_("S3 at " + origin_.host),
        http_(server_, options_.authorities, stop) {}

  void check(const std::string& prefix) override {
    ask({.purpose = "list", .query = {{"list-type", "2"}, {"max-keys", "1"}, {"prefix", prefix}}, .limit = kFirstRequestLimit},
        "ListBucketResult");
  }

  std::vector<std::string> list(const std::string& prefix) override {
    std::vector<std::string> names;
    Call call{.purpose = "list", .query = {{"list-type", "2"}, {"prefix", prefix}}};
    while (true) {
      const auto xml = ask(call, "ListBucketResult");
      const tinyxml2::XMLElement* page = xml->root("ListBucketResult");
      for (const auto* entry = page->FirstChildElement("Contents"); entry != nullptr; entry = entry->NextSiblingElement("Contents"))
        names.push_back(text_of(entry, "Key"));
      if (text_of(page, "IsTruncated") != "true") return names;
      const std::string token = text_of(page, "NextContinuationToken");
      if (std::exchange(call.query["continuation-token"], token) == token || token.empty())
        throw PermanentFailure(server_ + " lists only some objects and does not say how to go on; it must support ListObjectsV2");
    }
  }

  std::optional<std::uint64_t> size(const std::string& name) override {
    const Call call{.purpose = "look at", .method = "HEAD", .key = name};
    const StoreAnswer answer = send(call);
    if (answer.status == 404) return std::nullopt;
    if (answer.status == 200 && answer.length >= 0) return answer.length;
    check(name);  // the answer to HEAD has no body that would give the reason
    fail(call, answer);
  }

  std::string read(const std::string& name, std::uint64_t offset, std::uint64_t bytes) override {
    const std::string range = "bytes=" + std::to_string(offset) + "-" + std::to_string(offset + bytes - 1);
    const Call call{.purpose = "read", .key = name, .headers = {{"range", range}}};
    StoreAnswer answer = send(call);
    if (answer.status == 416) return {};
    if (answer.status != 206 && !(answer.status == 200 && offset == 0)) fail(call, answer);
    return std::move(answer.body);
  }

  std::string begin(const std::string& name) override {
    const auto xml = ask({.purpose = "write", .method = "POST", .key = name, .query = {{"uploads", ""}}}, "InitiateMultipartUploadResult");
    std::string id = text_of(xml->root("InitiateMultipartUploadResult"), "UploadId");
    if (id.empty()) throw Failure(server_ + " gives no id to the upload of " + name);
    return id;
  }

  std::string add(const ObjectUpload& upload, std::string_view piece) override {
    const Call call{.purpose = "write",
                    .method = "PUT",
                    .key = upload.name,
                    .query = {{"partNumber", std::to_string(upload.tags.size() + 1)}, {"uploadId", upload.id}},
                    .body = piece};
    const StoreAnswer answer = send(call);
    if (answer.status != 200 || answer.tag.empty()) fail(call, answer);
    return answer.tag;
  }

  void complete(const ObjectUpload& upload) override {
    tinyxml2::XMLDocument document;
    tinyxml2::XMLElement* parts = document.NewElement("CompleteMultipartUpload");
    document.InsertEndChild(parts);
    for (std::uint64_t i = 0; i < upload.tags.size(); ++i) {
      tinyxml2::XMLElement* part = parts->InsertNewChildElement("Part");
      part->InsertNewChildElement("PartNumber")->SetText(i + 1);
      part->InsertNewChildElement("ETag")->SetText(upload.tags[i].c_str());
    }
    tinyxml2::XMLPrinter text;
    document.Print(&text);
    ask({.purpose = "complete", .method = "POST", .key = upload.name, .query = {{"uploadId", upload.id}}, .body = text.CStr()},
        "CompleteMultipartUploadResult");
  }

 private:
  /// An answer whose root is `result`. The status alone does not tell: an error may come with 200.
  std::unique_ptr<Xml> ask(const Call& call, const char* result) {
    const StoreAnswer answer = send(call);
    auto xml = std::make_unique<Xml>(answer.body);
    if (answer.status != 200 || xml->root(result) == nullptr) fail(call, answer);
    return xml;
  }

  StoreAnswer send(const Call& call) {
    S3SignedParts parts{
        call.method, (names_host(options_) ? "/" : "/" + options_.bucket + "/") + percent_encoded(call.key, "/"), {}, call.headers};
    for (const auto& [name, value] : call.query)
      parts.query.append(parts.query.empty() ? "" : "&").append(name).append("=").append(percent_encoded(value));
    parts.headers["host"] = origin_.host;
    if (call.method == "PUT" || call.method == "POST") parts.headers["content-type"] = "application/octet-stream";
    if (!options_.access_key.empty()) {
      parts.headers["x-amz-date"] = time_of_request();
      parts.headers["x-amz-content-sha256"] = s3_content_hash(call.body);
      if (!options_.session_token.empty())
        parts.headers["x-amz-security-token"] = options_.session_token.read("the session token for " + server_);
      const S3Signer signer{options_.access_key.read("the access key for " + server_),
                            options_.secret_key.read("the secret key for " + server_), options_.region};
      parts.headers.emplace("authorization", s3_authorization(signer, parts));
    }
    StoreRequest request{.method = call.method, .url = origin_.scheme + origin_.host + parts.path, .body = call.body, .limit = call.limit};
    if (!parts.query.empty()) request.url += "?" + parts.query;
    for (const auto& [name, value] : parts.headers) request.headers.emplace_back(name).append(": ").append(value);
    return http_.send(request);
  }

  [[noreturn]] void fail(const Call& call, const StoreAnswer& answer) const {
    const Xml xml(answer.body);
    const std::string code = text_of(xml.root("Error"), "Code");
    if (code == "NoSuchBucket") throw PermanentFailure(server_ + " has no bucket '" + options_.bucket + "'; create it or correct its name");
    const std::string said = text_of(xml.root("Error"), "Message");
    const std::string message =
        server_ + " does not " + call.purpose + " s3://" + options_.bucket + "/" + call.key + ": " +
        (code.empty() ? "HTTP status " + std::to_string(answer.status) : code + ": " + said.substr(0, said.find('\n')));
    if (passes(answer.status, code)) throw Failure(message);
    throw PermanentFailure(message);
  }

  const S3Server options_;
  const HttpOrigin origin_;
  const std::string server_;
  StoreHttpClient http_;
};

}  // namespace

ObjectServer object_server(const S3Server& options) {
  return {"s3://" + options.bucket + "/", [options](const StopSignal& stop) { return std::make_unique<S3Store>(options, stop); }};
}

}  // namespace weir
