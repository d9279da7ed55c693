// Reads the responses of a search server. A bulk request succeeds with HTTP 200 even if its actions fail, and has a status for each of them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <weir/base/http_status.hpp>
#include <weir/http_client/http_client.hpp>

namespace weir::elasticsearch {

inline bool is_success(long status) { return status / 100 == 2; }

/// The result of a request, or of one action in a bulk request.
struct Outcome {
  long status = 0;
  std::string type = {};    // of the error, such as "mapper_parsing_exception"
  std::string reason = {};  // with its causes

  /// Whether the server is overloaded or unavailable, or needs an administrator to lift a block.
  bool is_transient() const;
  /// The field that the reason names, or an empty string.
  std::string field() const;
  /// One line, for messages.
  std::string text() const;
};

Outcome outcome_of(const StoreAnswer& answer);

/// Returns the outcomes in the order of the actions, or nothing if the body is not a bulk response for that many actions.
std::optional<std::vector<Outcome>> bulk_outcomes(const std::string& body, std::size_t actions);

}  // namespace weir::elasticsearch
