#include <weir/tables/codec_format.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/error_details.hpp>
#include <weir/tables/picked_columns.hpp>
#include <weir/tables/row_layout.hpp>
#include <weir/tables/table_advice.hpp>

namespace weir::rows {
namespace {

enum EnvelopeField : std::uint8_t { OldRow, NewRow, OperationWord };

/// The layout of the columns that a query reads, and the codec's parsers for it. The decoders of one task share it.
struct SharedReading {
  PickedColumns picked;
  std::optional<ColumnList> upsert_key;  // among the picked columns
  RowLayoutPtr layout;
  SharedCodec codec = {};
  MakeCodecParser parsers = {};
};

class CodecDecoder : public RowDecoder {
 public:
  CodecDecoder(std::shared_ptr<const SharedReading> reading, const std::string& place, const std::string& topic)
      : reading_(std::move(reading)), parser_(reading_->parsers(place, topic)) {}

  bool ready(std::string_view message) final { return parser_->ready(message); }
  FormatWarning pop_warning() final { return parser_->next_warning(); }

 protected:
  const SharedReading& reading() const { return *reading_; }
  std::optional<FormatError> parse_into(const Row& row, const ValueType& type, void* records) {
    auto error = parser_->parse(row, type, records);
    if (error) error->message = in_sql_terms({error->message, error->details}).message;
    return error;
  }

 private:
  std::shared_ptr<const SharedReading> reading_;  // owned by the task's decoders
  std::unique_ptr<CodecParser> parser_;
};

/// Each message is one row.
class CodecRowDecoder final : public CodecDecoder {
 public:
  using CodecDecoder::CodecDecoder;

  std::optional<FormatError> decode(const Row& row) override { return parse_into(row, reading().layout->list(), records_.list()); }
  std::size_t size() const override { return records_.size(); }
  DecodedRows take() override { return {size(), reading().picked.pick(records_.take())}; }

 private:
  RowRecords records_{reading().layout};
};

/// Each message is an envelope with whole rows.
class CodecChangeDecoder final : public CodecDecoder {
 public:
  CodecChangeDecoder(std::shared_ptr<const SharedReading> shared, const std::string& place, const std::string& topic,
                     const ChangelogEnvelope& envelope)
      : CodecDecoder(std::move(shared), place, topic), place_(place), envelope_(envelope) {}

  std::optional<FormatError> decode(const Row& row) override {
    reading().layout->list().clear(newest_.list());
    if (auto error = parse_into(row, reading().layout->list(), newest_.list())) return error;
    const std::size_t message = messages_[OperationWord].size();
    reading().layout->append(newest_.at(0), messages_);

    const auto count = [&](EnvelopeField side) { return messages_[side].is_null(message) ? std::nullopt : std::optional<std::size_t>(1); };
    const auto operation = count(OperationWord) ? std::optional(messages_[OperationWord].values<Text>()[message].view()) : std::nullopt;
    const Result<ChangeAction> action = envelope_.action_of({operation, count(NewRow), count(OldRow)});
    if (!action) return format_error(place_, row, 0, action.error().message);
    const bool retracts = *action == ChangeAction::Update && !keeps_upsert_key(message);
    const bool is_insertion = reading().upsert_key && (retracts || *action == ChangeAction::Insert);
    if (*action == ChangeAction::Delete || retracts) add(OldRow, message, -1);
    if (*action == ChangeAction::Insert || *action == ChangeAction::Update) add(NewRow, message, is_insertion ? kInsertion : Sign{1});
    return std::nullopt;
  }
  std::size_t size() const override { return signs_.size(); }
  DecodedRows take() override {
    messages_ = vectors_for(reading().layout->fields());
    const Vector rows = std::exchange(rows_, rows_.empty_copy());
    return {rows.size(), reading().picked.pick(rows.children()), std::exchange(signs_, {})};
  }

 private:
  void add(EnvelopeField side, std::size_t message, Sign sign) {
    rows_.append(messages_[side], message, 1);
    signs_.push_back(sign);
  }
  bool keeps_upsert_key(std::size_t message) const {
    return reading().upsert_key && std::ranges::all_of(*reading().upsert_key, [&](std::uint32_t column) {
             return compare(messages_[OldRow].child(column), message, messages_[NewRow].child(column), message) == 0;
           });
  }

  const std::string place_;
  const ChangelogEnvelope& envelope_;
  RowRecords newest_{reading().layout};
  std::vector<Vector> messages_ = vectors_for(reading().layout->fields());
  Vector rows_{reading().layout->fields()[NewRow].type};
  std::vector<Sign> signs_;
};

/// Replaces the NULL strings that are elements of arrays, or keys or values of maps.
void replace_null_strings(Vector& vector, const DataType& type, const std::string& text) {
  const auto replace_in = [&](Vector& elements, const DataType& element) {
    replace_null_strings(elements, element, text);
    for (std::size_t row = 0; element.is_text() && row < elements.size(); ++row) {
      if (!elements.is_null(row)) continue;
      elements.edit<Text>()[row] = text;
      elements.edit_nulls()[row] = 0;
    }
  };
  if (type.id == TypeId::Row) {
    for (std::size_t i = 0; i < type.fields.size(); ++i) {
      if (type.fields[i].type.is_nested()) replace_null_strings(vector.edit_child(i), type.fields[i].type, text);
    }
  } else if (type.id == TypeId::Array) {
    replace_in(vector.edit_child(), type.element());
  } else if (type.is_nested()) {
    replace_in(vector.edit_child().edit_child(0), type.key());
    replace_in(vector.edit_child().edit_child(1), type.value());
  }
}

RowLayoutPtr writing_layout(const CodecFormat& format, const Fields& fields) {
  if (format.envelope != nullptr) return std::make_shared<RowLayout>(envelope_fields(*format.envelope, fields));
  return std::make_shared<RowLayout>(format.null_string ? without_null_elements(DataType::row(fields)).fields : fields);
}

class CodecRowEncoder final : public RowEncoder {
 public:
  CodecRowEncoder(const CodecFormat& format, const Fields& fields, const std::string& topic, MessagePart part)
      : format_(format), row_type_(DataType::row(fields)), layout_(writing_layout(format, fields)) {
    with_table_advice([&] { encoder_ = format.codec()->encoder({topic, layout_->record(), part}); });
  }

  void prepare(const StopSignal& stop) override {
    with_table_advice([&] { encoder_->prepare(stop); });
  }
  bool ready() const override { return encoder_->ready(); }

  void bind(const Vectors& columns) override {
    Vector rows = Vector::rows_of(columns, columns.front()->size());
    if (format_.null_string) replace_null_strings(rows, row_type_, *format_.null_string);
    if (format_.envelope == nullptr) return records_.assign(rows.children(), rows.size());
    // The signs are not known yet, so each row is prepared as both an insertion and a deletion.
    const std::size_t size = rows.size();
    const VectorPtr present = share(std::move(rows));
    const VectorPtr absent = share(Vector::nulls_of(row_type_, size));
    const auto words = [&](ChangeAction action) {
      return share(Datum::of_text(std::string(format_.envelope->word_of(action))).repeated(DataType::of(TypeId::VarChar), size));
    };
    records_.assign({absent, present, words(ChangeAction::Insert)}, size);
    deletions_.assign({present, absent, words(ChangeAction::Delete)}, size);
  }

  void append(RowBytes& out, std::size_t row, Sign sign) override {
    bytes_.clear();
    encoder_->append(bytes_, (format_.envelope != nullptr && sign < 0 ? deletions_ : records_).at(row));
    out.append(bytes_);
  }

 private:
  const CodecFormat format_;
  const DataType row_type_;
  const RowLayoutPtr layout_;
  RowRecords records_{layout_};
  RowRecords deletions_{layout_};
  std::unique_ptr<CodecEncoder> encoder_;
  std::string bytes_;
};

class CodecPayloadFormat final : public PayloadFormat {
 public:
  CodecPayloadFormat(const FormatRequest& request, CodecFormat format)
      : name_(request.name), part_(request.part), skips_(request.options.enabled("ignore-parse-errors")), format_(std::move(format)) {}

  Facts facts() const override {
    return {.extension = {},
            .changes = format_.envelope != nullptr ? RowChanges::Changes : RowChanges::Appends,
            .bad_rows = skips_ ? BadRows::Skip : BadRows::Fail};
  }
  void check_reading(const FormatReading& reading) const override {
    if (format_.check_reading) check([&] { format_.check_reading(RowLayout(reading.fields).record()); });
  }
  void check_writing(const Fields& fields, const std::string& topic) const override {
    if (format_.check_writing) check([&] { format_.check_writing(writing_layout(format_, fields)->record(), topic); });
  }

  MakeDecoder decoders(const FormatReading& wanted, OperatorContext& context) const override {
    const PickedColumns picked(wanted.columns, wanted.upsert_key.value_or(ColumnList()), 0);
    Fields fields;
    for (const std::uint32_t column : picked.columns()) fields.push_back(wanted.fields[column]);
    const ChangelogEnvelope* const envelope = format_.envelope;
    const auto layout = std::make_shared<const RowLayout>(envelope != nullptr ? envelope_fields(*envelope, fields) : fields);
    const auto reading = std::make_shared<SharedReading>(SharedReading{picked, wanted.upsert_key, layout, format_.codec()});
    if (reading->upsert_key) {
      for (std::uint32_t& column : *reading->upsert_key) column = picked.place_of(column);
    }
    reading->parsers = reading->codec->parsers({.part = part_, .type = {layout, &layout->record()}}, context);
    return [reading, envelope](const std::string& place, const std::string& topic) -> std::unique_ptr<RowDecoder> {
      if (envelope != nullptr) return std::make_unique<CodecChangeDecoder>(reading, place, topic, *envelope);
      return std::make_unique<CodecRowDecoder>(reading, place, topic);
    };
  }
  std::unique_ptr<RowEncoder> topic_encoder(const Fields& fields, const std::string& topic) const override {
    return std::make_unique<CodecRowEncoder>(format_, fields, topic, part_);
  }

 private:
  template <class Check>
  void check(const Check& run) const {
    try {
      run();
    } catch (const TableError&) {
      throw;
    } catch (const PermanentFailure& failure) {
      throw TableError("the format '" + name_ + "' cannot be used: " + in_table_terms(failure));
    }
  }

  std::string name_;
  MessagePart part_;
  bool skips_;
  CodecFormat format_;
};

}  // namespace

PayloadFormatPtr codec_format(const FormatRequest& request, CodecFormat format) {
  if (request.fields.empty()) throw TableError("the format '" + request.name + "' needs a column");
  return std::make_shared<CodecPayloadFormat>(request, std::move(format));
}

Fields envelope_fields(const ChangelogEnvelope& envelope, const Fields& row) {
  return {{std::string(envelope.old_member), DataType::row(row)},
          {std::string(envelope.new_member), DataType::row(row)},
          {std::string(envelope.operation_member), DataType::of(TypeId::VarChar)}};
}

DataType without_null_elements(DataType type) {
  for (Field& field : type.fields) field.type = without_null_elements(std::move(field.type));
  if (type.id == TypeId::Array) {
    type.fields.front().type.nullable = false;
  } else if (type.id == TypeId::Map || type.id == TypeId::Multiset) {
    for (Field& side : type.fields.front().type.fields) side.type.nullable = false;
  }
  return type;
}

}  // namespace weir::rows
