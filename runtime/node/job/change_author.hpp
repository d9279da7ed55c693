// The author of a change is stored as one of its notes, because the records of a change cannot gain a field while nodes of earlier releases
// read them. The node that authenticates a request adds the note. Pure.
//
//   note := "requested by " name of a token
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include <weir/wire/change_records.hpp>

namespace weir {

inline constexpr std::string_view kAuthorNote = "requested by ";

inline api::ChangeRequest with_author(api::ChangeRequest request, const std::string& author) {
  api::StateEffects& effects = request.effects ? *request.effects : request.effects.emplace();
  effects.notes.insert(effects.notes.begin(), std::string(kAuthorNote) + author);
  return request;
}

/// Returns an empty string for a change that Weir has made itself, or that needed no token.
inline std::string author_among(const std::vector<std::string>& notes) {
  const auto found = std::ranges::find_if(notes, [](const std::string& note) { return note.starts_with(kAuthorNote); });
  return found == notes.end() ? "" : found->substr(kAuthorNote.size());
}

}  // namespace weir
