#include <weir/dataflow/state_effects.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>
#include <weir/dataflow/kept_view.hpp>

namespace weir {
namespace {

ErrorTerm consent_term(const api::Note& note) {
  const std::string flag = note.consent == consent::kAccept ? "accept" : "drop-state";
  std::string escaped;
  for (const char c : note.subject) escaped.append(c == '\'' ? 2 : 1, c);
  return {"--" + flag + " '" + note.subject + "'", "the setting 'weir." + flag + "." + escaped + "' = 'true'", note.consent, note.subject};
}

}  // namespace

std::string display_name(const std::string& stored) {
  constexpr std::string_view kViewRows = "/rows of ";  // "view/NAME/rows of COLUMNS as TYPES, dealt by INDEXES", with ':' for each '/'
  constexpr std::string_view kPartitioning = ", dealt by ";
  if (const std::size_t rows = stored.find(kViewRows); stored.starts_with(kViewPrefix) && rows != std::string::npos) {
    std::string columns = stored.substr(rows + kViewRows.size());
    columns.resize(std::min(columns.size(), columns.rfind(" as ")));
    for (std::size_t at = columns.find(" : "); at != std::string::npos; at = columns.find(" : ", at)) columns[at + 1] = '/';
    return "'" + stored.substr(0, rows) + "' (the rows of a materialized view with the columns " + columns + ")";
  }
  const std::size_t suffix = stored.find(kPartitioning);
  if (suffix == std::string::npos) return "'" + stored + "'";
  return "'" + stored.substr(0, suffix) + "' (partitioned like its input)";
}

std::string output_title(const std::string& name) {
  return (name.starts_with(kViewPrefix) ? "view '" + name.substr(kViewPrefix.size()) : "sink '" + name) + "'";
}

api::Note note_on_setting(const std::string& name, const std::string& what, const StateSetting& before, const StateSetting& now) {
  return {now.describes_plan ? note_code::kInputChanged : note_code::kChanged, name,
          display_name(name) + " changes its " + what + " from " + before.value + " to " + now.value + ": " + now.effect};
}

api::Note note_on_incomplete(const std::string& name) {
  return {note_code::kIncomplete, name,
          output_title(name) + " is incomplete, because an edit was not backfilled; on a cluster, 'weir rebuild' recomputes it"};
}

// A leader of release 0.21 recognizes a required consent by these endings.
api::Note with_consent(api::Note note, const std::string& required) {
  note.consent = required;
  if (required == consent::kAccept) note.text += "; to continue anyway, pass " + consent_term(note).text;
  if (required == consent::kDropState) note.text += "; to confirm that, pass " + consent_term(note).text;
  if (required == consent::kDropIfStored) note.text += ", the job cannot be restored without " + consent_term(note).text;
  if (required == consent::kRefused) {
    note.text +=
        "; that is refused: rename the query's tables and its sink so that it starts from empty state, or start the script without state";
  }
  return note;
}

std::map<std::string, std::string> note_controls(const StateNotes& notes) {
  std::map<std::string, std::string> controls{{"pass --backfill on", "backfill_on"}, {"pass --backfill retained", "backfill_retained"}};
  for (const api::Note& note : notes) {
    if (note.consent == consent::kAccept || note.consent == consent::kDropState) controls["pass " + consent_term(note).text] = note.consent;
    if (note.consent == consent::kDropIfStored) controls[consent_term(note).text] = note.consent;
  }
  return controls;
}

bool lacks_consent(const api::Note& note, const std::vector<std::string>& accepted) {
  return note.consent == consent::kAccept ? std::ranges::count(accepted, note.subject) == 0 : !note.consent.empty();
}

Result<void> check_consent(const StateNotes& notes, const std::vector<std::string>& accepted) {
  const auto forbids = [&](const api::Note& note) {
    return lacks_consent(note, accepted) && note.consent != consent::kDropIfStored && note.consent != consent::kUnreadable;
  };
  if (std::ranges::none_of(notes, forbids)) return {};
  StateNotes reasons = notes;
  std::erase_if(reasons, [&](const api::Note& note) { return !forbids(note) && !note.is(note_code::kNoBackfill); });
  ErrorDetails details = flag_terms(reasons);
  details.code = "consent_required";
  if (reasons.front().is(note_code::kNoBackfill)) details.subject = reasons.front().text;
  return Error{"the edited script changes the meaning of its state: " + joined(note_texts(reasons), ". "), details};
}

std::vector<std::string> note_texts(const StateNotes& notes) { return mapped(notes, &api::Note::text); }

ErrorDetails flag_terms(const StateNotes& notes) {
  ErrorDetails details;
  for (const std::string mode : {"on", "retained", "off"})
    details.terms.push_back({"--backfill " + mode, "the setting 'weir.backfill' = '" + mode + "'"});
  for (const api::Note& note : notes) {
    if (note.consent == consent::kAccept || note.consent == consent::kDropState || note.consent == consent::kDropIfStored)
      details.terms.push_back(consent_term(note));
  }
  return details;
}

ErrorDetails unclaimed_state_details(const std::string& name) {
  return {.code = note_code::kRemoved, .subject = name, .terms = {consent_term({.subject = name, .consent = consent::kDropState})}};
}

}  // namespace weir
