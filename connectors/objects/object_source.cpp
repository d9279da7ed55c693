#include <weir/objects/object_source.hpp>

#include <algorithm>
#include <cstring>

#include <weir/base/hash.hpp>
#include <weir/connectors/stream_text.hpp>
#include <weir/connectors/text_rows.hpp>
#include <weir/connectors/warning.hpp>
#include <weir/dataflow/ordered_splits.hpp>
#include <weir/objects/object_prefetcher.hpp>

namespace weir {
namespace {

/// The parser of messages takes any text, also a line that was cut.
class WholeLines final : public RowParser {
 public:
  WholeLines(std::string split, std::unique_ptr<RowParser> parser) : split_(std::move(split)), parser_(std::move(parser)) {}

  std::optional<FormatError> parse(const Row& row, const ValueType& type, void* records) override {
    return row.cut ? row_too_long(split_, row) : parser_->parse(row, type, records);
  }
  FormatWarning pop_warning() override { return parser_->next_warning(); }

 private:
  const std::string split_;
  const std::unique_ptr<RowParser> parser_;
};

struct RowReading {
  std::unique_ptr<AnyScanner> scanner;
  std::unique_ptr<RowParser> parser;
};

RowReading row_reading(const ObjectReading& reading, const std::string& split, const ValueType& record) {
  auto parser = make_message_parser(split, record, reading.format);  // refuses records that do not fit the format
  switch (reading.format.format) {
    case RowFormat::Json: return {make_json_scanner({}), std::move(parser)};
    case RowFormat::Text:
      return {any_scanner([](FilePosition start) { return TextFormat().scanner(start); }),
              std::make_unique<WholeLines>(split, std::move(parser))};
    case RowFormat::Csv: break;
  }
  const CsvOptions csv{.delimiter = reading.format.delimiter, .header = reading.header, .time_unit = reading.format.time_unit};
  return {make_csv_scanner(with_notation(csv, reading.format.notation)),
          std::make_unique<CsvRowParser>(split, record, csv, reading.format.notation)};
}

/// Gives the bytes of one block while the next one is fetched.
class ObjectBytes final : public ByteInput {
 public:
  using Learn = std::function<void(const ObjectVersion&)>;

  /// Without a `version` the first block decides, and `learn` hears of it.
  ObjectBytes(SharedBlock first, std::optional<ObjectVersion> version, Learn learn, ObjectFetcher& fetcher)
      : split_(first->split), version_(std::move(version)), learn_(std::move(learn)), fetcher_(fetcher), next_(std::move(first)) {}

  Bytes at(std::uint64_t offset, std::size_t most) override {
    if (!block_ || offset < block_->offset || offset >= block_->offset + block_->bytes.size()) {
      if (block_ && offset == version_->bytes) return {};
      if (!next_ || next_->offset != offset) next_ = fetcher_.fetch({split_, offset, version_});
      if (!fetcher_.has_fetched(*next_)) return {.wait = ReadResult::cannot_read()};
      take_block();
    }
    return {std::string_view(block_->bytes).substr(offset - block_->offset, most)};
  }

 private:
  void take_block() {
    block_ = std::exchange(next_, nullptr);
    if (!version_) learn_(version_.emplace(*block_->version));
    if (block_->offset > version_->bytes) {  // checkpoints of an older Weir have no version
      throw PermanentFailure(split_ + " was changed while it was read, at byte " + std::to_string(block_->offset) +
                             "; restore it or start over");
    }
    const std::uint64_t end = block_->offset + block_->bytes.size();
    if (end < version_->bytes) next_ = fetcher_.fetch({split_, end, version_});
  }

  const std::string split_;
  std::optional<ObjectVersion> version_;
  const Learn learn_;
  ObjectFetcher& fetcher_;
  SharedBlock block_;
  SharedBlock next_;  // null behind the last one
};

}  // namespace

ObjectSplits::ObjectSplits(ObjectReading reading) : reading_(std::move(reading)) {
  if (reading_.side_by_side == 0) throw PermanentFailure("a source must read at least 1 object at a time (side_by_side)");
  if (reading_.look_every && *reading_.look_every <= Duration(0)) throw PermanentFailure("look_every must be longer than 0");
}

ObjectSplits::~ObjectSplits() = default;

void ObjectSplits::begin(OperatorContext& context, std::vector<std::string> known) {
  context_ = &context;
  if (context.metrics() != nullptr) context.metrics()->show_peer(reading_.server.root);
  read_ = &context.state().list<ReadObject>("versions", ChunkKind::Union);
  for (const ReadObject& object : *read_) seen_.insert(number_of(object.split));
  std::erase_if(*read_, [&](const ReadObject& object) { return number_of(object.split) % context.parallelism() != context.task(); });
  for (std::size_t i = 0; i < read_->size(); ++i) index_.emplace((*read_)[i].split, i);
  fetcher_ = std::make_unique<ObjectFetcher>(reading_, std::move(known), context);
  prefetcher_ = std::make_unique<ObjectPrefetcher>(*fetcher_);
}

std::uint64_t ObjectSplits::number_of(const std::string& split) const { return hash_bytes(split); }

bool ObjectSplits::can_discover() const { return fetcher_->is_up_to_date(); }

std::uint64_t ObjectSplits::read_version_of(const std::string& split) const {
  const auto known = index_.find(split);
  return known == index_.end() ? 0 : hash_bytes((*read_)[known->second].version.tag);
}

std::vector<std::string> ObjectSplits::found(const std::function<bool(const std::string&)>& is_read) {
  warn_of_changes();
  std::vector<std::string> splits = fetcher_->splits();
  if (is_read) std::erase_if(splits, std::not_fn(is_read));
  expect(splits);
  return splits;
}

/// Predicts the order in which the task opens its splits. A wrong prediction costs only requests.
void ObjectSplits::expect(const std::vector<std::string>& splits) {
  const auto* const ordered = dynamic_cast<const OrderedSplits*>(this);
  const bool in_order = ordered != nullptr && ordered->reads_in_order();
  std::vector<std::string> own;
  for (const std::string& split : splits) {
    const std::uint64_t number = number_of(split);
    if ((in_order ? 0 : number % context_->parallelism()) == context_->task() && seen_.insert(number).second) own.push_back(split);
  }
  if (in_order) std::ranges::sort(own, [](const std::string& a, const std::string& b) { return ::strverscmp(a.c_str(), b.c_str()) < 0; });
  for (std::string& split : own) prefetcher_->expect(std::move(split));
}

SharedBlock ObjectSplits::first_block(ObjectBlock wanted) { return prefetcher_->open(std::move(wanted)); }

void ObjectSplits::warn_of_changes() {
  for (const ReadObject& object : *read_) {
    const ObjectVersion listed = fetcher_->listed_version(object.split);
    if (listed.tag.empty() || object.version.tag.empty()) continue;
    const bool replaced = listed.tag != object.version.tag;
    if (!replaced && listed.bytes <= object.version.bytes) continue;
    if (std::exchange(told_[object.split], listed.tag) == listed.tag) continue;
    warn(context_->name(), object.split + (replaced ? " was replaced" : " has grown") +
                               " after it was opened, and is not read again; give new rows a new name");
    if (context_->metrics() == nullptr) continue;
    const auto cell = context_->metrics()->metric({"changed_objects", MetricKind::Counter, 0, 0, {}, {}, {}});
    cell->add(cell->count, std::uint64_t{1});
  }
}

SplitLag ObjectSplits::unread_bytes(const std::string& split, const SplitPosition& at) const {
  const std::optional<std::uint64_t> size = fetcher_->listed_bytes(split);
  const auto read = static_cast<std::uint64_t>(at.offset);
  if (!size || read > *size) return {.bounded = !reading_.look_every};
  return {.bytes = *size - read, .bounded = !reading_.look_every};
}

void ObjectSplits::remember(const std::string& split, const ObjectVersion& version) {
  const auto [at, is_new] = index_.try_emplace(split, read_->size());
  if (is_new) read_->push_back({split, version});
  else (*read_)[at->second].version = version;
  told_[split] = fetcher_->listed_version(split).tag;  // the listing may be older than the bytes
  if (told_[split].empty() || told_[split] == version.tag) told_.erase(split);
}

std::unique_ptr<UntypedReader> ObjectSplits::open_object(const std::string& split, const SplitPosition& from, const ValueType& record) {
  RowReading rows = row_reading(reading_, split, record);
  return open_object(split, from, std::move(rows.scanner), std::move(rows.parser));
}

std::unique_ptr<UntypedReader> ObjectSplits::open_object(const std::string& split, const SplitPosition& from,
                                                         std::unique_ptr<AnyScanner> scanner, std::unique_ptr<RowParser> parser) {
  const auto known = from.offset > 0 ? index_.find(split) : index_.end();
  const auto stored = known == index_.end() ? std::nullopt : std::optional((*read_)[known->second].version);
  auto bytes = std::make_unique<ObjectBytes>(
      first_block({split, 0, stored}), stored, [this, split](const ObjectVersion& version) { remember(split, version); }, *fetcher_);
  return std::make_unique<TextRows>(
      TextRows::Start{.name = split,
                      .from = from,
                      .text = std::make_unique<StreamText>(TextOrigin{.name = split, .content = parser->content()}, std::move(bytes)),
                      .scanner = std::move(scanner),
                      .parser = std::move(parser),
                      .errors = reading_.errors},
      *context_);
}

}  // namespace weir
