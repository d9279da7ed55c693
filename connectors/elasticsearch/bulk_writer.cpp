#include <weir/elasticsearch/bulk_writer.hpp>

#include <algorithm>
#include <deque>
#include <map>

#include <weir/elasticsearch/responses.hpp>
#include <weir/elasticsearch/staged_actions.hpp>
#include <weir/encoding/json_strings.hpp>

namespace weir::elasticsearch {
namespace {

constexpr Duration kFirstBackoff{20};
constexpr Duration kLongestBackoff{1'000};  // if even single documents are rejected by then, the wait is reported as an outage
constexpr const char* kBulkPath = "/_bulk?filter_path=error,errors,items.*.status,items.*.error";

const char* verb_of(Operation operation) {
  switch (operation) {
    case Operation::Create: return "create";
    case Operation::Replace: return "index";
    case Operation::Delete: return "delete";
    default: return "update";
  }
}

void append_request_lines(std::string& body, const Action& action, const std::string& document_type) {
  append_json_text(body.append("{\"").append(verb_of(action.operation)).append(R"(":{"_index":)"), action.index);
  append_json_text(body += R"(,"_id":)", action.id);
  if (!document_type.empty()) append_json_text(body += R"(,"_type":)", document_type);
  body += "}}\n";
  switch (action.operation) {
    case Operation::Delete: return;
    case Operation::Patch:
    case Operation::Merge: body.append(R"({"doc_as_upsert":true,"doc":)").append(action.document) += '}'; break;
    case Operation::Assign:
      body.append(R"json({"script":{"source":"ctx._source.putAll(params.row)","params":{"row":)json").append(action.document);
      body.append(R"(}},"upsert":)").append(action.document) += '}';
      break;
    default: body += action.document;
  }
  body += '\n';
}

bool is_applied(const Action& action, const Outcome& outcome) {
  return is_success(outcome.status) || (action.operation == Operation::Create && outcome.status == http::kConflict) ||
         (action.operation == Operation::Delete && outcome.status == http::kNotFound);
}

/// Whether a single document can have caused the failure of a whole request.
bool may_be_one_document(const Outcome& request) {
  return request.status == http::kTooLarge || (request.status == http::kBadRequest && request.type.ends_with("parse_exception"));
}

}  // namespace

/// The actions of a parcel that can be sent next, at most one for each document.
class BulkWriter::Queue {
 public:
  Queue(const Parcel& parcel, const std::vector<Action>& actions) : parcel_(parcel) {
    std::map<std::pair<std::string_view, std::string_view>, std::size_t> places;  // in documents_, by ID and index
    for (const Action& action : actions) {
      std::size_t place = documents_.size();
      if (action.operation != Operation::Create) place = places.try_emplace({action.id, action.index}, place).first->second;
      if (place == documents_.size()) documents_.emplace_back();
      documents_[place].add(action);
    }
  }

  std::size_t size() const { return documents_.size(); }
  /// The number of actions that were applied or rejected.
  std::size_t progress() const { return progress_; }
  const Action& operator[](std::size_t place) const { return documents_[place].actions[documents_[place].next]; }

  // These three concern the first action.
  void retry() {
    Document& first = documents_.front();
    if (first.next < first.actions.size()) documents_.push_back(std::move(first));
    documents_.pop_front();
  }
  void complete() {
    ++progress_;
    ++documents_.front().next;
    retry();
  }
  void reject(RowFault fault) {
    refusals_.push_back(leave_out(parcel_, (*this)[0].offset, std::move(fault)));
    Document& first = documents_.front();
    if (first.next == 0 || first.actions.back().operation == Operation::Patch) return complete();
    ++progress_;
    first.actions.pop_back();
    --first.next;
    retry();
  }

  std::vector<Refusal> take_refusals() { return std::move(refusals_); }

 private:
  struct Document {
    std::vector<Action> actions;
    std::size_t next = 0;  // the actions before it are applied or superseded

    void add(Action action) {
      const Operation before = actions.empty() ? Operation::Merge : actions.back().operation;
      const bool was_cleared = before == Operation::Delete || before == Operation::Replace;
      if (was_cleared && (action.operation == Operation::Merge || action.operation == Operation::Assign))
        action.operation = Operation::Replace;
      if (action.operation != Operation::Patch) next = actions.size();
      actions.push_back(action);
    }
  };

  const Parcel& parcel_;
  std::deque<Document> documents_;
  std::size_t progress_ = 0;
  std::vector<Refusal> refusals_;
};

BulkWriter::BulkWriter(SearchClient& client, BulkOptions options, const PublisherContext& context)
    : client_(client),
      options_(std::move(options)),
      stop_(context.stop),
      aliases_(client, context.sink),
      actions_per_request_(options_.max_actions) {}

std::vector<Refusal> BulkWriter::write(const Parcel& parcel, const std::function<void()>& before_request) {
  Queue queue(parcel, aliases_.resolve(staged_actions(parcel.rows)));
  Duration backoff = kFirstBackoff;
  while (queue.size() > 0) {
    if (before_request) before_request();
    const std::size_t progress = queue.progress();
    const std::optional<std::string> overload = send_next(queue);
    if (queue.progress() > progress) backoff = kFirstBackoff;
    if (!overload) continue;
    const bool is_stalled = backoff == kLongestBackoff && actions_per_request_ == 1;
    if (is_stalled || !stop_.sleep(backoff)) throw Failure(client_.peer() + " cannot take documents: " + *overload);
    backoff = std::min(2 * backoff, kLongestBackoff);
  }
  return queue.take_refusals();
}

std::optional<std::string> BulkWriter::send_next(Queue& queue) {
  std::string body;
  std::size_t count = 0;
  while (count < std::min(queue.size(), actions_per_request_) && body.size() < options_.max_bytes)
    append_request_lines(body, queue[count++], options_.document_type);
  const StoreAnswer answer = client_.send("POST", kBulkPath, body);
  const auto reject = [&](const Outcome& outcome) {
    queue.reject({outcome.field(), client_.peer() + " rejected the document: " + outcome.text()});
  };
  const std::size_t limit = std::exchange(actions_per_request_, (count + 1) / 2);
  if (!is_success(answer.status)) {
    const Outcome outcome = outcome_of(answer);
    if (answer.status != http::kTooManyRequests && !may_be_one_document(outcome)) client_.fail(answer, "a bulk request");
    if (answer.status == http::kTooManyRequests) return outcome.text();
    if (count == 1) reject(outcome);
    return std::nullopt;
  }
  const auto outcomes = bulk_outcomes(answer.body, count);
  if (!outcomes) throw PermanentFailure(client_.peer() + " did not send a bulk response; check its address and path prefix");
  std::optional<std::string> overload;
  for (const Outcome& outcome : *outcomes) {
    if (is_applied(queue[0], outcome)) {
      queue.complete();
    } else if (outcome.is_transient() || outcome.status == http::kConflict) {
      overload = outcome.text();
      queue.retry();
    } else if (outcome.status == http::kBadRequest) {
      reject(outcome);
    } else {
      throw PermanentFailure(client_.peer() + " rejected a write to the index '" + std::string(queue[0].index) + "': " + outcome.text());
    }
  }
  if (!overload) actions_per_request_ = std::min(options_.max_actions, limit + limit / 8 + 1);
  return overload;
}

}  // namespace weir::elasticsearch
