#include <weir/http/http_lookup.hpp>

#include <weir/connectors/decoder.hpp>
#include <weir/connectors/json_writing.hpp>

namespace weir::http {

RecordFinder::RecordFinder(Options options) : options_(std::move(options)) {
  if (options_.key_parts == 0) throw PermanentFailure("an HTTP lookup needs the names of the parts of its key; set .key");
}

RecordFinder::~RecordFinder() = default;

void RecordFinder::find(const ValueType& type, const void* key, std::function<void(const ReadRows&)> found) {
  std::optional<Request> request = request_for(type, key);
  if (!request) return found([](const ValueType&, void*) {});
  if (!fetcher_) {
    parser_ = make_message_parser("response", *options_.row, options_.format);
    fetcher_ = std::make_unique<Fetcher>(options_.fetching);
  }
  fetcher_->fetch(*std::move(request), [this, found = std::move(found)](const FetchedPtr& fetched) {
    found([&](const ValueType& list, void* rows) { parse(fetched, list, rows); });
  });
}

std::optional<Request> RecordFinder::request_for(const ValueType& type, const void* key) const {
  const std::vector<ValuePart> parts = options_.key_parts == 1 ? std::vector{ValuePart{{}, 0, &type}} : type.parts;
  if (parts.size() != options_.key_parts) throw PermanentFailure("the key of an HTTP lookup must have one value for each name in .key");
  std::vector<KeyValue> values;
  for (const ValuePart& part : parts) {
    if (present_in(part, key) == nullptr) return std::nullopt;
    KeyValue& value = values.emplace_back();
    append_bare(value.text, *part.type, part.of(key), options_.format.times);
    append_json(value.json, *part.type, part.of(key), options_.format.times);
  }
  return options_.request.fill(values);
}

void RecordFinder::parse(const FetchedPtr& fetched, const ValueType& type, void* rows) {
  if (!fetched->error.empty()) throw Failure(fetched->error);
  const std::lock_guard lock(parser_mutex_);
  for (const messaging::Message message : fetched->body.messages()) {
    if (const auto error = parser_->parse(messaging::value_row(message), type, rows)) {
      fetcher_->evict(fetched);
      throw Failure(error->message);
    }
  }
}

}  // namespace weir::http
