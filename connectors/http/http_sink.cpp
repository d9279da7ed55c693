#include <weir/http/http_sink.hpp>

#include <random>

#include <weir/base/hex.hpp>
#include <weir/connectors/staged_fields.hpp>
#include <weir/encoding/text_scan.hpp>
#include <weir/http/request_publisher.hpp>
#include <weir/http/url.hpp>

namespace weir {

StagingOptions HttpSink::staging(const ValueType& record, const MessageFormat& chosen) const {
  http::RequestStager stager(*this, http::framing_of(chosen, codec).kind);
  const messaging::SharedEncoder encoder = make_encoder({topic, record}, chosen, codec);
  StagingOptions options = stager.staging();
  options.record = &record;
  options.encode = [stager, encoder, message = std::string()](std::string& staged, const void* value) mutable {
    message.clear();
    encoder->append(message, value);
    stager.stage(staged, message);
  };
  messaging::await_encoder(options, encoder);
  return options;
}

namespace http {
namespace {

std::string describe_staged_row(std::string_view rows, const std::string& /*layout*/) {
  StagedFields fields(rows);
  fields.optional_field();
  const std::string_view message = fields.field();
  if (is_utf8(message)) return std::string(message);
  std::string numbers;
  append_json_bytes(numbers, message);
  return numbers;
}

}  // namespace

RequestStager::RequestStager(HttpSink sink, Framing::Kind framing) : sink_(std::move(sink)), framing_(framing), key_prefix_(24, '0') {
  if (sink_.method != "POST" && sink_.method != "PUT" && sink_.method != "PATCH")
    throw PermanentFailure("the method of an HTTP sink must be POST, PUT or PATCH");
  if (!sink_.idempotency_header.empty()) check_header_name(sink_.idempotency_header);
  std::random_device random;
  for (char& digit : key_prefix_) digit = kHexDigits[random() % kHexDigits.size()];
}

StagingOptions RequestStager::staging() const {
  StagingOptions options;
  options.connect = request_publisher(sink_);
  options.check_start = [connect = options.connect](const StartCheck& check, const StopSignal& stop) {
    connect({stop, check.context.name(), {}});
  };
  options.buffer_bytes = sink_.buffer_bytes;
  options.errors = sink_.errors;
  options.place = url_origin(sink_.endpoint.url);
  options.describe = describe_staged_row;
  options.publishing = sink_.publishing;
  if (framing_ == Framing::Kind::Json) options.layout = sink_.batches ? "array application/json" : "single application/json";
  else options.layout = framing_ == Framing::Kind::Lines ? "lines text/csv" : "single application/octet-stream";
  return options;
}

void RequestStager::stage(std::string& staged, std::string_view message) {
  const std::size_t bytes = message.size() + 1;  // with its separator
  const bool has_room = sink_.batches && framing_ != Framing::Kind::Whole && rows_ < sink_.batch_rows && bytes_ + bytes < sink_.batch_bytes;
  if (has_room && !staged.empty()) {
    stage_field(staged, std::nullopt);
  } else {
    stage_field(staged, key_prefix_ + "-" + std::to_string(++requests_));
    rows_ = bytes_ = 0;
  }
  stage_field(staged, message);
  ++rows_;
  bytes_ += bytes;
}

}  // namespace http
}  // namespace weir
