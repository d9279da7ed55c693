#include <weir/graph/catalog_links.hpp>

#include <algorithm>
#include <array>

#include <weir/base/hash.hpp>
#include <weir/base/mapped.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/encoding/percent.hpp>

namespace weir {
namespace {

constexpr std::array<std::string_view, 5> kObjectNouns{"table", "view", "materialized view", "function", "secret"};

void append_link_fields(std::string& text, const std::vector<std::string>& fields) {
  for (const std::string& field : fields) {
    for (const char c : field) {
      if (c >= ' ' && c <= '~' && c != '%' && c != ',' && c != ';') text += c;
      else append_percent_escape(text, c);
    }
    text += ',';
  }
}

void append_link_record(std::string& text, const std::vector<std::string>& fields) {
  append_link_fields(text, fields);
  text += ';';
}

void append_link_details(std::string& text, const CatalogObject& view) {
  for (const std::string& key : view.reads) append_link_record(text, {"A", "reads", key});
  for (const std::string& source : view.sources) append_link_record(text, {"A", "source", source});
  if (view.is_suspended()) append_link_record(text, {"A", "failure", view.suspension.failure});
  if (!view.suspension.layout.empty()) append_link_record(text, {"A", "layout", view.suspension.layout});
  if (view.suspension.is_partial) append_link_record(text, {"A", "partial", "true"});
  if (view.suspension.follows_failure) append_link_record(text, {"A", "follows", "true"});
  if (view.suspension.pause_group != 0) append_link_record(text, {"A", "pause", std::to_string(view.suspension.pause_group)});
  for (const auto& [table, number] : view.own_readers) append_link_record(text, {"A", "reader", std::to_string(number) + " " + table});
}

/// Ignores the details of later releases.
void add_link_detail(CatalogObject& view, const std::string& name, const std::string& value) {
  if (name == "reads") view.reads.push_back(value);
  if (name == "source") view.sources.push_back(value);
  if (name == "failure") view.suspension.failure = value;
  if (name == "layout") view.suspension.layout = value;
  if (name == "partial") view.suspension.is_partial = true;
  if (name == "follows") view.suspension.follows_failure = true;
  if (name == "pause") view.suspension.pause_group = parse_whole<std::uint64_t>(value).value_or(0);
  if (const std::size_t space = value.find(' '); name == "reader" && space != std::string::npos)
    view.own_readers[value.substr(space + 1)] = parse_whole<std::uint64_t>(value.substr(0, space)).value_or(0);
}

void append_linked_objects(std::string& text, const std::string& role, const std::vector<CatalogObject>& objects) {
  for (const CatalogObject& object : objects) {
    append_link_fields(text, {role, object.noun(), object.name, object.owner, std::to_string(object.job), object.definition});
    for (const CatalogObject::Column& column : object.columns) append_link_fields(text, {column.name, column.type});
    text += ';';
    if (role == "D") append_link_details(text, object);
  }
}

std::vector<std::string_view> terminated_parts(std::string_view text, char terminator) {
  std::vector<std::string_view> parts;
  while (!text.empty()) {
    parts.push_back(text.substr(0, text.find(terminator)));
    text.remove_prefix(std::min(text.size(), parts.back().size() + 1));
  }
  return parts;
}

std::optional<CatalogObject> linked_object(const std::vector<std::string>& fields) {
  constexpr std::size_t kFixedFields = 6;
  if (fields.size() < kFixedFields || fields.size() % 2 != 0 || (fields[0] != "D" && fields[0] != "U")) return std::nullopt;
  const auto* const noun = std::ranges::find(kObjectNouns, fields[1]);
  const auto job = parse_whole<std::uint64_t>(fields[4]);
  if (noun == kObjectNouns.end() || !job) return std::nullopt;
  CatalogObject object{static_cast<CatalogObject::Kind>(noun - kObjectNouns.begin()), fields[2], fields[3], *job, fields[5]};
  for (std::size_t i = kFixedFields; i < fields.size(); i += 2) object.columns.push_back({fields[i], fields[i + 1]});
  return object;
}

}  // namespace

std::string CatalogObject::noun() const { return std::string(kObjectNouns.at(static_cast<std::size_t>(kind))); }

std::string CatalogObject::key() const { return (is_relation() ? "relation" : noun()) + "/" + ascii::lowercase(name); }

std::string CatalogLinks::label() const {
  const CatalogObject* object = stored();
  return object != nullptr ? object->label() : "job " + std::to_string(job) + " '" + job_name + "'";
}

const CatalogObject* CatalogLinks::defined(const std::string& key) const {
  const auto found = std::ranges::find(defines, key, &CatalogObject::key);
  return found == defines.end() ? nullptr : &*found;
}

CatalogLinks::Version CatalogLinks::version() const {
  Version made{job};
  for (const CatalogObject& view : defines) {
    made.digest = hash_join(made.digest, hash_bytes(view.definition + view.suspension.failure));
    for (const auto& [table, number] : view.own_readers) made.digest = hash_join(made.digest, number);
  }
  return made;
}

bool CatalogLinks::supersedes(const CatalogLinks& other) const {
  const auto is_other = [&](const Version& replaced) { return replaced.job == other.job && replaced == other.version(); };
  return other.job != job && is_stored() && other.is_stored() && defines[0].owner == other.defines[0].owner &&
         std::ranges::any_of(replaces, is_other);
}

std::vector<CatalogLinks> CatalogLinks::by_object() const {
  if (!is_dataflow()) return {*this};
  std::map<std::string, const CatalogObject*> known;
  for (const CatalogObject& object : uses) known[object.key()] = &object;
  for (const CatalogObject& view : defines) known[view.key()] = &view;
  return mapped(defines, [&](const CatalogObject& view) {
    CatalogLinks own{job, job_name, {view}};
    for (const std::string& key : view.reads) {
      if (!known.contains(key)) continue;
      const CatalogObject& used = *known.at(key);
      own.uses.push_back({used.kind, used.name, used.owner, used.job});
    }
    return own;
  });
}

std::string links_text(const CatalogLinks& links) {
  std::string text;
  if (links.job == 0 && links.defines.empty() && links.uses.empty()) return text;
  append_link_fields(text, {std::to_string(links.job), links.job_name});
  append_linked_objects(text += ';', "D", links.defines);
  append_linked_objects(text, "U", links.uses);
  for (const auto& [job, digest] : links.replaces) append_link_record(text, {"R", std::to_string(job), std::to_string(digest)});
  if (links.first_unseen_job != 0) append_link_record(text, {"N", std::to_string(links.first_unseen_job)});
  return text;
}

Result<CatalogLinks> parse_links(std::string_view text) {
  const Error damaged{"the list of catalog objects is damaged"};
  CatalogLinks links;
  for (const std::string_view part : terminated_parts(text, ';')) {
    const auto fields = mapped(terminated_parts(part, ','), [](std::string_view field) { return percent_decoded(field); });
    if (part.data() == text.data()) {
      const auto job = fields.size() == 2 ? parse_whole<std::uint64_t>(fields[0]) : std::nullopt;
      if (!job) return damaged;
      links = {*job, fields[1]};
    } else if (fields.size() == 3 && fields[0] == "A" && !links.defines.empty()) {
      add_link_detail(links.defines.back(), fields[1], fields[2]);
    } else if (fields.size() == 3 && fields[0] == "R") {
      const auto job = parse_whole<std::uint64_t>(fields[1]);
      const auto digest = parse_whole<std::uint64_t>(fields[2]);
      if (!job || !digest) return damaged;
      links.replaces.push_back({*job, *digest});
    } else if (fields.size() == 2 && fields[0] == "N") {
      links.first_unseen_job = parse_whole<std::uint64_t>(fields[1]).value_or(0);
    } else if (std::optional<CatalogObject> object = linked_object(fields)) {
      (fields[0] == "D" ? links.defines : links.uses).push_back(std::move(*object));
    } else {
      return damaged;
    }
  }
  return links;
}

std::string links_text(const std::vector<CatalogLinks>& list) {
  std::string text;
  for (const CatalogLinks& links : list) text += links_text(links) + "\n";
  return text;
}

Result<std::vector<CatalogLinks>> parse_links_list(std::string_view text) {
  std::vector<CatalogLinks> list;
  for (const std::string_view line : terminated_parts(text, '\n')) {
    auto links = parse_links(line);
    if (!links) return links.error();
    list.push_back(std::move(*links));
  }
  return list;
}

}  // namespace weir
