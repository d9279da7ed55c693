#include <weir/connectors/connector_terms.hpp>
#include <weir/registry/schema_parsers.hpp>

namespace weir {
namespace {

std::string head_of(std::uint64_t id) {
  std::string head;
  for (int shift = 32; shift >= 0; shift -= 8) head += static_cast<char>(id >> shift);
  return head;
}

/// A schema that the user gives may have been registered in other words, or by someone who alone may register.
Result<std::uint32_t> id_of(const SchemaOptions& options, SchemaRegistry& registry, const std::string& subject,
                            const std::string& registration) {
  if (options.use != SchemaUse::Register || !options.schema.empty()) {
    Result<std::uint32_t> found = registry.look_up(subject, registration);
    if (found || options.use != SchemaUse::Register) return found;
  }
  return registry.add(subject, registration);
}

class SchemaEncoder final : public CodecEncoder {
 public:
  SchemaEncoder(std::shared_ptr<CodecSetup> setup, const CodecWriting& writing)
      : setup_(std::move(setup)), subject_(setup_->subject(writing.topic, writing.part)), type_(writing.value) {
    const SchemaOptions& options = setup_->options;
    registry_urls(options);
    defers_ = writing.topics_by_record && (options.subject.empty() || options.subject.find(kTopicInSubject) != std::string::npos);
    if (options.use != SchemaUse::Newest) {
      if (options.version)
        throw PermanentFailure("a codec's .version is that of its subject's schema; set " + term::kNewestSchema.text(),
                               term::kNewestSchema);
      text_ = options.schema.empty() ? setup_->format.schema_of(type_, options) : options.schema;
      registration_ = registration_of(setup_->format.type, text_, options.references);
    } else if (!options.schema.empty()) {
      throw PermanentFailure("with SchemaUse::Newest a sink writes by its subject's schema; leave out .schema, or use SchemaUse::LookUp");
    } else if (defers_) {
      throw PermanentFailure("with .topic_field all topics are written by one schema; set the codec's .subject or .schema");
    }
  }

  void prepare(const StopSignal& stop) override {
    if (ready()) return;
    const SchemaOptions& options = setup_->options;
    SchemaRegistry registry(options, stop);
    const bool is_fetched = options.use == SchemaUse::Newest;
    const RegisteredSchema schema = is_fetched ? or_fail_permanently(registry.fetch(subject_, options.version))
                                               : RegisteredSchema{text_, or_fail_permanently(registry.imports(options.references))};
    make_writer(schema);  // first, so that no schema is registered that the records do not fit
    if (defers_) head_ = head_of(0);
    else head_ = head_of(is_fetched ? schema.id : or_fail_permanently(id_of(options, registry, subject_, registration_)));
    ready_ = true;
  }
  bool ready() const override { return ready_; }
  void append(std::string& out, const void* value) const override { writer_(out.append(head_), value); }
  std::string deferred() const override { return defers_ ? registration_ : ""; }

 private:
  void make_writer(const RegisteredSchema& schema) {
    try {
      if (const Result<void> checked = setup_->check_type(schema); !checked) throw PermanentFailure(checked.error());
      writer_ = setup_->format.writer(schema, type_, setup_->options);
    } catch (const PermanentFailure& misfit) {
      const std::string which = text_.empty() ? "schema " + std::to_string(schema.id) + " of subject '" + subject_ + "'" : "their schema";
      throw PermanentFailure("the records cannot be written by " + which + ": " + misfit.what(), misfit.details());
    }
  }

  const std::shared_ptr<CodecSetup> setup_;  // owned with the codec
  const std::string subject_;
  const ValueType& type_;
  bool defers_ = false;  // the id is that of the subject of each message's topic
  std::string text_;     // of the schema, unless it is the subject's
  std::string registration_;
  std::string head_;  // this and the writer are set before `ready_`
  BodyWriter writer_;
  std::atomic<bool> ready_{false};
};

class RegistryCodec final : public MessageCodec {
 public:
  RegistryCodec(SchemaOptions options, const SchemaFormat& format) : setup_(std::make_shared<CodecSetup>(std::move(options), format)) {}

  std::unique_ptr<CodecParser> make_parser(std::string place, OperatorContext& context) const override {
    return parsers({}, context)(place, place.substr(0, place.rfind('/')));
  }
  std::unique_ptr<CodecEncoder> make_encoder(const std::string& topic, const ValueType& value) const override {
    return encoder({topic, value});
  }
  MakeCodecParser parsers(const CodecReading& reading, OperatorContext& context) const override {
    return schema_parsers(setup_, reading, context);
  }
  std::unique_ptr<CodecEncoder> encoder(const CodecWriting& writing) const override {
    return std::make_unique<SchemaEncoder>(setup_, writing);
  }
  Result<std::string> deferred_head(const DeferredHead& head, const StopSignal& stop) const override {
    SchemaRegistry registry(setup_->options, stop);
    const Result<std::uint32_t> id = id_of(setup_->options, registry, setup_->subject(head.topic, head.part), head.deferred);
    return id ? Result<std::string>(head_of(*id)) : id.error();
  }

 private:
  const std::shared_ptr<CodecSetup> setup_;  // owned with the parsers and encoders
};

}  // namespace

SharedCodec registry_codec(SchemaOptions options, const SchemaFormat& format) {
  return std::make_shared<RegistryCodec>(std::move(options), format);
}

}  // namespace weir
