// A source whose rows are posted to the HTTP API registers with its task, which passes it the requests between two batches, on the task's
// thread. connectors/http/README.md describes the protocol. The records travel between nodes, so their fields must not change.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include <weir/record/record.hpp>

namespace weir {

/// The name of a view question (wire/view_messages.hpp) that is addressed to the source whose name follows. No view has such a name.
inline constexpr std::string_view kIngestPrefix = "\x01ingest/";
/// The upper bound of a source's limit on the body of a request, which travels in one message.
inline constexpr std::size_t kMaxIngestBytes = 16 << 20;

struct IngestRequest {
  std::uint64_t delivery = 0;  // random; the same each time that a node forwards one HTTP request
  std::string key = {};        // the client's Idempotency-Key, or empty
  std::string body = {};
};
WEIR_LAZY_RECORD(IngestRequest, delivery, key, body);

struct IngestReply {
  std::uint32_t status = 0;  // of HTTP
  std::string error = {};
  std::uint64_t rows = 0;
  bool duplicate = false;  // an earlier HTTP request with this key has delivered the rows
};
WEIR_LAZY_RECORD(IngestReply, status, error, rows, duplicate);

class IngestTarget {
 public:
  using Respond = std::function<void(const IngestReply&)>;

  virtual ~IngestTarget() = default;
  virtual std::size_t max_request_bytes() const = 0;
  /// Calls `respond` at most once, now or in a later call of the task.
  virtual void post(IngestRequest request, Respond respond) = 0;
};

}  // namespace weir
