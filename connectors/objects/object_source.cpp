#include <weir/objects/object_source.hpp>

#include <weir/base/hash.hpp>
#include <weir/connectors/text_scan.hpp>
#include <weir/connectors/warning.hpp>
#include <weir/objects/object_fetcher.hpp>

namespace weir {
namespace {

struct RowReading {
  std::unique_ptr<AnyScanner> scanner;
  std::unique_ptr<RowParser> parser;
};

RowReading row_reading(const ObjectReading& reading, const std::string& split, const ValueType& record) {
  auto parser = make_message_parser(split, record, reading.format);  // refuses records that do not fit the format
  switch (reading.format.format) {
    case RowFormat::Json: return {make_json_scanner({}), std::move(parser)};
    case RowFormat::Text: return {any_scanner([](FilePosition start) { return TextFormat().scanner(start); }), std::move(parser)};
    case RowFormat::Csv: break;
  }
  const CsvOptions csv{.delimiter = reading.format.delimiter, .header = reading.header, .time_unit = reading.format.time_unit};
  return {make_csv_scanner(csv), std::make_unique<CsvRowParser>(split, record, csv)};
}

/// Reads the rows of one block while the next one is fetched.
class ObjectRows final : public UntypedReader {
 public:
  struct Start {
    std::string split;
    FilePosition from;
    RowReading rows;
    BadRowOptions errors;
  };

  ObjectRows(Start start, ObjectFetcher& fetcher, OperatorContext& context)
      : split_(std::move(start.split)),
        source_(context.name()),
        from_(start.from),
        scanner_(std::move(start.rows.scanner)),
        parser_(std::move(start.rows.parser)),
        bad_rows_(split_, start.errors, context),
        fetcher_(fetcher),
        before_header_(parser_->expects_header()) {
    start_at(before_header_ ? FilePosition{} : from_);
  }

  ReadResult read(AnyBatch& batch, const ValueType& type, void* records, std::size_t max_records) override {
    std::size_t rows = 0;
    for (std::optional<Row> row; rows < max_records && (row = next_row()); ++rows) {
      if (batch.size() == 0) batch.origin.position = static_cast<std::int64_t>(row->begin.line);
      if (before_header_) bind(*row);
      else if (const auto error = parse(*row, type, records); error && !error->empty) leave_out(*row, *error);
    }
    bad_rows_.flush();
    if (const std::string warning = parser_->take_warning(); !warning.empty()) warn(source_, warning);
    if (rows > 0) return ReadResult::more();
    return at_end_ ? ReadResult::end() : ReadResult{ReadResult::State::Wait, {}};
  }

  SplitPosition position() const override {
    const FilePosition at = before_header_ ? from_ : scanner_->position();
    return {static_cast<std::int64_t>(at.offset), static_cast<std::int64_t>(at.line)};
  }

 private:
  void bind(const Row& header) {
    if (const auto error = parser_->bind(header)) throw PermanentFailure(error->message);
    before_header_ = false;
    if (from_.offset > 0) start_at(from_);
  }

  std::optional<FormatError> parse(const Row& row, const ValueType& type, void* records) {
    if (row.cut && type.element->kind == Kind::Text) return row_too_long(split_, row);  // the parser of text takes anything
    return parser_->parse(row, type, records);
  }

  /// Of a row with a quote that is not closed only the first line is bad; see bad_rows.hpp.
  void leave_out(Row row, const FormatError& error) {
    const std::size_t line_end = error.swallows_lines ? row.text.find('\n') : std::string_view::npos;
    row.text = row.text.substr(0, line_end);
    bad_rows_.handle(row, error);
    if (line_end != std::string_view::npos) start_at({row.begin.offset + line_end + 1, row.begin.line + 1});
  }

  void start_at(const FilePosition& position) {
    scanner_->start_at(position);
    at_end_ = false;
    if (block_ && position.offset >= block_->offset && position.offset <= block_->offset + block_->bytes.size())
      return scanner_->feed(std::string_view(block_->bytes).substr(position.offset - block_->offset));
    block_ = nullptr;
    next_ = fetcher_.fetch({split_, position.offset});
  }

  /// Empty at the end, and while the next block is on its way.
  std::optional<Row> next_row() {
    while (true) {
      if (auto row = scanner_->next()) {
        row->not_utf8 = !ascii_ && !is_utf8(row->text);
        return row;
      }
      if (at_end_ || (next_ && !fetcher_.has_fetched(*next_))) return std::nullopt;
      at_end_ = !next_;
      if (at_end_) scanner_->finish();
      else take_block();
    }
  }

  void take_block() {
    block_ = std::exchange(next_, nullptr);
    const std::uint64_t end = block_->offset + block_->bytes.size();
    if (end < block_->object_bytes) next_ = fetcher_.fetch({split_, end, block_->object_bytes});
    if (!parser_->checks_utf8()) ascii_ = ascii_ && is_ascii(block_->bytes);
    scanner_->feed(block_->bytes);
  }

  const std::string split_;
  const std::string source_;
  const FilePosition from_;
  std::unique_ptr<AnyScanner> scanner_;
  std::unique_ptr<RowParser> parser_;
  BadRowHandler bad_rows_;
  ObjectFetcher& fetcher_;
  SharedBlock block_;
  SharedBlock next_;  // null behind the last one
  bool before_header_;
  bool at_end_ = false;
  bool ascii_ = true;  // all blocks so far: then their rows need not be looked at one by one
};

}  // namespace

ObjectSplits::ObjectSplits(ObjectReading reading) : reading_(std::move(reading)) {
  if (reading_.side_by_side == 0) throw PermanentFailure("a source must read at least 1 object side by side");
  if (reading_.look_every && *reading_.look_every <= Duration(0)) throw PermanentFailure("look_every must be longer than 0");
}

ObjectSplits::~ObjectSplits() = default;

void ObjectSplits::begin(OperatorContext& context, std::vector<std::string> known) {
  context_ = &context;
  fetcher_ = std::make_unique<ObjectFetcher>(reading_, std::move(known), context);
}

std::uint64_t ObjectSplits::number_of(const std::string& split) const { return hash_bytes(split); }

std::vector<std::string> ObjectSplits::found() const { return fetcher_->splits(); }

std::unique_ptr<UntypedReader> ObjectSplits::open_object(const std::string& split, const SplitPosition& from, const ValueType& record) {
  FilePosition position;
  if (from.offset > 0) position = {static_cast<std::uint64_t>(from.offset), static_cast<std::uint64_t>(from.record)};
  return std::make_unique<ObjectRows>(ObjectRows::Start{split, position, row_reading(reading_, split, record), reading_.errors}, *fetcher_,
                                      *context_);
}

}  // namespace weir
