#include <weir/graph/catalog_links.hpp>

#include <algorithm>
#include <array>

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

void append_linked_objects(std::string& text, const std::string& role, const std::vector<CatalogObject>& objects) {
  for (const CatalogObject& object : objects) {
    append_link_fields(text, {role, object.noun(), object.name, object.owner, std::to_string(object.job), object.definition});
    for (const CatalogObject::Column& column : object.columns) append_link_fields(text, {column.name, column.type});
    text += ';';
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

std::string links_text(const CatalogLinks& links) {
  std::string text;
  if (links.job == 0 && links.defines.empty() && links.uses.empty()) return text;
  append_link_fields(text, {std::to_string(links.job), links.job_name});
  append_linked_objects(text += ';', "D", links.defines);
  append_linked_objects(text, "U", links.uses);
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
