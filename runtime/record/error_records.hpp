// ErrorDetails as a record, for control messages and stored state.
#pragma once

#include <weir/base/error_details.hpp>
#include <weir/record/record.hpp>

namespace weir {

WEIR_LAZY_RECORD(ErrorTerm, text, sql, consent, subject);
WEIR_LAZY_RECORD(ErrorDetails, code, sqlstate, operator_name, path, subject, hint, terms, error_number);

}  // namespace weir
