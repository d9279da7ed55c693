#include <weir/avro/avro.hpp>

#include <future>
#include <map>
#include <thread>

#include <weir/avro/avro_reading.hpp>
#include <weir/avro/avro_writing.hpp>
#include <weir/avro/schema_registry.hpp>
#include <weir/connectors/server_wait.hpp>

namespace weir {
namespace {

constexpr std::size_t kHeadBytes = 5;
constexpr std::size_t kMostSchemas = 1'000;  // kept per partition; messages that are not Avro may name any number of them

std::optional<std::uint32_t> schema_id(std::string_view message) {
  if (message.size() < kHeadBytes || message.front() != '\0') return std::nullopt;
  std::uint32_t id = 0;
  for (const char byte : message.substr(0, kHeadBytes)) id = id << 8 | static_cast<unsigned char>(byte);
  return id;
}

class AvroParser final : public CodecParser {
 public:
  AvroParser(const AvroOptions& options, std::string place, OperatorContext& context)
      : registry_(options), place_(std::move(place)), waker_(context.waker()), wait_(context), may_wait_(!is_first_start(context)) {}
  ~AvroParser() override { stop_.raise(); }

  bool ready(std::string_view message) override {
    const auto id = schema_id(message);
    if (!id) return true;
    if (schemas_.contains(*id) && !forget_if_missing(*id)) return true;
    if (!answer_.valid()) ask(*id);
    if (answer_.wait_for(Duration(0)) != std::future_status::ready) return false;
    if (schemas_.size() == kMostSchemas) {
      schemas_.clear();
      misses_.clear();
    }
    if (!schemas_.emplace(asked_, answer_.get()).first->second) misses_[asked_].answered();
    return asked_ == *id || ready(message);
  }

  std::optional<FormatError> parse(const Row& row, const ValueType& type, void* records) override {
    const auto error = [&](std::size_t at, const std::string& text) {
      return FormatError{place_ + ":" + std::to_string(row.begin.line) + ":" + std::to_string(at + 1) + ": " + text, row.begin.line,
                         at + 1};
    };
    const auto id = schema_id(row.text);
    if (!id) return error(0, "the message does not begin with a zero byte and the id of its schema: " + quoted_excerpt(row.text));
    const Result<AvroSchema>& schema = schemas_.at(*id);
    if (!schema) {
      ++misses_[*id].messages;
      return error(1, schema.error().message);
    }
    std::optional<AvroFault> fault;
    type.add(records, [&](void* record) {
      fault = read_avro(row.text.substr(kHeadBytes), *schema, *type.element, record);
      return !fault;
    });
    return fault ? std::optional(error(kHeadBytes + fault->at, fault->text)) : std::nullopt;
  }

 private:
  /// A registry's replica may learn of a schema late, so one that is missing is asked for again: after 1, 2, 4, … messages, or a second.
  struct Miss {
    std::uint64_t messages = 0;
    std::uint64_t ask_at = 0;  // that count
    std::chrono::steady_clock::time_point ask_by;

    void answered() {
      ask_at = 2 * messages + 1;
      ask_by = std::chrono::steady_clock::now() + std::chrono::seconds(1);
    }
  };

  bool forget_if_missing(std::uint32_t id) {
    if (misses_.empty() || schemas_.at(id)) return false;
    const Miss& miss = misses_[id];
    return (miss.messages >= miss.ask_at || std::chrono::steady_clock::now() >= miss.ask_by) && schemas_.erase(id) > 0;
  }

  void ask(std::uint32_t id) {
    std::promise<Result<AvroSchema>> answer;
    asked_ = id;
    answer_ = answer.get_future();
    asking_ = std::jthread([this, id, answer = std::move(answer)]() mutable {
      const auto fetch = [&] {
        auto schema = registry_.fetch(id, stop_);
        may_wait_ = true;
        wait_.end();
        answer.set_value(std::move(schema));
      };
      if (auto failure = wait_.keep_trying(stop_, fetch, [this] { return may_wait_; })) answer.set_exception(failure);
      waker_();
    });
  }

  const SchemaRegistry registry_;
  const std::string place_;
  const Waker waker_;
  StopSignal stop_;
  ServerWait wait_;
  bool may_wait_;
  std::map<std::uint32_t, Result<AvroSchema>> schemas_;
  std::map<std::uint32_t, Miss> misses_;
  std::uint32_t asked_ = 0;
  std::future<Result<AvroSchema>> answer_;
  std::jthread asking_;
};

class AvroEncoder final : public CodecEncoder {
 public:
  AvroEncoder(const AvroOptions& options, const std::string& topic, const ValueType& value)
      : registry_(options),
        subject_(options.subject.empty() ? topic + "-value" : options.subject),
        schema_(avro_schema_text(value, options.name)),
        type_(value) {}

  void prepare(const StopSignal& stop) override {
    if (!ready()) id_ = registry_.add(subject_, schema_, stop);
  }
  bool ready() const override { return id_ >= 0; }
  void append(std::string& out, const void* value) const override {
    const std::int64_t id = id_;
    for (int shift = 32; shift >= 0; shift -= 8) out += static_cast<char>(id >> shift);
    append_avro(out, type_, value);
  }

 private:
  const SchemaRegistry registry_;
  const std::string subject_;
  const std::string schema_;
  const ValueType& type_;
  std::atomic<std::int64_t> id_{-1};
};

class AvroCodec final : public MessageCodec {
 public:
  explicit AvroCodec(AvroOptions options) : options_(std::move(options)) {}

  std::unique_ptr<CodecParser> make_parser(std::string place, OperatorContext& context) const override {
    return std::make_unique<AvroParser>(options_, std::move(place), context);
  }
  std::unique_ptr<CodecEncoder> make_encoder(const std::string& topic, const ValueType& value) const override {
    return std::make_unique<AvroEncoder>(options_, topic, value);
  }

 private:
  AvroOptions options_;
};

}  // namespace

SharedCodec avro(AvroOptions options) { return std::make_shared<AvroCodec>(std::move(options)); }

}  // namespace weir
