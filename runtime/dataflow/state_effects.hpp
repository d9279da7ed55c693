// An upgrade or a restore reports each effect on state as a note with a kind, a subject and the consent that it requires. Programs read
// these fields and never the text. The names are sent and stored, and therefore never change.
#pragma once

#include <map>
#include <string>
#include <vector>

#include <weir/base/error_details.hpp>
#include <weir/record/note.hpp>
#include <weir/state/state_outline.hpp>

namespace weir {

using StateNotes = std::vector<api::Note>;

namespace note_code {

/// The subject of these is an operator or one of its states.
inline constexpr ErrorCode kAdded{"state_added"};
inline constexpr ErrorCode kRemoved{"state_removed"};
inline constexpr ErrorCode kDropped{"state_dropped"};
inline constexpr ErrorCode kRenamed{"state_renamed"};
inline constexpr ErrorCode kChanged{"state_changed"};  // its schema or a setting
inline constexpr ErrorCode kInputChanged{"input_changed"};
inline constexpr ErrorCode kUnknown{"state_unknown"};
/// The subject of these is a view or a sink.
inline constexpr ErrorCode kKept{"result_kept"};
inline constexpr ErrorCode kBackfilled{"result_backfilled"};
inline constexpr ErrorCode kNotRecomputed{"result_not_recomputed"};
inline constexpr ErrorCode kIncomplete{"result_incomplete"};  // since an earlier change
/// These concern the whole change.
inline constexpr ErrorCode kNoBackfill{"no_backfill"};
inline constexpr ErrorCode kCaveat{"caveat"};
inline constexpr ErrorCode kOnProbation{"on_probation"};
inline constexpr ErrorCode kRolledBack{"rolled_back"};  // the subject is the number of the change that has failed on probation

}  // namespace note_code

namespace consent {

inline constexpr const char* kAccept = "accept";
inline constexpr const char* kDropState = "drop_state";
inline constexpr const char* kRefused = "refused";  // no consent suffices
/// With these two, the restore itself fails unless the state is empty. Only the first can be avoided, by dropping the state.
inline constexpr const char* kDropIfStored = "drop_if_stored";
inline constexpr const char* kUnreadable = "unreadable";

}  // namespace consent

/// Returns the quoted name of an operator or a state for a message. The stored names that SQL generates are reworded for reading, so
/// a message that asks for --accept or --drop-state must give the stored name as the argument.
std::string display_name(const std::string& stored);
/// Returns "view 'totals'" or "sink 'report'" for the name of its operator.
std::string output_title(const std::string& name);

/// Describes the changed setting `what` of an operator, without the consent.
api::Note note_on_setting(const std::string& name, const std::string& what, const StateSetting& before, const StateSetting& now);
/// `name` is that of the operator of a view or sink.
api::Note note_on_incomplete(const std::string& name);
/// Returns the note with this consent, and with a text that ends in how to give it.
api::Note with_consent(api::Note note, const std::string& required);
bool lacks_consent(const api::Note& note, const std::vector<std::string>& accepted);

/// Maps the phrases with which these notes may name a flag to the control that replaces it in a form: a consent, "backfill_on" or
/// "backfill_retained".
std::map<std::string, std::string> note_controls(const StateNotes& notes);

/// Returns an Error with the notes that forbid the change. State that the request drops has no note that asks for it.
Result<void> check_consent(const StateNotes& notes, const std::vector<std::string>& accepted);

std::vector<std::string> note_texts(const StateNotes& notes);
/// Returns the flags that the notes may name, with the settings that stand for them in ALTER MATERIALIZED VIEW.
ErrorDetails flag_terms(const StateNotes& notes);
/// Returns the details of a restore that fails because nothing declares this stored state.
ErrorDetails unclaimed_state_details(const std::string& name);

}  // namespace weir
