// The rows that the contract test sends through a connector.
#pragma once

#include <cstdint>
#include <string>

#include <weir/record/record.hpp>

namespace weir::testing {

struct ContractRow {
  std::int64_t n = 0;    // from 0, without gaps
  std::int64_t key = 0;  // the rows of a key pass through one task
  std::string text;
  friend bool operator==(const ContractRow&, const ContractRow&) = default;
};
WEIR_RECORD(ContractRow, n, key, text);

/// Its text has the characters that SQL, JSON and CSV must escape.
inline ContractRow contract_row(std::int64_t n) { return {n, n % 10, "it's \"ü\", \\N\t$1;\n" + std::to_string(n)}; }

}  // namespace weir::testing
