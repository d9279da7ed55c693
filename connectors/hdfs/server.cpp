#include <weir/hdfs/server.hpp>

#include <nlohmann/json.hpp>

#include <weir/base/mapped.hpp>
#include <weir/http_client/http_client.hpp>
#include <weir/objects/folder_listing.hpp>
#include <weir/objects/object_editing.hpp>
#include <weir/objects/object_names.hpp>
#include <weir/state/object_body.hpp>

namespace weir {
namespace {

using JsonValue = nlohmann::json;

/// Null where an answer lacks the member.
const JsonValue& member(const JsonValue& value, std::initializer_list<const char*> path) {
  static const JsonValue kNull;
  const JsonValue* found = &value;
  for (const char* name : path) found = found->contains(name) ? &(*found)[name] : &kNull;
  return *found;
}

std::string text_of(const JsonValue& value) { return value.is_string() ? value.get<std::string>() : ""; }
JsonValue json_of(const StoreAnswer& answer) { return JsonValue::parse(answer.body, nullptr, false); }

/// A file keeps its id when it is appended to, and one that replaces it has another.
std::string tag_of(const JsonValue& status) {
  const JsonValue& id = member(status, {"fileId"});
  return id.is_number() ? id.dump() : "";
}

std::optional<std::uint64_t> length_of(const JsonValue& status) {
  const JsonValue& length = member(status, {"length"});
  return length.is_number_unsigned() ? std::optional(length.get<std::uint64_t>()) : std::nullopt;
}

std::string folder_of_pieces(const std::string& name) {
  // Commas separate the sources of CONCAT, so the pieces lie above any folder that has one in its name.
  const std::string folder = name.substr(0, name.rfind('/', name.find(',')) + 1);
  std::string file = name.substr(name.rfind('/') + 1);
  std::erase(file, ',');
  return folder + "." + file + ".inprogress";
}

std::string hidden_path(std::string name) { return name.insert(name.rfind('/') + 1, ".") + "." + random_name(); }

/// Whether waiting cannot help. The status does not tell: WebHDFS answers 403 also in safe mode and when a quota is used up.
bool is_refusal(long status, const std::string& exception) {
  return status == 400 || status == 401 || status == 404 || exception == "AccessControlException" || exception == "SecurityException" ||
         exception == "InvalidToken" || exception == "ParentNotDirectoryException";
}

struct Call {
  std::string method = "GET";
  std::string operation;
  std::string path;
  std::string parameters = {};  // encoded, each behind an &
  Duration limit{0};
  const ObjectBody* streamed = nullptr;  // for the DataNode
};

class HdfsStore final : public ObjectStore, public WholeObjects, public ObjectEditing, public FolderListing, public ObjectBodyWriter {
 public:
  HdfsStore(HdfsServer cluster, const StopSignal& stop)
      : cluster_(std::move(cluster)),
        origin_(http_origin(cluster_.name_node, "HDFS: .name_node")),
        server_("HDFS at " + origin_.host),
        name_node_(server_, cluster_.authorities, stop),
        data_nodes_("a DataNode of " + server_, cluster_.authorities, stop) {}

  void check(const std::string& prefix) override { status({.operation = "GETFILESTATUS", .path = prefix, .limit = kFirstRequestLimit}); }

  std::vector<std::string> list(const std::string& path) override { return mapped(list_versions(path), &ListedObject::name); }

  std::vector<ListedObject> list_versions(const std::string& path) override {
    std::vector<ListedObject> files;
    for (std::vector<std::string> folders{path}; !folders.empty();) {
      const Call call{.operation = "LISTSTATUS", .path = std::move(folders.back())};
      folders.pop_back();
      const StoreAnswer answer = send(call);
      if (answer.status == 404 && call.path == path) throw PermanentFailure(server_ + " has no file or folder '" + path + "'");
      if (answer.status == 404) continue;  // removed a moment ago
      const JsonValue json = json_of(answer);
      const JsonValue& entries = member(json, {"FileStatuses", "FileStatus"});
      if (!entries.is_array()) fail(call, answer);
      for (const JsonValue& entry : entries) {
        const std::string name = text_of(member(entry, {"pathSuffix"}));  // empty when the path is a file
        if (is_hidden_name(name)) continue;
        const bool folder = text_of(member(entry, {"type"})) == "DIRECTORY" && !name.empty();
        std::string found = call.path + (name.empty() || call.path.ends_with('/') ? "" : "/") + name;
        if (folder) folders.push_back(std::move(found));
        else files.push_back({std::move(found), tag_of(entry), length_of(entry).value_or(0)});
      }
    }
    return files;
  }

  std::vector<FolderEntry> list_folder(const std::string& folder, const std::string& prefix) override {
    const Call call{.operation = "LISTSTATUS", .path = folder};
    const StoreAnswer answer = send(call);
    const JsonValue json = json_of(answer);
    if (answer.status == 404 && json.contains("RemoteException")) return {};
    const JsonValue& statuses = member(json, {"FileStatuses", "FileStatus"});
    if (!statuses.is_array()) fail(call, answer);
    std::vector<FolderEntry> entries;
    for (const JsonValue& status : statuses) {
      FolderEntry entry{text_of(member(status, {"pathSuffix"})), member(status, {"type"}) == "DIRECTORY", length_of(status).value_or(0)};
      if (const JsonValue& time = member(status, {"modificationTime"}); time.is_number()) entry.modified_ms = time;
      if (!entry.name.empty() && entry.name.starts_with(prefix)) entries.push_back(std::move(entry));
    }
    return entries;
  }
  void make_folder(const std::string& folder) override { ask({"PUT", "MKDIRS", folder}); }

  std::optional<std::uint64_t> size(const std::string& name) override {
    const auto found = version(name);
    return found ? std::optional(found->bytes) : std::nullopt;
  }

  std::optional<ObjectVersion> version(const std::string& name) override { return status({.operation = "GETFILESTATUS", .path = name}); }

  std::string read(const std::string& name, std::uint64_t offset, std::uint64_t bytes) override {
    const std::string range = "&offset=" + std::to_string(offset) + "&length=" + std::to_string(bytes);
    return ask_data_node({.operation = "OPEN", .path = name, .parameters = range}, {}).body;
  }

  std::string begin(const std::string& name) override {
    std::string folder = folder_of_pieces(name);
    ask({"PUT", "MKDIRS", folder});
    return folder;
  }

  void require_open(const ObjectUpload& upload) override {
    if (!size(upload.id)) throw UploadGone(server_ + " has lost uploaded parts of " + upload.name + " from " + upload.id);
  }

  std::string add(const ObjectUpload& upload, std::string_view piece) override {
    std::string tag = random_name();
    ask_data_node({"PUT", "CREATE", upload.id + "/" + tag}, piece);
    return tag;
  }

  void complete(const ObjectUpload& upload) override {
    const std::string first = upload.id + "/" + upload.tags.front();
    if (upload.tags.size() > 1 && size(first) < upload.bytes) {
      std::string sources;
      for (std::size_t i = 1; i < upload.tags.size(); ++i) sources.append(i == 1 ? "" : ",").append(upload.id + "/" + upload.tags[i]);
      ask({"POST", "CONCAT", first, "&sources=" + percent_encoded(sources, "/")});
    }
    if (size(first) < upload.bytes) throw PermanentFailure(server_ + " has lost uploaded parts of " + upload.name + " from " + upload.id);
    move(first, upload.name);
  }

  void tidy(const std::string& name) override { remove_all(folder_of_pieces(name)); }

  bool create(const std::string& name, std::string_view bytes) override {
    const Call call{"PUT", "RENAME", write_hidden(name, bytes), "&renameoptions=NONE&destination=" + percent_encoded(name)};
    const StoreAnswer answer = send(call);
    if (answer.status == 200) return true;
    if (answer.body.find("FileAlreadyExistsException") == std::string::npos) fail(call, answer);
    remove(call.path);
    return false;
  }

  void replace(const std::string& name, std::string_view bytes) override { move(write_hidden(name, bytes), name); }

  bool accepts_bodies() override { return true; }
  void write_body(const std::string& name, const ObjectBody& body) override {
    const Call call{.method = "PUT", .operation = "CREATE", .path = hidden_path(name), .parameters = "&overwrite=true", .streamed = &body};
    ask_data_node(call, {});
    move(call.path, name);
  }

  void move(const std::string& from, const std::string& to) override {
    ask({"PUT", "MKDIRS", to.substr(0, to.rfind('/') + 1)});
    // With an option, a rename that fails says why.
    ask({"PUT", "RENAME", from, "&renameoptions=OVERWRITE&destination=" + percent_encoded(to)});
  }

  void remove(const std::string& name) override {
    const Call call{"DELETE", "DELETE", name};
    const StoreAnswer answer = send(call);
    if (answer.status != 200 && answer.body.find("PathIsNotEmptyDirectoryException") == std::string::npos) fail(call, answer);
  }

  void remove_all(const std::string& folder) override { ask({"DELETE", "DELETE", folder, "&recursive=true"}); }

 private:
  /// Writes a hidden file with a unique name beside `name`, and returns its path.
  std::string write_hidden(const std::string& name, std::string_view bytes) {
    std::string hidden = hidden_path(name);
    ask_data_node({"PUT", "CREATE", hidden}, bytes);
    return hidden;
  }

  std::optional<ObjectVersion> status(const Call& call) {
    const StoreAnswer answer = send(call);
    const JsonValue json = json_of(answer);
    if (answer.status == 404 && json.contains("RemoteException")) return std::nullopt;
    const JsonValue& file = member(json, {"FileStatus"});
    const auto length = length_of(file);
    if (!length) fail(call, answer);
    return ObjectVersion{*length, tag_of(file)};
  }

  StoreAnswer send(const Call& call) {
    if (!call.path.starts_with('/') || (call.path + "/").find("/../") != std::string::npos)
      throw PermanentFailure("a path in " + server_ + " must begin with a slash and have no '..': '" + call.path + "'");
    std::string url = origin_.scheme + origin_.host + "/webhdfs/v1" + percent_encoded(call.path, "/") + "?op=" + call.operation;
    if (!cluster_.token.empty()) url += "&delegation=" + percent_encoded(cluster_.token.read("the token for " + server_));
    else if (!cluster_.user.empty()) url += "&user.name=" + percent_encoded(cluster_.user);
    return name_node_.send({.method = call.method, .url = url + call.parameters, .headers = {"Content-Type:"}, .limit = call.limit});
  }

  void ask(const Call& call) {
    if (const StoreAnswer answer = send(call); answer.status != 200) fail(call, answer);
  }

  /// The NameNode names the DataNode that gives or takes the bytes.
  StoreAnswer ask_data_node(const Call& call, std::string_view body) {
    StoreAnswer answer = send(call);
    if (answer.status == 200 && call.method == "GET") return answer;  // a gateway answers by itself
    if (answer.status != 307) fail(call, answer);
    if (!answer.location.starts_with("https://") && !answer.location.starts_with(origin_.scheme))
      throw PermanentFailure(server_ + " names a DataNode that is not reached by " + origin_.scheme);
    const StoreRequest request{call.method, answer.location, {"Content-Type: application/octet-stream"}, body};
    answer = call.streamed != nullptr ? data_nodes_.upload(request, *call.streamed) : data_nodes_.send(request);
    if (answer.status != 200 && answer.status != 201) fail(call, answer);
    return answer;
  }

  [[noreturn]] void fail(const Call& call, const StoreAnswer& answer) const {
    const JsonValue json = json_of(answer);
    const std::string exception = text_of(member(json, {"RemoteException", "exception"}));
    const std::string said = text_of(member(json, {"RemoteException", "message"}));
    const std::string message = server_ + " refuses " + call.operation + " of " + call.path + ": " +
                                (said.empty() ? "HTTP status " + std::to_string(answer.status) : said.substr(0, said.find('\n')));
    if (is_refusal(answer.status, exception)) throw PermanentFailure(message);
    throw Failure(message);
  }

  const HdfsServer cluster_;
  const HttpOrigin origin_;
  const std::string server_;
  StoreHttpClient name_node_;
  StoreHttpClient data_nodes_;
};

}  // namespace

ObjectServer object_server(const HdfsServer& cluster) {
  return {"hdfs://", [cluster](const StopSignal& stop) { return std::make_unique<HdfsStore>(cluster, stop); }, ":"};
}

}  // namespace weir
