#include <weir/tables/column_decoder.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/check.hpp>

namespace weir::rows {
namespace {

using messaging::BadMessages;
using messaging::Message;
using messaging::Messages;

/// `values`, but `keys` in the rows that delete.
VectorPtr with_deleted_keys(const Vector& values, const Vector& keys, const std::vector<Sign>& signs) {
  Vector both = values.copy();
  both.append(keys);
  RowNumbers rows(signs.size());
  for (std::size_t row = 0; row < rows.size(); ++row) rows[row] = static_cast<std::uint32_t>(signs[row] < 0 ? rows.size() + row : row);
  return gather(both, rows);
}

}  // namespace

std::optional<FormatError> ColumnDecoder::Side::decode(messaging::Bytes bytes, const Row& row) {
  newest.clear();
  if (!bytes && facts.null_is_absent) newest.push_back(kNoRow);
  if (!bytes || (bytes->empty() && facts.changes != RowChanges::Appends)) return std::nullopt;  // the tombstone after a deletion
  auto error = decoder->decode(row);
  for (const std::size_t size = decoder->size(); decoded < size; ++decoded) newest.push_back(decoded);
  return error;
}

void ColumnDecoder::Side::keep(std::uint32_t row) {
  keeps_all = keeps_all && row == kept.size();
  kept.push_back(row);
}

DecodedRows ColumnDecoder::Side::take() {
  DecodedRows rows = decoder->take();
  WEIR_CHECK(rows.size == decoded, "a decoder gave another number of rows than it had counted", rows.size, decoded);
  if (!keeps_all || rows.size != kept.size()) {
    rows.columns = gather(rows.columns, kept);
    const std::vector<Sign> signs = std::exchange(rows.signs, {});
    for (std::size_t i = 0; !signs.empty() && i < kept.size(); ++i) rows.signs.push_back(signs[kept[i]]);
    rows.size = kept.size();
  }
  kept.clear();
  decoded = 0;
  keeps_all = true;
  return rows;
}

ColumnDecoder::ColumnDecoder(const ColumnDecoders& planned, const messaging::Origin& origin)
    : planned_(planned), split_(origin.split), value_{planned.scan_.shape.value.facts, planned.make_values_(split_, origin.topic)} {
  if (const auto& key = planned.scan_.shape.key) key_.emplace(Side{key->facts, planned.make_keys_("the key of " + split_, origin.topic)});
  for (const MessageField field : planned.metadata_) metadata_.emplace_back(field, origin);
}

std::size_t ColumnDecoder::decode(Messages messages, AnyBatch& /*batch*/, BadMessages& bad) {
  const auto one = [&](const Message& message) { return decode_one(message, bad); };
  if (!value_.facts.json_lines) return static_cast<std::size_t>(std::ranges::find_if_not(messages, one) - messages.begin());
  return joined_.decode(messages, [&](std::string_view text, Messages joined) { return decode_lines(text, joined, bad); }, one);
}

/// If a key is not ready, the values from there on are not kept, and will be decoded again.
std::size_t ColumnDecoder::decode_lines(std::string_view text, Messages messages, BadMessages& bad) {
  const std::size_t rows = value_.decoder->decode_lines(text, messages.size()).rows;
  const std::uint32_t first = std::exchange(value_.decoded, static_cast<std::uint32_t>(value_.decoded + rows));
  for (std::uint32_t i = 0; i < rows; ++i) {
    if (key_ && !key_->is_ready(messages[i].key)) return i;
    if (!key_ || decode_key(messages[i], bad)) add_rows(messages[i], first + i);
  }
  return rows;
}

bool ColumnDecoder::decode_one(const Message& message, BadMessages& bad) {
  if (!value_.is_ready(message.value) || (key_ && !key_->is_ready(message.key))) return false;
  if (key_ && !decode_key(message, bad)) return true;
  auto error = value_.decode(message.value, value_row(message));
  if (!message.value && planned_.scan_.shape.upserts) value_.newest = {kNoRow};
  if (!error || planned_.scan_.keeps_rows_of_bad_messages) {
    for (const std::uint32_t value : value_.newest) add_rows(message, value);
  }
  if (error) report(message, *std::move(error), value_, bad);
  return true;
}

bool ColumnDecoder::decode_key(const Message& message, BadMessages& bad) {
  auto error = key_->decode(message.key, message_row(message.key.value_or(""), static_cast<std::uint64_t>(message.offset)));
  if (!error) return true;
  report(message, *std::move(error), *key_, bad);
  return false;
}

void ColumnDecoder::add_rows(const Message& message, std::uint32_t value) {
  const std::size_t rows = key_ ? key_->newest.size() : 1;
  if (rows == 0)
    warning_ = split_ + ":" + std::to_string(message.offset) + ": a message without a key is left out, since the table has a 'key.format'";
  for (std::size_t i = 0; i < rows; ++i) {
    if (key_) key_->keep(key_->newest[i]);
    value_.keep(value);
    if (planned_.scan_.shape.upserts) signs_.push_back(message.value ? 1 : -1);
    for (MetadataColumn& column : metadata_) column.add(message);
  }
}

/// The split has one rule for bad messages, but perhaps only one of the two formats ignores its errors.
void ColumnDecoder::report(const Message& message, FormatError error, const Side& side, BadMessages& bad) const {
  if (planned_.scan_.bad_rows() == BadRows::Skip && side.facts.bad_rows != BadRows::Skip) throw PermanentFailure(error.message);
  bad.report(message, std::move(error));
}

void ColumnDecoder::flush(AnyBatch& batch) {
  DecodedRows values = value_.take();
  const DecodedRows keys = key_ ? key_->take() : DecodedRows();
  const bool deletes = std::ranges::find(signs_, -1) != signs_.end();
  Vectors columns;
  for (const auto& origin : planned_.origins_) {
    if (origin.metadata) columns.push_back(metadata_[*origin.metadata].take());
    else if (!origin.value) columns.push_back(keys.columns[*origin.key]);
    else if (origin.key && deletes) columns.push_back(with_deleted_keys(*values.columns[*origin.value], *keys.columns[*origin.key], signs_));
    else columns.push_back(values.columns[*origin.value]);
  }
  fill_batch(batch, std::move(columns), values.size);
  rows_of(batch).signs = deletes ? signs_ : std::move(values.signs);
  signs_.clear();
}

std::string ColumnDecoder::take_warning() {
  if (warning_.empty()) warning_ = value_.decoder->take_warning();
  if (warning_.empty() && key_) warning_ = key_->decoder->take_warning();
  return std::exchange(warning_, {});
}

}  // namespace weir::rows
