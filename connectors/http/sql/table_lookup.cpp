// Sends a request for each key of a batch, and decodes the responses on the task's thread when all have arrived.
#include <algorithm>
#include <array>
#include <numeric>

#include <weir/base/http_status.hpp>
#include <weir/connectors/decoder.hpp>
#include <weir/connectors/warning.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/encoding/base64.hpp>
#include <weir/encoding/json_strings.hpp>
#include <weir/http_tables/lookup_plan.hpp>
#include <weir/rows/value_text.hpp>

namespace weir::rows {
namespace {

using http::Fetched;
using http::FetchedPtr;

http::KeyValue key_value_of(const Vector& values, std::size_t row, const DataType& type, const TimeZone& zone) {
  http::KeyValue value;
  if (type.id == TypeId::Bytes) append_base64(value.text, values.values<Text>()[row].view());
  else append_value(value.text, values, row, type, zone);
  if (type.id == TypeId::Boolean) value.json = value.text = ascii::lowercase(value.text);
  else if (type.is_number() && ascii::is_digit(value.text.back())) value.json = value.text;
  else append_json_text(value.json, value.text);
  return value;
}

void push_headers(Vector& maps, const http::Response& response) {
  std::map<std::string_view, std::vector<std::string_view>> headers;
  for (const auto& [name, value] : response.headers) headers[name].emplace_back(value);
  Vector& entries = maps.edit_child();
  for (const auto& [name, values] : headers) {
    entries.edit_child(0).push(Text(name));
    for (const std::string_view value : values) entries.edit_child(1).edit_child().push(Text(value));
    entries.edit_child(1).push_nested();
    entries.push_nested();
  }
  maps.push_nested();
}

class HttpTableLookup final : public TableLookup {
 public:
  explicit HttpTableLookup(HttpLookupPlan plan) : plan_(std::move(plan)), fetcher_(plan_.fetching) {}

  void open(OperatorContext& context) override {
    context_ = &context;
    waker_ = context.waker();
    decoder_ = plan_.payload.format->decoders(plan_.reading, context)("response", context.name());
    skipped_.emplace(fetcher_.origin(), context);
    if (OperatorMetrics* metrics = context.metrics()) metrics->show_peer(fetcher_.origin());
  }

  void ask(Vectors keys, std::size_t size) override {
    Question& question = questions_.emplace_back(Question{items_at(keys, plan_.key_places), std::vector<FetchedPtr>(size), size});
    for (std::size_t row = 0; row < size; ++row) {
      const auto done = [this, &question, row](const FetchedPtr& fetched) { receive(question, row, fetched); };
      if (auto request = request_for(question.keys, row)) fetcher_.fetch(*std::move(request), done);
      else done(nullptr);
    }
  }

  std::optional<Answer> answer() override {
    if (!has_responses() || !decode(questions_.front())) return std::nullopt;
    const Question question = std::move(questions_.front());
    questions_.pop_front();
    const Vectors decoded = decoder_->take().columns;
    std::erase_if(matches_, [&](const Match& match) { return !has_unsent_keys(question, decoded, match); });
    Answer answer{{}, std::vector<std::uint32_t>(question.responses.size())};
    for (const Match& match : matches_) ++answer.ends[match.key];
    std::partial_sum(answer.ends.begin(), answer.ends.end(), answer.ends.begin());
    for (const HttpLookupPlan::Column& column : plan_.columns)
      answer.columns.push_back(column.metadata ? metadata_of(question, *column.metadata)
                                               : values_of(question, *decoded[column.decoded], column));
    matches_.clear();
    skipped_->tell_if_due();
    if (const std::string warning = decoder_->take_warning(); !warning.empty()) warn(context_->name(), warning);
    return answer;
  }

 private:
  struct Question {
    Vectors keys;
    std::vector<FetchedPtr> responses;  // null where no request was sent
    std::size_t missing;
    std::uint32_t decoded = 0;  // responses
  };
  /// A row of the answer.
  struct Match {
    std::uint32_t key;
    std::uint32_t row;  // among the decoded ones; kNoRow for a failed or ignored response
  };

  std::optional<http::Request> request_for(const Vectors& keys, std::size_t row) const {
    std::vector<http::KeyValue> values;
    for (std::size_t part = 0; part < plan_.key.size(); ++part) {
      if (keys[part]->is_null(row)) return std::nullopt;
      values.push_back(key_value_of(*keys[part], row, plan_.key[part].type, plan_.zone));
    }
    return plan_.request.fill(values);
  }

  /// Any thread. A failure is reported at once, since the retries of all other keys may take long.
  void receive(Question& question, std::size_t row, const FetchedPtr& fetched) {
    const std::lock_guard lock(mutex_);
    question.responses[row] = fetched;
    const bool fails = fetched && !fetched->error.empty() && !is_tolerated(*fetched) && !failed_;
    if (fails) failed_ = fetched;
    if (--question.missing == 0 || fails) waker_();
  }

  bool skips_bad_rows() const { return plan_.payload.facts.bad_rows == BadRows::Skip; }
  bool is_tolerated(const Fetched& failed) const {
    return plan_.continues_on_error || (failed.state == Fetched::State::Malformed && skips_bad_rows());
  }

  bool has_responses() {
    const std::lock_guard lock(mutex_);
    if (!failed_) return !questions_.empty() && questions_.front().missing == 0;
    if (failed_->response.status != http::kNotFound) throw Failure(failed_->error);
    throw Failure(failed_->error + "; if that means that a key has no row, set 'http.source.lookup.ignored-response-codes' = '404'");
  }

  /// Continues where it has stopped. Returns false while the decoder waits for a schema; such formats have one message in a response.
  bool decode(Question& question) {
    for (std::uint32_t& key = question.decoded; key < question.responses.size(); ++key) {
      FetchedPtr& fetched = question.responses[key];
      if (!fetched) continue;
      if (const auto messages = fetched->body.messages(); !messages.empty() && !decoder_->ready(*messages.front().value)) return false;
      auto row = static_cast<std::uint32_t>(decoder_->size());
      fetched = decode_rows(fetched);
      if (!fetched->error.empty()) skipped_->skip(fetched->error);
      if (fetched->state == Fetched::State::Success) {
        for (; row < decoder_->size(); ++row) matches_.push_back({key, row});
      } else if (fetched->state == Fetched::State::Ignored ? plan_.has_metadata : plan_.continues_on_error) {
        matches_.push_back({key, kNoRow});
      }
    }
    return true;
  }

  /// Returns the response, or a failed one in its place.
  FetchedPtr decode_rows(const FetchedPtr& fetched) {
    for (const messaging::Message message : fetched->body.messages()) {
      const auto error = decoder_->decode(messaging::value_row(message));
      if (error && skips_bad_rows()) skipped_->skip(error->message);
      if (!error || skips_bad_rows()) continue;
      const std::string reason = "cannot read a row from " + fetcher_.origin() + ": " + error->message;
      if (!plan_.continues_on_error) throw Failure(reason);
      fetcher_.evict(fetched);
      return std::make_shared<Fetched>(Fetched{Fetched::State::Malformed, reason, fetched->response});
    }
    return fetched;
  }

  /// The join leaves equalities to the server, so those that the request does not contain are tested here.
  bool has_unsent_keys(const Question& question, const Vectors& decoded, const Match& match) const {
    for (std::size_t part = 0; part < plan_.key.size(); ++part) {
      if (plan_.request.sends(part)) continue;
      if (match.row == kNoRow || compare(*decoded[part], match.row, *question.keys[part], match.key) != 0) return false;
    }
    for (std::size_t part = plan_.key.size(); const HttpMetadata field : plan_.key_metadata) {
      const Vector& wanted = *question.keys[part++];
      Vector found = wanted.empty_copy();
      push_metadata(found, field, *question.responses[match.key]);
      if (found.is_null(0) || compare(found, 0, wanted, match.key) != 0) return false;
    }
    return true;
  }

  VectorPtr metadata_of(const Question& question, HttpMetadata field) const {
    Vector values(http_lookup_metadata()[static_cast<std::size_t>(field)].type);
    for (const Match& match : matches_) push_metadata(values, field, *question.responses[match.key]);
    return share(std::move(values));
  }

  /// As in Flink, a key column that the response lacks has the requested value, and a NOT NULL column of a failed lookup a default value.
  VectorPtr values_of(const Question& question, const Vector& decoded, const HttpLookupPlan::Column& column) const {
    const Vector* const key = column.decoded < plan_.key.size() ? question.keys[column.decoded].get() : nullptr;
    Vector values = decoded.empty_copy();
    for (const Match& match : matches_) {
      if (key != nullptr && (match.row == kNoRow || decoded.is_null(match.row))) values.append(*key, match.key, 1);
      else if (match.row != kNoRow) values.append(decoded, match.row, 1);
      else if (column.nullable) values.push_null();
      else values.resize(values.size() + 1);
    }
    return share(std::move(values));
  }

  const HttpLookupPlan plan_;
  OperatorContext* context_ = nullptr;
  Waker waker_;
  std::unique_ptr<RowDecoder> decoder_;
  std::optional<SkippedRows> skipped_;
  std::deque<Question> questions_;
  std::vector<Match> matches_;  // of the oldest question
  std::mutex mutex_;            // guards `failed_`, and the responses of a question until all have arrived
  FetchedPtr failed_;
  http::Fetcher fetcher_;  // its threads use the members above
};

}  // namespace

void push_metadata(Vector& values, HttpMetadata field, const Fetched& fetched) {
  constexpr std::array<std::string_view, 5> kStates{"SUCCESS", "IGNORE_STATUS_CODE", "HTTP_ERROR_STATUS", "EXCEPTION",
                                                    "UNABLE_TO_DESERIALIZE_RESPONSE"};
  if (field == HttpMetadata::CompletionState) return values.push(Text(kStates[static_cast<std::size_t>(fetched.state)]));
  if (field == HttpMetadata::Error) return fetched.error.empty() ? values.push_null() : values.push(Text(fetched.error));
  if (fetched.response.status == 0) return values.push_null();
  if (field == HttpMetadata::Status) return values.push_integer(fetched.response.status);
  push_headers(values, fetched.response);
}

LookupFactory http_lookup(HttpLookupPlan plan) {
  return [plan = std::move(plan)] { return std::make_unique<HttpTableLookup>(plan); };
}

}  // namespace weir::rows
