#include <weir/lake/rest_registrations.hpp>

#include <algorithm>

#include <weir/encoding/ascii.hpp>
#include <weir/lake/catalog_library.hpp>

namespace weir::lake {
namespace {

/// The response without old snapshots. It has no "metadata" if the table is missing, forbidden or corrupt.
Json brief_table(RestClient& client, const LakeTableName& name) {
  const StoreAnswer answer = client.send({.path = client.table_path(name), .query = {{"snapshots", "refs"}}});
  if (answer.status != 500 && is_transient_status(answer.status)) client.require(answer, "load " + name.text());
  return answer.status == 200 ? parse_catalog_json(answer.body) : Json();
}

std::string uuid_in(const Json& response) { return text_member(member(response, "metadata"), "table-uuid"); }

/// A server may lack nested namespaces, or hide those of other users.
std::vector<std::string> visible_names(const std::function<std::vector<std::string>()>& list) try {
  return list();
} catch (const PermanentFailure&) {
  return {};
}

/// Begins with the given namespace, and continues breadth-first from the top.
RestClient::TableIndex index_tables(const std::shared_ptr<RestClient>& client, const std::string& first) {
  constexpr int kMaxVisits = 500;  // of tables and namespaces; bounds the delay of the next commit in a large catalog
  constexpr std::int64_t kPausePerSearchTime = 500;
  const auto catalog = rest_catalog(client);
  RestClient::TableIndex index{.started_ms = now_ms()};
  std::vector<std::string> databases{first, ""};
  int visits = 0;
  for (std::size_t i = 0; i < databases.size() && ++visits <= kMaxVisits; ++i) {
    const std::string database = databases[i];
    for (std::string& inner : visible_names([&] { return catalog->namespaces(database); })) {
      if (!database.empty()) inner.insert(0, database + ".");
      if (inner != first) databases.push_back(std::move(inner));
    }
    if (database.empty()) continue;
    for (const std::string& table : visible_names([&] { return catalog->tables(database); })) {
      if (++visits <= kMaxVisits) index.names[uuid_in(brief_table(*client, {database, table}))].push_back({database, table});
    }
  }
  index.next_search_ms = index.started_ms + kPausePerSearchTime * (now_ms() - index.started_ms);
  return index;
}

}  // namespace

FileSharing find_other_registration(const std::shared_ptr<RestClient>& client, const LakeTableName& name, const std::string& uuid,
                                    std::int64_t since_ms) {
  if (uuid.empty()) return {};
  RestClient::TableIndex& index = client->table_index();
  if (index.started_ms < since_ms && now_ms() >= index.next_search_ms) index = index_tables(client, name.database);
  for (const LakeTableName& other : index.names[uuid]) {
    if (ascii::lowercase(other.text()) == ascii::lowercase(name.text())) continue;  // some catalogs ignore case
    if (uuid_in(brief_table(*client, other)) == uuid) return {index.started_ms, "the table is also registered as " + other.text()};
  }
  return {index.started_ms};
}

std::string obstacle_to_purge(const std::shared_ptr<RestClient>& client, const LakeTableName& name) {
  const Json response = brief_table(*client, name);
  const Json& metadata = member(response, "metadata");
  if (ascii::lowercase(text_member(member(metadata, "properties"), "gc.enabled")) == "false") return "its property 'gc.enabled' is false";
  bool is_from_hadoop = is_hadoop_version(text_member(response, "metadata-location"));
  for (const Json& entry : member(metadata, "metadata-log")) is_from_hadoop |= is_hadoop_version(text_member(entry, "metadata-file"));
  if (is_from_hadoop) return "the table was registered from a Hadoop catalog";
  return find_other_registration(client, name, uuid_in(response), now_ms()).reason;
}

bool is_hadoop_version(const std::string& url) { return url.substr(url.rfind('/') + 1).starts_with('v'); }

}  // namespace weir::lake
