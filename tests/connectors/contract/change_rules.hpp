// The clauses about a job that is changed while it runs on a node.
#pragma once

#include "contract/contract.hpp"

namespace weir::testing {

/// `role`: "read" or "write".
void check_change_rules(ContractServer& server, const ContractTerms& terms, const std::string& role);

}  // namespace weir::testing
