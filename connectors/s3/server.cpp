#include <weir/s3/server.hpp>

#include <cstdlib>
#include <map>

#include <weir/base/crc32c.hpp>
#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>
#include <weir/connectors/number_text.hpp>
#include <weir/encoding/base64.hpp>
#include <weir/http_client/http_client.hpp>
#include <weir/objects/folder_listing.hpp>
#include <weir/objects/object_editing.hpp>
#include <weir/s3/key_chain.hpp>
#include <weir/s3/library.hpp>
#include <weir/s3/signature.hpp>
#include <weir/state/big_endian.hpp>
#include <weir/state/object_body.hpp>

namespace weir {
namespace {

/// Listings and headers differ in its quotes.
std::string bare_tag(std::string tag) {
  std::erase(tag, '"');
  return tag;
}

std::uint64_t listed_size(const tinyxml2::XMLElement* entry) { return std::strtoull(xml_text(entry, "Size").c_str(), nullptr, 10); }

/// The size that ends a Content-Range: "bytes 0-99/1234".
std::optional<std::uint64_t> whole_size(std::string_view range) {
  range.remove_prefix(range.rfind('/') + 1);
  return take_number<std::uint64_t>(range);
}

/// Whether the keys are at fault, and not their permissions. The answer to HEAD gives no reason.
bool refuses_keys(const StoreAnswer& answer) {
  if (answer.status != 400 && answer.status != 403) return false;
  const std::string code = xml_text(XmlAnswer(answer.body).root("Error"), "Code");
  return code.empty() || code == "InvalidAccessKeyId" || code == "SignatureDoesNotMatch" || code.find("Token") != std::string::npos;
}

bool is_busy(long status) { return status == 408 || status == 409 || status == 429 || (status >= 500 && status != 501); }

/// A healthy service fails a request now and then, which must not end a job that starts.
StoreAnswer send_again_while_busy(const std::function<StoreAnswer()>& send, const StopSignal& stop) {
  constexpr Duration kFirstPause{50};
  constexpr Duration kLastPause{400};  // five tries in 750 ms; a longer outage is reported
  for (Duration pause = kFirstPause;; pause *= 2) {
    StoreAnswer answer = send();
    if (!is_busy(answer.status) || pause > kLastPause || !stop.sleep(pause)) return answer;
  }
}

/// Whether the same request may succeed later.
bool passes(long status, const std::string& code) {
  return status == 200 || is_busy(status) || code == "RequestTimeout" || code == "RequestTimeTooSkewed" || code == "IncompleteBody" ||
         code == "ExpiredToken" || code == "InvalidPart" || code == "BadDigest" || code.ends_with("QuotaExceeded");
}

struct Call {
  std::string purpose;  // for messages: "read"
  std::string method = "GET";
  std::string key = {};
  std::map<std::string, std::string> query = {};
  std::map<std::string, std::string> headers = {};
  std::string_view body = {};
  Duration limit{0};
  const ObjectBody* streamed = nullptr;  // instead of `body`; only with CRC-32C
};

bool uses_crc32c(const S3Server& options) { return options.checksum == S3Checksum::Crc32c; }

/// Buckets with Object Lock accept no upload without a checksum.
std::map<std::string, std::string> checksum_headers(const S3Server& options, const Call& call) {
  if (uses_crc32c(options)) {
    std::string crc;
    append_big_endian(crc, call.streamed != nullptr ? call.streamed->crc32c() : crc32c(call.body));
    std::string text;
    append_base64(text, crc);
    return {{"x-amz-checksum-crc32c", text}, {"x-amz-content-sha256", "UNSIGNED-PAYLOAD"}};
  }
  if (const std::string digest = s3_content_md5(call.body); !digest.empty()) return {{"content-md5", digest}};
  return {};
}

/// Amazon wants the bucket in the host's name, where its certificate allows that; other servers want it in the path.
bool names_host(const S3Server& options) { return options.endpoint.empty() && options.bucket.find('.') == std::string::npos; }

HttpOrigin origin_of(const S3Server& options, const std::string& region) {
  for (const std::string& word : {options.bucket, region}) {
    if (word.empty() || word.starts_with('.') || percent_encoded(word) != word)
      throw PermanentFailure("S3: a bucket and its region need names of letters, digits, dots and hyphens, not '" + word + "'");
  }
  if (!options.endpoint.empty()) return http_origin(options.endpoint, "S3: .endpoint");
  return {"https://", (names_host(options) ? options.bucket + "." : "") + aws_host("s3", region)};
}

class S3Store final : public ObjectStore, public WholeObjects, public ObjectEditing, public FolderListing, public ObjectBodyWriter {
 public:
  S3Store(S3Server options, const StopSignal& stop)
      : options_(std::move(options)),
        stop_(stop),
        key_services_("the credential service for S3", "", stop),
        keys_(options_, AwsEnvironment::of_process(), [this](const StoreRequest& request) { return ask_for_keys(request); }),
        origin_(origin_of(options_, keys_.region())),
        server_("S3 at " + origin_.host),
        http_(server_, options_.authorities, stop) {}

  void check(const std::string& prefix) override {
    ask({.purpose = "list", .query = {{"list-type", "2"}, {"max-keys", "1"}, {"prefix", prefix}}, .limit = kFirstRequestLimit},
        "ListBucketResult");
  }

  std::vector<std::string> list(const std::string& prefix) override { return mapped(list_versions(prefix), &ListedObject::name); }

  std::vector<ListedObject> list_versions(const std::string& prefix) override {
    std::vector<ListedObject> objects;
    visit_listing({{"prefix", prefix}}, [&](const tinyxml2::XMLElement* entry) {
      objects.push_back({xml_text(entry, "Key"), bare_tag(xml_text(entry, "ETag")), listed_size(entry)});
    });
    return objects;
  }

  std::vector<FolderEntry> list_folder(const std::string& folder, const std::string& prefix) override {
    std::vector<FolderEntry> entries;
    visit_listing({{"delimiter", "/"}, {"prefix", folder + prefix}}, [&](const tinyxml2::XMLElement* entry) {
      std::string name = (xml_text(entry, "Key") + xml_text(entry, "Prefix")).erase(0, folder.size());
      const bool is_folder = name.ends_with('/');
      if (is_folder) name.pop_back();
      const EventTime modified = parse_event_time(xml_text(entry, "LastModified")).value_or(EventTime{0});
      if (!name.empty()) entries.push_back({std::move(name), is_folder, listed_size(entry), modified.ms});
    });
    return entries;
  }
  void make_folder(const std::string& folder) override { replace(folder, ""); }

  std::optional<std::uint64_t> size(const std::string& name) override {
    const auto found = version(name);
    return found ? std::optional(found->bytes) : std::nullopt;
  }

  std::optional<ObjectVersion> version(const std::string& name) override {
    const Call call{.purpose = "inspect", .method = "HEAD", .key = name};
    const StoreAnswer answer = send(call);
    if (answer.status == 404) return std::nullopt;
    if (answer.status == 200 && answer.length >= 0) return ObjectVersion{static_cast<std::uint64_t>(answer.length), bare_tag(answer.tag)};
    check(name);  // the answer to HEAD has no body that would give the reason
    fail(call, answer);
  }

  std::string read(const std::string& name, std::uint64_t offset, std::uint64_t bytes) override {
    auto range = read_version(name, offset, bytes, "");
    return range ? std::move(range->bytes) : "";
  }

  /// The answer to GET tells size and tag, so that no HEAD is needed.
  std::optional<ObjectRange> read_version(const std::string& name, std::uint64_t offset, std::uint64_t bytes,
                                          const std::string& tag) override {
    Call call{.purpose = "read",
              .key = name,
              .headers = {{"range", "bytes=" + std::to_string(offset) + "-" + std::to_string(offset + bytes - 1)}}};
    if (!tag.empty() && !tag.starts_with("W/")) call.headers["if-match"] = '"' + tag + '"';  // a weak tag never matches
    StoreAnswer answer = send(call);
    if (answer.status == 404 && xml_text(XmlAnswer(answer.body).root("Error"), "Code") != "NoSuchBucket") return std::nullopt;
    if (answer.status == 412 || answer.status == 416) {  // it is another one, or has no such bytes
      const auto found = version(name);
      return found ? std::optional(ObjectRange{*found}) : std::nullopt;
    }
    const auto whole = answer.status == 200 && offset == 0 ? std::optional<std::uint64_t>(answer.body.size()) : whole_size(answer.range);
    if ((answer.status != 206 && !(answer.status == 200 && offset == 0)) || !whole) fail(call, answer);
    return ObjectRange{{*whole, bare_tag(answer.tag)}, std::move(answer.body)};
  }

  std::string begin(const std::string& name) override {
    const auto xml = ask({.purpose = "write", .method = "POST", .key = name, .query = {{"uploads", ""}}}, "InitiateMultipartUploadResult");
    std::string id = xml_text(xml->root("InitiateMultipartUploadResult"), "UploadId");
    if (id.empty()) throw Failure(server_ + " returned no upload id for " + name);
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

  bool create(const std::string& name, std::string_view bytes) override { return put(name, bytes, {{"if-none-match", "*"}}); }
  void replace(const std::string& name, std::string_view bytes) override { put(name, bytes, {}); }
  bool accepts_bodies() override { return uses_crc32c(options_); }
  void write_body(const std::string& name, const ObjectBody& body) override {
    const Call call{.purpose = "write", .method = "PUT", .key = name, .streamed = &body};
    if (const StoreAnswer answer = send(call); answer.status != 200) fail(call, answer);
  }
  void remove(const std::string& name) override {
    const Call call{.purpose = "remove", .method = "DELETE", .key = name};
    if (const StoreAnswer answer = send(call); answer.status / 100 != 2 && answer.status != 404) fail(call, answer);
  }
  void move(const std::string& from, const std::string& to) override {
    const std::string source = "/" + options_.bucket + "/" + percent_encoded(from, "/");
    ask({.purpose = "copy to", .method = "PUT", .key = to, .headers = {{"x-amz-copy-source", source}}}, "CopyObjectResult");
    remove(from);
  }
  void remove_all(const std::string& folder) override {
    for (const std::string& name : list(folder)) remove(name);
  }

 private:
  /// Visits the objects and the common prefixes of all pages.
  void visit_listing(std::map<std::string, std::string> query, const std::function<void(const tinyxml2::XMLElement*)>& visit) {
    Call call{.purpose = "list", .query = std::move(query)};
    call.query["list-type"] = "2";
    while (true) {
      const auto xml = ask(call, "ListBucketResult");
      const tinyxml2::XMLElement* page = xml->root("ListBucketResult");
      for (const char* kind : {"Contents", "CommonPrefixes"}) {
        for (const auto* entry = page->FirstChildElement(kind); entry != nullptr; entry = entry->NextSiblingElement(kind)) visit(entry);
      }
      if (xml_text(page, "IsTruncated") != "true") return;
      const std::string token = xml_text(page, "NextContinuationToken");
      if (std::exchange(call.query["continuation-token"], token) == token || token.empty())
        throw PermanentFailure(server_ + " returned a truncated listing without a new continuation token; it must support ListObjectsV2");
    }
  }

  /// False if a condition does not hold.
  bool put(const std::string& name, std::string_view bytes, const std::map<std::string, std::string>& conditions) {
    const Call call{.purpose = "write", .method = "PUT", .key = name, .headers = conditions, .body = bytes};
    const StoreAnswer answer = send(call);
    if (answer.status != 200 && (answer.status != 412 || conditions.empty())) fail(call, answer);
    return answer.status == 200;
  }

  /// An answer whose root is `result`. The status alone does not tell: an error may come with 200.
  std::unique_ptr<XmlAnswer> ask(const Call& call, const char* result) {
    const StoreAnswer answer = send(call);
    auto xml = std::make_unique<XmlAnswer>(answer.body);
    if (answer.status != 200 || xml->root(result) == nullptr) fail(call, answer);
    return xml;
  }

  StoreAnswer ask_for_keys(const StoreRequest& request) {
    return send_again_while_busy([&] { return key_services_.send(request); }, stop_);
  }

  /// The uploader repeats a POST itself, since it must first find out what the failed one has done.
  StoreAnswer send(const Call& call) {
    return call.method == "POST" ? send_with_keys(call) : send_again_while_busy([&] { return send_with_keys(call); }, stop_);
  }

  /// Keys that are refused may have been replaced a moment ago. Then the new ones get a try.
  StoreAnswer send_with_keys(const Call& call) {
    const AwsKeys keys = keys_.keys();
    StoreAnswer answer = send(call, keys);
    if (refuses_keys(answer)) {
      keys_.forget();
      if (const AwsKeys newer = keys_.keys(); newer != keys) answer = send(call, newer);
    }
    if (!refuses_keys(answer)) keys_.accepted();
    return answer;
  }

  StoreAnswer send(const Call& call, const AwsKeys& keys) {
    S3SignedParts parts{
        call.method, (names_host(options_) ? "/" : "/" + options_.bucket + "/") + percent_encoded(call.key, "/"), {}, call.headers};
    for (const auto& [name, value] : call.query)
      parts.query.append(parts.query.empty() ? "" : "&").append(name).append("=").append(percent_encoded(value));
    parts.headers["host"] = origin_.host;
    if (call.method == "PUT" || call.method == "POST") parts.headers["content-type"] = "application/octet-stream";
    if (call.method == "PUT") parts.headers.merge(checksum_headers(options_, call));
    StoreRequest request{.method = call.method, .url = origin_.scheme + origin_.host + parts.path, .body = call.body, .limit = call.limit};
    if (!parts.query.empty()) request.url += "?" + parts.query;
    request.headers = s3_signed_headers({keys.access_key, keys.secret_key, keys_.region(), "s3", keys.session_token}, parts, call.body);
    return call.streamed != nullptr ? http_.upload(request, *call.streamed) : http_.send(request);
  }

  /// Some servers, such as moto, fail without a reason at a call for an upload that is gone, and tell it only when its pieces are listed.
  bool has_lost_upload(const Call& failed) {
    const auto id = failed.query.find("uploadId");
    if (id == failed.query.end()) return false;
    const StoreAnswer answer = send({.purpose = "list", .key = failed.key, .query = {{"max-parts", "1"}, *id}});
    return answer.status == 404 && xml_text(XmlAnswer(answer.body).root("Error"), "Code") == "NoSuchUpload";
  }

  [[noreturn]] void fail(const Call& call, const StoreAnswer& answer) {
    const XmlAnswer xml(answer.body);
    const std::string code = xml_text(xml.root("Error"), "Code");
    if (code == "NoSuchBucket") throw PermanentFailure(server_ + " has no bucket '" + options_.bucket + "'; create it or correct its name");
    const std::string said = xml_text(xml.root("Error"), "Message");
    const std::string message =
        server_ + " failed to " + call.purpose + " s3://" + options_.bucket + "/" + call.key + ": " +
        (code.empty() ? "HTTP status " + std::to_string(answer.status) : code + ": " + said.substr(0, said.find('\n')));
    if (code == "NoSuchUpload" || (answer.status == 500 && code.empty() && has_lost_upload(call))) throw UploadGone(message);
    if (refuses_keys(answer) && keys_.may_be_changing()) throw Failure(message);
    if (passes(answer.status, code)) throw Failure(message);
    throw PermanentFailure(message);
  }

  const S3Server options_;
  const StopSignal& stop_;
  StoreHttpClient key_services_;
  S3KeyChain keys_;
  const HttpOrigin origin_;
  const std::string server_;
  StoreHttpClient http_;
};

}  // namespace

ObjectServer object_server(const S3Server& options) {
  return {"s3://" + options.bucket + "/", [options](const StopSignal& stop) { return std::make_unique<S3Store>(options, stop); }};
}

}  // namespace weir
