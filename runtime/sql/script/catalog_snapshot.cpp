#include <weir/sql/catalog_snapshot.hpp>

#include <weir/base/result.hpp>
#include <weir/encoding/percent.hpp>

namespace weir::sql {
namespace {

std::string_view take_snapshot_part(std::string_view& text, char terminator) {
  const std::string_view part = text.substr(0, text.find(terminator));
  if (part.size() == text.size()) throw PermanentFailure("the job's stored table definitions are damaged");
  text.remove_prefix(part.size() + 1);
  return part;
}

CatalogSnapshot::Texts parse_snapshot_list(std::string_view list) {
  CatalogSnapshot::Texts texts;
  while (!list.empty()) texts.push_back(percent_decoded(take_snapshot_part(list, ',')));
  return texts;
}

std::string snapshot_list(const CatalogSnapshot::Texts& texts) {
  std::string list;
  for (const std::string& text : texts) {
    for (const char c : text) {
      if (c >= ' ' && c <= '~' && std::string_view("%,=;").find(c) == std::string_view::npos) list += c;
      else append_percent_escape(list, c);
    }
    list += ',';
  }
  return list;
}

}  // namespace

void CatalogSnapshot::restore(std::string_view text) {
  while (!text.empty()) {
    const Texts request = parse_snapshot_list(take_snapshot_part(text, '='));
    answers_[request] = parse_snapshot_list(take_snapshot_part(text, ';'));
  }
}

std::string CatalogSnapshot::text() const {
  std::string text;
  for (const auto& [request, answer] : answers_) text += snapshot_list(request) + "=" + snapshot_list(answer) + ";";
  return text;
}

const CatalogSnapshot::Texts& CatalogSnapshot::answer(const Texts& request, const std::function<Texts()>& read) {
  if (const auto found = answers_.find(request); found != answers_.end()) return found->second;
  if (!may_read_) throw PermanentFailure("'" + request.back() + "' is not among the job's stored definitions; submit the script again");
  return answers_.emplace(request, read()).first->second;
}

bool CatalogSnapshot::continues() {
  return answers_.emplace(Texts{"ddl"}, Texts{continues_ ? "continues" : "starts"}).first->second == Texts{"continues"};
}

bool CatalogSnapshot::has_ddl(std::string_view text) { return text.starts_with("ddl,=") || text.find(";ddl,=") != std::string_view::npos; }

std::optional<std::string> CatalogSnapshot::new_receipt(Texts change) {
  change.insert(change.begin(), "applied");
  change.push_back(std::to_string(++created_[snapshot_list(change)]));
  if (answers_.contains(change)) return std::nullopt;
  return snapshot_list(change) + "=;";
}

}  // namespace weir::sql
