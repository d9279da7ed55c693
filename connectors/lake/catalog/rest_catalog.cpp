#include <algorithm>
#include <set>

#include <weir/base/mapped.hpp>
#include <weir/base/operator_warning.hpp>
#include <weir/lake/catalog_library.hpp>
#include <weir/lake/rest_client.hpp>
#include <weir/lake/rest_registrations.hpp>

namespace weir::lake {
namespace {

Json table_identifier(const LakeTableName& name) { return {{"namespace", namespace_levels(name.database)}, {"name", name.table}}; }

class RestCatalog final : public IcebergCatalog {
 public:
  explicit RestCatalog(std::shared_ptr<RestClient> client) : client_(std::move(client)) {}

  std::vector<std::string> namespaces(const std::string& parent) override {
    RestRequest request{.path = "namespaces"};
    if (!parent.empty()) request.query["parent"] = client_->encoded_namespace(parent);
    const std::size_t depth = parent.empty() ? 1 : namespace_levels(parent).size() + 1;
    std::vector<std::string> names;
    for (const Json& levels : all_pages(request, "namespaces")) {  // a server without nested namespaces may ignore the parent
      if (levels.size() == depth && levels.back().is_string()) names.push_back(levels.back());
    }
    return names;
  }

  void create_namespace(const std::string& name, const Properties& properties) override {
    create_rest_namespace(*client_, name, properties);
  }

  void alter_namespace(const std::string& name, const Properties& properties) override {
    const Json body{{"updates", properties}, {"removals", Json::array()}};
    client_->require(client_->send({"POST", namespace_path(name) + "/properties", {}, body.dump()}), "alter " + name);
  }

  void drop_namespace(const std::string& name) override {
    client_->require(client_->send({"DELETE", namespace_path(name)}), "drop " + name, 404);
  }

  std::vector<std::string> tables(const std::string& database) override {
    return mapped(all_pages({.path = namespace_path(database) + "/tables"}, "identifiers"),
                  [](const Json& identifier) { return text_member(identifier, "name"); });
  }

  std::unique_ptr<IcebergTableHandle> table(const LakeTableName& name) override { return rest_table(client_, name); }

  void drop_table(const LakeTableName& name) override {
    const std::string path = client_->table_path(name);
    const std::string obstacle = obstacle_to_purge(client_, name);
    if (!obstacle.empty()) warn(name.text(), "its files are not purged, because " + obstacle);
    StoreAnswer answer = client_->send({"DELETE", path, {{"purgeRequested", obstacle.empty() ? "true" : "false"}}});
    if (answer.status == 400 || answer.status == 403) answer = client_->send({"DELETE", path});  // purging is a separate privilege
    client_->require(answer, "drop " + name.text(), 404);
  }

  void rename_table(const LakeTableName& from, const LakeTableName& to) override {
    const Json body{{"source", table_identifier(from)}, {"destination", table_identifier(to)}};
    client_->require(client_->send({"POST", "tables/rename", {}, body.dump()}), "rename " + from.text());
  }

 private:
  std::string namespace_path(const std::string& name) { return "namespaces/" + client_->encoded_namespace(name); }

  Json::array_t all_pages(RestRequest request, const std::string& key) {
    if (const std::string size = client_->properties().text({"rest-page-size"}); !size.empty()) {
      request.query["pageSize"] = percent_encoded(size);
      request.query["pageToken"] = "";
    }
    Json::array_t entries;
    for (std::set<std::string> tokens;;) {
      const StoreAnswer answer = client_->send(request);
      client_->require(answer, "list " + request.path, 404);
      const Json page = parse_catalog_json(answer.body);
      const std::string token = text_member(page, "next-page-token");
      if (page.is_null() || !tokens.insert(token).second) client_->refuse_response();
      for (const Json& entry : member(page, key)) entries.push_back(entry);
      if (token.empty()) return entries;
      request.query["pageToken"] = percent_encoded(token);
    }
  }

  const std::shared_ptr<RestClient> client_;
};

}  // namespace

void create_rest_namespace(RestClient& client, const std::string& name, const Properties& properties) {
  const auto exists = [&] { return client.send({.path = "namespaces/" + client.encoded_namespace(name)}).status == 200; };
  if (exists()) return;
  if (const std::size_t dot = name.rfind('.'); dot != std::string::npos) create_rest_namespace(client, name.substr(0, dot), {});
  const Json body{{"namespace", namespace_levels(name)}, {"properties", properties}};
  const StoreAnswer answer = client.send({"POST", "namespaces", {}, body.dump()});
  if (answer.status != 500 || !exists()) client.require(answer, "create the namespace " + name, 409);  // some servers fail in a race
}

std::unique_ptr<IcebergCatalog> rest_catalog(const LakeProperties& properties, const StopSignal& stop) {
  return rest_catalog(std::make_shared<RestClient>(properties, stop));
}

std::unique_ptr<IcebergCatalog> rest_catalog(std::shared_ptr<RestClient> client) {
  return std::make_unique<RestCatalog>(std::move(client));
}

}  // namespace weir::lake
