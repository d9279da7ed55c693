#include <weir/registry/schema_parsers.hpp>

#include <future>
#include <thread>

#include <weir/connectors/server_wait.hpp>

namespace weir {
namespace {

using Steady = std::chrono::steady_clock;

constexpr std::size_t kMostSchemas = 1'000;  // kept; messages of other formats may name any number of them
constexpr std::size_t kGuidBytes = 16;
constexpr Duration kTurnPause{10};      // of a thread that waits for another one's request
constexpr Duration kNewJobFor{10'000};  // later a registry that cannot be reached is waited for
constexpr Duration kMissHoldsFor{1'000};

/// The schemas that one task knows, and the thread that fetches more. For the task's thread.
class TaskSchemas {
 public:
  /// A registry's replica may learn of a schema late, so one that is missing is asked for again: after 1, 2, 4, … messages, or a second.
  struct Known {
    std::optional<RegisteredSchema> schema;
    std::unique_ptr<BodyReader> reader;  // made for the first message
    std::string problem;
    std::uint64_t misses = 0;       // messages
    std::uint64_t misses_then = 0;  // when the registry last answered
    Steady::time_point answered;

    bool holds() const {
      return schema || misses == misses_then || (misses <= 2 * misses_then && Steady::now() < answered + kMissHoldsFor);
    }
  };

  TaskSchemas(std::shared_ptr<CodecSetup> setup, OperatorContext& context)
      : setup_(std::move(setup)),
        registry_(setup_->options, stop_),
        waker_(context.waker()),
        wait_(context),
        waits_from_(Steady::now() + (is_first_start(context) ? kNewJobFor : Duration(0))) {}
  ~TaskSchemas() { stop_.raise(); }
  TaskSchemas(const TaskSchemas&) = delete;
  TaskSchemas& operator=(const TaskSchemas&) = delete;

  const CodecSetup& setup() const { return *setup_; }

  /// Null until the registry has answered; the task is woken then. The result holds until the next call.
  Known* find(const SchemaKey& key) {
    if (answer_.valid() && answer_.wait_for(Duration(0)) == std::future_status::ready) take_answer();
    if (const auto known = known_.find(key); known != known_.end() && known->second.holds()) return &known->second;
    if (!answer_.valid()) ask(key);
    return nullptr;
  }

 private:
  void take_answer() {
    Result<RegisteredSchema> answer = answer_.get();
    if (known_.size() == kMostSchemas) known_.clear();
    Known& known = known_[asked_];
    if (answer) known.schema = std::move(*answer);
    known.problem = answer ? "" : answer.error().message;
    known.misses_then = known.misses;
    known.answered = Steady::now();
    waker_();  // for the partitions that were looked at before this one
  }

  void ask(const SchemaKey& key) {
    std::promise<Result<RegisteredSchema>> answer;
    asked_ = key;
    answer_ = answer.get_future();
    asking_ = std::jthread([this, key, answer = std::move(answer)]() mutable {
      const auto may_wait = [this] { return Steady::now() >= waits_from_; };
      if (auto failure = wait_.keep_trying(stop_, [&] { answer.set_value(fetch(key)); }, may_wait)) answer.set_exception(failure);
      waker_();
    });
  }

  /// For the asking thread.
  Result<RegisteredSchema> fetch(const SchemaKey& key) {
    try {
      auto schema = setup_->fetched.get(key, registry_, stop_);
      waits_from_ = {};
      wait_.end();
      return schema;
    } catch (const RegistryBusy&) {
      waits_from_ = {};
      throw;
    }
  }

  const std::shared_ptr<CodecSetup> setup_;  // owned with the codec
  StopSignal stop_;
  SchemaRegistry registry_;
  const Waker waker_;
  ServerWait wait_;
  Steady::time_point waits_from_;
  std::map<SchemaKey, Known> known_;
  SchemaKey asked_;
  std::future<Result<RegisteredSchema>> answer_;
  std::jthread asking_;
};

class SchemaParser final : public CodecParser {
 public:
  SchemaParser(std::shared_ptr<TaskSchemas> schemas, CodecReading reading, std::string place, const std::string& topic)
      : reading_(std::move(reading)),
        schemas_(std::move(schemas)),
        place_(std::move(place)),
        key_{schemas_->setup().subject(topic, reading_.part)} {}

  const char* schema_header() const override { return schema_header_of(reading_.part); }
  void set_schema_header(std::optional<std::string_view> header) override { header_ = header; }

  bool ready(std::string_view message) override {
    head_bytes_ = read_head(header_.value_or(message));
    known_ = head_bytes_ == 0 ? nullptr : schemas_->find(key_);
    return head_bytes_ == 0 || known_ != nullptr;
  }

  std::optional<FormatError> parse(const Row& row, const ValueType& type, void* records) override {
    if (known_ == nullptr && header_) return error(row, 0, "its header " + std::string(schema_header()) + " names no schema");
    if (known_ == nullptr)
      return error(row, 0, "the message does not begin with a zero byte and the id of its schema: " + quoted_excerpt(row.text));
    if (!known_->reader && known_->problem.empty()) make_reader(reading_.type ? *reading_.type : *type.element);
    if (!known_->reader) {
      ++known_->misses;
      return error(row, 1, known_->problem);
    }
    const std::string_view indexes = header_ ? header_->substr(head_bytes_) : "";
    std::string_view body = header_ ? row.text : row.text.substr(head_bytes_);
    if (!indexes.empty()) body = joined_.assign(indexes).append(body);
    std::optional<BodyFault> fault;
    type.add(records, [&](void* record) {
      fault = known_->reader->read(body, record);
      return !fault;
    });
    if (const std::string warning = known_->reader->take_warning(); !warning.empty()) warning_ = {at(row), warning};
    if (!fault) return std::nullopt;
    FormatError located = error(row, std::max(fault->at + row.text.size(), body.size()) - body.size(), fault->text);
    located.details = fault->details;
    return located;
  }

  FormatWarning pop_warning() override { return std::exchange(warning_, {}); }

 private:
  /// Its size; 0 if it is none.
  std::size_t read_head(std::string_view head) {
    key_.id = 0;
    key_.guid.clear();
    if (header_ && head.size() > kGuidBytes && head.front() == '\1') {
      key_.guid = head.substr(1, kGuidBytes);
      return 1 + kGuidBytes;
    }
    if (head.size() < kSchemaHeadBytes || head.front() != '\0') return 0;
    for (const char byte : head.substr(0, kSchemaHeadBytes)) key_.id = key_.id << 8 | static_cast<unsigned char>(byte);
    return kSchemaHeadBytes;
  }

  void make_reader(const ValueType& type) {
    const CodecSetup& setup = schemas_->setup();
    if (const Result<void> checked = setup.check_type(*known_->schema); !checked) {
      known_->problem = checked.error().message;
      return;
    }
    auto reader = setup.format.reader(*known_->schema, type, {reading_.time_unit, setup.options.missing_fields, setup.options.name_field});
    if (reader) known_->reader = std::move(*reader);
    else known_->problem = reader.error().message;
  }

  std::string at(const Row& row) const { return place_ + ":" + std::to_string(row.begin.line); }
  FormatError error(const Row& row, std::size_t byte, const std::string& text) const {
    return FormatError::at(at(row) + ":" + std::to_string(byte + 1), text, row.begin.line, byte + 1);
  }

  const CodecReading reading_;
  const std::shared_ptr<TaskSchemas> schemas_;  // owned by the task's parsers
  const std::string place_;
  // Of the message that ready() has seen last:
  SchemaKey key_;
  std::optional<std::string_view> header_;
  std::size_t head_bytes_ = 0;
  TaskSchemas::Known* known_ = nullptr;

  std::string joined_;
  FormatWarning warning_;
};

}  // namespace

std::optional<RegisteredSchema> FetchedSchemas::find(const SchemaKey& key) {
  const std::lock_guard lock(mutex_);
  const auto found = schemas_.find(key);
  return found == schemas_.end() ? std::nullopt : std::optional(found->second);
}

Result<RegisteredSchema> FetchedSchemas::get(const SchemaKey& key, SchemaRegistry& registry, const StopSignal& stop) {
  while (asking_.exchange(true)) {
    if (auto schema = find(key)) return *std::move(schema);
    if (!stop.sleep(kTurnPause)) throw Failure("the task ends");
  }
  const auto end_turn = [](std::atomic<bool>* asking) { *asking = false; };
  const std::unique_ptr<std::atomic<bool>, decltype(end_turn)> turn(&asking_, end_turn);
  if (auto schema = find(key)) return *std::move(schema);
  Result<RegisteredSchema> schema = registry.fetch(key);
  const std::lock_guard lock(mutex_);
  if (schemas_.size() == kMostSchemas) schemas_.clear();
  if (schema) schemas_.emplace(key, *schema);
  return schema;
}

std::string CodecSetup::subject(const std::string& topic, MessagePart part) const {
  if (options.subject.empty()) return topic + (part == MessagePart::Key ? "-key" : "-value");
  std::string name = options.subject;
  const std::size_t at = name.find(kTopicInSubject);
  return at == std::string::npos ? name : name.replace(at, kTopicInSubject.size(), topic);
}

Result<void> CodecSetup::check_type(const RegisteredSchema& schema) const {
  if (schema.type.empty() || schema.type == format.type) return {};
  return Error{"the schema is of type " + quoted_excerpt(schema.type) + ", and the codec is " + std::string(format.function)};
}

MakeCodecParser schema_parsers(std::shared_ptr<CodecSetup> setup, const CodecReading& reading, OperatorContext& context) {
  return [schemas = std::make_shared<TaskSchemas>(std::move(setup), context), reading](const std::string& place, const std::string& topic) {
    return std::make_unique<SchemaParser>(schemas, reading, place, topic);
  };
}

}  // namespace weir
