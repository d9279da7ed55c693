#include <weir/connectors/refused_rows.hpp>

#include <utility>

#include <weir/connectors/connector_terms.hpp>
#include <weir/connectors/json_writing.hpp>
#include <weir/encoding/text_scan.hpp>

namespace weir {
namespace {

constexpr std::size_t kShownRowBytes = 200;  // enough to find the row, and still a line

}  // namespace

void append_json_bytes(std::string& out, std::string_view bytes) {
  if (is_utf8(bytes)) return append_json_text(out, bytes);
  char before = '[';
  for (const char byte : bytes) (out += std::exchange(before, ',')) += std::to_string(static_cast<std::uint8_t>(byte));
  out += ']';
}

std::string one_line(const RefusedRow& row) {
  const std::string reason = row.message.substr(0, row.message.find_last_not_of('.') + 1);
  return row.text.empty() ? reason : reason + "; the row: " + quoted_excerpt(row.text, kShownRowBytes);
}

void fail_for(const RefusedRow& row) {
  throw PermanentFailure(
      one_line(row) + "; to continue without it, give the sink " + term::kSkipRefusedRows.text() + " and resume",
      term::any_of({term::kSkipRefusedRows, term::kMessageSize, term::kNewestSchema, term::kOmitField, term::kMessageName}));
}

RefusedRows::RefusedRows(const std::string& place, BadRowOptions options, OperatorContext& context)
    : options_(std::move(options)),
      context_(context),
      collected_(context.state().list<RefusedRow>("refused rows", ChunkKind::Split)),
      skipped_(place, context) {
  if (options_.rows != BadRows::Fail) skipped_.show_metric();
  if (options_.rows == BadRows::Collect) return;
  for (const RefusedRow& row : std::exchange(collected_, {})) skipped_.skip(one_line(row));  // their stream is gone
}

void RefusedRows::add(RefusedRow row) {
  if (options_.count) options_.count->add(1);
  if (options_.rows != BadRows::Collect) return skipped_.skip(one_line(row));
  if (!row.message.empty()) skipped_.count();  // otherwise it is not bad, but must not overtake a bad row
  collected_.push_back(std::move(row));
}

void RefusedRows::flush(const std::function<void(const RefusedRow&)>& take) {
  skipped_.tell_if_due();
  std::unique_ptr<Batch<RefusedRow>> batch;
  for (RefusedRow& row : std::exchange(collected_, {})) {
    if (take) {
      take(row);
      continue;
    }
    if (!batch) batch = std::make_unique<Batch<RefusedRow>>();
    batch->push(std::move(row), EventTime::min());
    if (batch->size() >= context_.batch_records()) context_.emit(BadRowHandler::kPort, std::exchange(batch, nullptr));
  }
  if (batch) context_.emit(BadRowHandler::kPort, std::move(batch));
}

}  // namespace weir
