#include <weir/tables/message_scan.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/check.hpp>
#include <weir/tables/envelope_decoder.hpp>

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

/// Adds a column to those that a format decodes, if the format has it, and returns its index among them.
std::optional<std::size_t> want(FormatReading& reading, FieldPath path, std::optional<std::uint32_t> field) {
  if (!field) return std::nullopt;
  path.front() = *field;
  reading.columns.push_back(std::move(path));
  return reading.columns.size() - 1;
}

/// The format's decoder of keys or of values, and which of its rows go into the batch.
struct SideRows {
  const PayloadFormat::Facts& facts;
  std::unique_ptr<RowDecoder> decoder;
  std::uint32_t decoded = 0;  // rows
  RowNumbers newest = {};     // the rows of the last message
  RowNumbers kept = {};
  bool keeps_all = true;  // so far, and in order

  bool is_ready(messaging::Bytes bytes) const { return !bytes || decoder->ready(*bytes); }
  /// Sets `newest`.
  std::optional<FormatError> decode(messaging::Bytes bytes, std::int64_t offset) {
    newest.clear();
    if (!bytes && facts.null_is_absent) newest.push_back(kNoRow);
    if (!bytes || (bytes->empty() && facts.changes != RowChanges::Appends)) return std::nullopt;  // the tombstone after a deletion
    auto error = decoder->decode(message_row(*bytes, static_cast<std::uint64_t>(offset)));
    note_newest();
    return error;
  }
  void note_newest() {
    newest.clear();
    for (const std::size_t size = decoder->size(); decoded < size; ++decoded) newest.push_back(decoded);
  }
  void keep(std::uint32_t row) {
    keeps_all = keeps_all && row == kept.size();
    kept.push_back(row);
  }
  /// The rows that were kept.
  DecodedRows take() {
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
};

}  // namespace

/// The formats of the key and of the value each fill columns of their own, straight from the transport's bytes, and flush() joins them with
/// the metadata. A message yields a row for each pair of a row of its value and a row of its key; mostly that is one.
class ColumnDecoders::ColumnDecoder final : public messaging::Decoder {
 public:
  ColumnDecoder(const ColumnDecoders& planned, const messaging::Origin& origin)
      : planned_(planned), split_(origin.split), value_{planned.scan_.shape.value.facts, planned.make_values_(split_, origin.topic)} {
    if (const auto& key = planned.scan_.shape.key)
      key_.emplace(SideRows{key->facts, planned.make_keys_("the key of " + split_, origin.topic)});
    for (const MessageField field : planned.metadata_) metadata_.emplace_back(field, origin);
    auto* const envelopes = dynamic_cast<EnvelopeDecoder*>(value_.decoder.get());
    if (envelopes != nullptr && envelopes->parses_lines()) envelopes_ = envelopes;
  }

  std::size_t decode(Messages messages, AnyBatch& /*batch*/, BadMessages& bad) override {
    const auto one = [&](const Message& message) { return decode_one(message, bad); };
    if (envelopes_ != nullptr)
      return joined_.decode(messages, [&](std::string_view text, Messages joined) { return decode_envelopes(text, joined, bad); }, one);
    if (!value_.facts.json_lines) return static_cast<std::size_t>(std::ranges::find_if_not(messages, one) - messages.begin());
    return joined_.decode(messages, [&](std::string_view text, Messages joined) { return decode_lines(text, joined, bad); }, one);
  }

  void flush(AnyBatch& batch) override {
    DecodedRows values = value_.take();
    const DecodedRows keys = key_ ? key_->take() : DecodedRows();
    const bool deletes = std::ranges::find(signs_, -1) != signs_.end();
    Vectors columns;
    for (const auto& origin : planned_.origins_) {
      if (origin.metadata) columns.push_back(metadata_[*origin.metadata].take());
      else if (!origin.value) columns.push_back(keys.columns[*origin.key]);
      else if (origin.key && deletes)
        columns.push_back(with_deleted_keys(*values.columns[*origin.value], *keys.columns[*origin.key], signs_));
      else columns.push_back(values.columns[*origin.value]);
    }
    fill_batch(batch, std::move(columns), values.size);
    rows_of(batch).signs = deletes ? signs_ : std::move(values.signs);
    signs_.clear();
  }

  FormatWarning pop_warning() override {
    if (!warning_) warning_ = value_.decoder->next_warning();
    if (!warning_ && key_) warning_ = key_->decoder->next_warning();
    return std::exchange(warning_, {});
  }

 private:
  /// If a key is not ready, the values from there on are not kept, and will be decoded again.
  std::size_t decode_lines(std::string_view text, Messages messages, BadMessages& bad) {
    const std::size_t rows = value_.decoder->decode_lines(text, messages.size()).rows;
    const std::uint32_t first = std::exchange(value_.decoded, static_cast<std::uint32_t>(value_.decoded + rows));
    for (std::uint32_t i = 0; i < rows; ++i) {
      if (key_ && !key_->is_ready(messages[i].key)) return i;
      if (!key_ || decode_key(messages[i], bad)) add_rows(messages[i], first + i);
    }
    return rows;
  }

  /// The same for a changelog format.
  std::size_t decode_envelopes(std::string_view text, Messages messages, BadMessages& bad) {
    const std::size_t lines = envelopes_->parse_lines(text, messages.size());
    for (std::size_t line = 0; line < lines; ++line) {
      const Message& message = messages[line];
      if (key_ && !key_->is_ready(message.key)) return line;
      if (key_ && !decode_key(message, bad)) continue;
      auto error = envelopes_->decode_parsed(line, message_row(message.value.value_or(""), static_cast<std::uint64_t>(message.offset)));
      value_.note_newest();
      add_newest(message, std::move(error), bad);
    }
    return lines;
  }

  bool decode_one(const Message& message, BadMessages& bad) {
    if (!value_.is_ready(message.value) || (key_ && !key_->is_ready(message.key))) return false;
    if (key_ && !decode_key(message, bad)) return true;
    auto error = value_.decode(message.value, message.offset);
    if (!message.value && planned_.scan_.shape.upserts) value_.newest = {kNoRow};
    add_newest(message, std::move(error), bad);
    return true;
  }

  /// Adds the rows of the value that was decoded last, and reports its error.
  void add_newest(const Message& message, std::optional<FormatError> error, BadMessages& bad) {
    if (!error || planned_.scan_.keeps_rows_of_bad_messages) {
      for (const std::uint32_t value : value_.newest) add_rows(message, value);
    }
    if (error) report(message, *std::move(error), value_, bad);
  }

  /// False if the key is bad.
  bool decode_key(const Message& message, BadMessages& bad) {
    auto error = key_->decode(message.key, message.offset);
    if (!error) return true;
    report(message, *std::move(error), *key_, bad);
    return false;
  }

  /// One for each row of the key.
  void add_rows(const Message& message, std::uint32_t value) {
    const std::size_t rows = key_ ? key_->newest.size() : 1;
    if (rows == 0)
      warning_ = {split_ + ":" + std::to_string(message.offset), "a message without a key is left out, since the table has a 'key.format'"};
    for (std::size_t i = 0; i < rows; ++i) {
      if (key_) key_->keep(key_->newest[i]);
      value_.keep(value);
      if (planned_.scan_.shape.upserts) signs_.push_back(message.value ? 1 : -1);
      for (MetadataColumn& column : metadata_) column.add(message);
    }
  }

  /// The split has one rule for bad messages, but perhaps only one of the two formats ignores its errors.
  void report(const Message& message, FormatError error, const SideRows& side, BadMessages& bad) const {
    if (planned_.scan_.bad_rows() == BadRows::Skip && side.facts.bad_rows != BadRows::Skip) throw PermanentFailure(error.message);
    bad.report(message, std::move(error));
  }

  const ColumnDecoders& planned_;
  const std::string split_;
  SideRows value_;
  EnvelopeDecoder* envelopes_ = nullptr;  // the value's decoder, if it parses many envelopes together
  std::optional<SideRows> key_;
  std::vector<MetadataColumn> metadata_;
  messaging::JoinedValues joined_;
  std::vector<Sign> signs_;  // of upserts
  FormatWarning warning_;
};

SourceProperties MessageScan::facts() const {
  SourceProperties facts{.changes = shape.changes()};
  for (const MessageMetadata& own : metadata) facts.metadata.push_back({own.key, metadata_type(own.field), own.is_stable});
  for (const MetadataKey& key : shape.value.facts.metadata) facts.metadata.push_back({"value." + key.key, key.type, key.is_stable});
  return facts;
}

ColumnDecoders::ColumnDecoders(const TableSpec& table, MessageScan scan, ReadPlan plan) : scan_(std::move(scan)), plan_(std::move(plan)) {
  const MessageShape& shape = scan_.shape;
  value_.fields = shape.value.fields;
  if (shape.key) key_.fields = shape.key->fields;
  const std::vector<MetadataKey> keys = scan_.facts().metadata;
  for (const FieldPath& path : plan_.columns) {
    ColumnOrigin& origin = origins_.emplace_back();
    const auto& name = table.columns[path.front()].metadata;
    if (!name) {
      origin.value = want(value_, path, index_among(shape.value.columns, path.front()));
      if (shape.key && (!origin.value || shape.upserts)) origin.key = want(key_, path, index_among(shape.key->columns, path.front()));
      continue;
    }
    const auto number = static_cast<std::size_t>(std::ranges::find(keys, *name, &MetadataKey::key) - keys.begin());
    if (number < scan_.metadata.size()) {
      origin.metadata = metadata_.size();
      metadata_.push_back(scan_.metadata[number].field);
    } else {
      origin.value = want(value_, path, static_cast<std::uint32_t>(value_.fields.size() + number - scan_.metadata.size()));
    }
  }
  if (plan_.as_upserts && !shape.upserts) {
    ColumnList& key = value_.upsert_key.emplace();
    for (const std::uint32_t column : table.primary_key) {
      if (const auto index = index_among(shape.value.columns, column)) key.push_back(*index);
    }
  }
  shape.value.format->check_reading(value_);
  if (shape.key) shape.key->format->check_reading(key_);
}

std::unique_ptr<messaging::Decoder> ColumnDecoders::make(const messaging::Origin& origin, OperatorContext& context) {
  if (!make_values_) make_values_ = scan_.shape.value.format->decoders(value_, context);
  if (!make_keys_ && scan_.shape.key) make_keys_ = scan_.shape.key->format->decoders(key_, context);
  return std::make_unique<ColumnDecoder>(*this, origin);
}

}  // namespace weir::rows
