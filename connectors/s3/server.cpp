#include <weir/s3/server.hpp>

#include <cstdlib>
#include <map>

#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>
#include <weir/connectors/number_text.hpp>
#include <weir/encoding/percent.hpp>
#include <weir/objects/folder_listing.hpp>
#include <weir/objects/object_editing.hpp>
#include <weir/objects/object_names.hpp>
#include <weir/s3/bucket_client.hpp>
#include <weir/s3/library.hpp>
#include <weir/s3/object_headers.hpp>
#include <weir/state/object_body.hpp>

namespace weir {
namespace {

constexpr const char* kCreationHeader = "x-amz-meta-weir-creation";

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

class S3Store final : public ObjectStore, public WholeObjects, public ObjectEditing, public FolderListing, public ObjectBodyWriter {
 public:
  S3Store(const S3Server& options, std::shared_ptr<BucketCorrections> corrections, const StopSignal& stop)
      : options_(options), client_(options, std::move(corrections), stop) {}

  void check(const std::string& prefix) override {
    ask({.purpose = "list", .query = {{"list-type", "2"}, {"max-keys", "1"}, {"prefix", prefix}}, .limit = kFirstRequestLimit},
        "ListBucketResult");
  }

  std::vector<std::string> list(const std::string& prefix) override { return mapped(list_versions(prefix), &ListedObject::name); }

  std::vector<ListedObject> list_versions(const std::string& prefix) override {
    std::vector<ListedObject> objects;
    visit_listing({{"prefix", prefix}}, [&](std::string name, const tinyxml2::XMLElement* entry) {
      objects.push_back({std::move(name), bare_tag(xml_text(entry, "ETag")), listed_size(entry)});
    });
    return objects;
  }

  std::vector<FolderEntry> list_folder(const std::string& folder, const std::string& prefix) override {
    std::vector<FolderEntry> entries;
    visit_listing({{"delimiter", "/"}, {"prefix", folder + prefix}}, [&](std::string name, const tinyxml2::XMLElement* entry) {
      name.erase(0, folder.size());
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
    const S3Call call = inspection(name);
    const StoreAnswer answer = inspect(call);
    if (answer.status == 404) return std::nullopt;
    if (answer.status == 200 && answer.length >= 0) return ObjectVersion{static_cast<std::uint64_t>(answer.length), bare_tag(answer.tag)};
    client_.fail(call, answer);
  }

  std::string read(const std::string& name, std::uint64_t offset, std::uint64_t bytes) override {
    auto range = read_version(name, offset, bytes, "");
    return range ? std::move(range->bytes) : "";
  }

  /// The answer to GET tells size and tag, so that no HEAD is needed.
  std::optional<ObjectRange> read_version(const std::string& name, std::uint64_t offset, std::uint64_t bytes,
                                          const std::string& tag) override {
    S3Call call{.purpose = "read", .key = name, .headers = existing_object_headers(options_)};
    call.headers["range"] = byte_range(offset, bytes);
    if (!tag.empty() && !tag.starts_with("W/")) call.headers["if-match"] = '"' + tag + '"';  // a weak tag never matches
    StoreAnswer answer = client_.send(call);
    if (answer.status == 404 && s3_error_code(answer) != "NoSuchBucket") return std::nullopt;
    if (answer.status == 412 || answer.status == 416) {  // it is another one, or has no such bytes
      const auto found = version(name);
      return found ? std::optional(ObjectRange{*found}) : std::nullopt;
    }
    const auto whole = answer.status == 200 && offset == 0 ? std::optional<std::uint64_t>(answer.body.size()) : whole_size(answer.range);
    if ((answer.status != 206 && !(answer.status == 200 && offset == 0)) || !whole) client_.fail(call, answer);
    return ObjectRange{{*whole, bare_tag(answer.tag)}, std::move(answer.body)};
  }

  std::string begin(const std::string& name) override {
    const auto xml =
        ask({.purpose = "write", .method = "POST", .key = name, .query = {{"uploads", ""}}, .headers = new_object_headers(options_)},
            "InitiateMultipartUploadResult");
    std::string id = xml_text(xml->root("InitiateMultipartUploadResult"), "UploadId");
    if (id.empty()) throw Failure(client_.server() + " returned no upload id for " + name);
    return id;
  }

  std::string add(const ObjectUpload& upload, std::string_view piece) override {
    const S3Call call{.purpose = "write",
                      .method = "PUT",
                      .key = upload.name,
                      .query = {{"partNumber", std::to_string(upload.tags.size() + 1)}, {"uploadId", upload.id}},
                      .headers = existing_object_headers(options_),
                      .body = piece};
    const StoreAnswer answer = client_.send(call);
    if (answer.status != 200 || answer.tag.empty()) client_.fail(call, answer);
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
    ask({.purpose = "complete",
         .method = "POST",
         .key = upload.name,
         .query = {{"uploadId", upload.id}},
         .headers = existing_object_headers(options_),
         .body = text.CStr()},
        "CompleteMultipartUploadResult");
  }

  /// The token tells whether the name was taken by an earlier attempt of this call.
  bool create(const std::string& name, std::string_view bytes) override {
    const std::string token = random_name();
    S3Call call = writing(name, bytes);
    call.headers.insert({{"if-none-match", "*"}, {kCreationHeader, token}});
    const StoreAnswer answer = client_.send(call);
    if (answer.status == 200 && s3_error_code(answer).empty()) return true;
    if (answer.status != 412) client_.fail(call, answer);
    if (!client_.has_repeated()) return false;
    const StoreAnswer found = inspect(inspection(name));
    if (found.status != 200) throw Failure(client_.server() + " did not tell which writer has created " + name);
    return header_value(found, kCreationHeader) == token;
  }
  void replace(const std::string& name, std::string_view bytes) override { put(writing(name, bytes)); }
  bool accepts_bodies() override { return options_.checksum == S3Checksum::Crc32c; }
  void write_body(const std::string& name, const ObjectBody& body) override {
    S3Call call = writing(name, "");
    call.streamed = &body;
    put(call);
  }
  void remove(const std::string& name) override {
    const S3Call call{.purpose = "remove", .method = "DELETE", .key = name};
    if (const StoreAnswer answer = client_.send(call); answer.status / 100 != 2 && answer.status != 404) client_.fail(call, answer);
  }
  void move(const std::string& from, const std::string& to) override {
    ask({.purpose = "copy to", .method = "PUT", .key = to, .headers = copy_headers(options_, from)}, "CopyObjectResult");
    remove(from);
  }
  void remove_all(const std::string& folder) override {
    for (const std::string& name : list(folder)) remove(name);
  }

 private:
  /// Visits the objects and the common prefixes of all pages, with their names. A name can have characters that XML cannot represent.
  void visit_listing(std::map<std::string, std::string> query, const std::function<void(std::string, const tinyxml2::XMLElement*)>& visit) {
    S3Call call{.purpose = "list", .query = std::move(query)};
    call.query["list-type"] = "2";
    call.query["encoding-type"] = "url";
    while (true) {
      const auto xml = ask(call, "ListBucketResult");
      const tinyxml2::XMLElement* page = xml->root("ListBucketResult");
      const bool is_encoded = xml_text(page, "EncodingType") == "url";
      for (const char* kind : {"Contents", "CommonPrefixes"}) {
        for (const auto* entry = page->FirstChildElement(kind); entry != nullptr; entry = entry->NextSiblingElement(kind)) {
          const std::string name = xml_text(entry, "Key") + xml_text(entry, "Prefix");
          visit(is_encoded ? percent_decoded(name, PlusSign::Space) : name, entry);
        }
      }
      if (xml_text(page, "IsTruncated") != "true") return;
      const std::string token = xml_text(page, "NextContinuationToken");
      if (std::exchange(call.query["continuation-token"], token) == token || token.empty())
        throw PermanentFailure(client_.server() +
                               " returned a truncated listing without a new continuation token; it must support ListObjectsV2");
    }
  }

  S3Call inspection(const std::string& name) const {
    return {.purpose = "inspect", .method = "HEAD", .key = name, .headers = existing_object_headers(options_)};
  }

  /// The answer to HEAD has no body, so only a GET tells why it was refused. The reason may be throttling.
  StoreAnswer inspect(const S3Call& head) {
    constexpr int kMostAttempts = 5;
    S3Call get = head;
    get.method = "GET";
    get.headers["range"] = "bytes=0-0";
    for (int attempt = 0; attempt < kMostAttempts; ++attempt) {
      if (StoreAnswer answer = client_.send(head); answer.status != 400 && answer.status != 403) return answer;
      const StoreAnswer reason = client_.send(get);
      if (reason.status / 100 != 2 && reason.status != 404 && reason.status != 416) client_.fail(get, reason);
    }
    throw Failure(client_.server() + " failed to inspect s3://" + options_.bucket + "/" + head.key + ", and gave no reason");
  }

  S3Call writing(const std::string& name, std::string_view bytes) const {
    return {.purpose = "write", .method = "PUT", .key = name, .headers = new_object_headers(options_), .body = bytes};
  }

  void put(const S3Call& call) {
    if (const StoreAnswer answer = client_.send(call); answer.status != 200 || !s3_error_code(answer).empty()) client_.fail(call, answer);
  }

  /// An answer whose root is `result`. The status alone does not tell: an error may come with 200.
  std::unique_ptr<XmlAnswer> ask(const S3Call& call, const char* result) {
    const StoreAnswer answer = client_.send(call);
    auto xml = std::make_unique<XmlAnswer>(answer.body);
    if (answer.status != 200 || xml->root(result) == nullptr) client_.fail(call, answer);
    return xml;
  }

  const S3Server options_;
  BucketClient client_;
};

}  // namespace

ObjectServer object_server(const S3Server& options) {
  return {"s3://" + options.bucket + "/", [options, corrections = std::make_shared<BucketCorrections>()](const StopSignal& stop) {
            return std::make_unique<S3Store>(options, corrections, stop);
          }};
}

}  // namespace weir
