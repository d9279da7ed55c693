#include <weir/protobuf/plain_protobuf.hpp>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

#include <google/protobuf/descriptor.pb.h>

#include <weir/protobuf/library.hpp>
#include <weir/protobuf/proto_writing.hpp>

namespace weir {
namespace proto {
namespace {

std::string content_of(const std::filesystem::path& file) {
  std::error_code ignored;
  std::ifstream input(file, std::ios::binary);
  if (!input || std::filesystem::is_directory(file, ignored)) throw Failure("the file " + file.string() + " cannot be opened");
  std::ostringstream content;
  content << input.rdbuf();
  return std::move(content).str();
}

/// Loads the files of a schema, and finds a message in them. Its functions throw Failure.
class SchemaFiles {
 public:
  SchemaFiles(File& pool, const PlainProtobufOptions& options) : pool_(pool), folders_(options.import_paths) {
    const std::filesystem::path path = options.schema_file;
    if (!path.empty()) folders_.push_back(path.parent_path());
    if (path.empty()) add_text(kOwnFile, options.schema);
    else if (path.extension() == ".proto") add_text(path.filename(), content_of(path));
    else add_descriptor_set(path);
  }

  /// A Java class has a package and an outer class of its own in front of the message's name, and "$" before nested names.
  const pb::Descriptor& message_named(std::string name) const {
    if (name.empty() && first_ != nullptr) return *first_;
    std::ranges::replace(name, '$', '.');
    std::vector<const pb::Descriptor*> best;
    std::size_t best_rank = 0;
    for (const pb::Descriptor* message : messages_) {
      if (message->full_name() == name) return *message;
      const pb::FileDescriptor& file = *message->file();
      const std::string own = "." + message->full_name().substr(file.package().empty() ? 0 : file.package().size() + 1);
      if (!("." + name).ends_with(own)) continue;
      const std::string& package = file.options().has_java_package() ? file.options().java_package() : file.package();
      const std::size_t rank = own.size() + (name.starts_with(package + ".") ? package.size() : 0);
      if (rank > best_rank) best.clear();
      if (rank >= best_rank) best.push_back(message);
      best_rank = std::max(best_rank, rank);
    }
    if (best.size() == 1) return *best.front();
    if (best.empty()) throw Failure("it has no message " + quoted_excerpt(name, name.size()) + examples());
    throw Failure(quoted_excerpt(name, name.size()) + " may be " + best[0]->full_name() + " or " + best[1]->full_name());
  }

 private:
  void add_text(const std::string& name, const std::string& text) {
    started_.insert(name);
    const pb::FileDescriptorProto file = parse_file(name, text);
    for (const std::string& imported : file.dependency()) {
      const auto has_it = [&](const std::string& folder) {
        std::error_code ignored;
        return std::filesystem::exists(std::filesystem::path(folder) / imported, ignored);
      };
      const auto folder = std::ranges::find_if(folders_, has_it);
      if (folder != folders_.end() && !started_.contains(imported) && !pool_.has(imported))
        add_text(imported, content_of(std::filesystem::path(*folder) / imported));
    }
    add(file);
  }

  void add_descriptor_set(const std::filesystem::path& path) {
    pb::FileDescriptorSet files;
    if (!files.ParseFromString(content_of(path)) || files.file().empty())
      throw Failure(path.string() + " is not a descriptor set, and its name does not end in .proto");
    for (const pb::FileDescriptorProto& file : files.file()) {
      if (!pool_.has(file.name())) add(file);
    }
  }

  /// The last file is the schema's own, since imports come first.
  void add(const pb::FileDescriptorProto& file) {
    const pb::FileDescriptor& built = pool_.add(file);
    first_ = built.message_type_count() > 0 ? built.message_type(0) : nullptr;
    for (int i = 0; i < built.message_type_count(); ++i) list(*built.message_type(i));
  }

  void list(const pb::Descriptor& message) {
    if (!message.options().map_entry()) messages_.push_back(&message);
    for (int i = 0; i < message.nested_type_count(); ++i) list(*message.nested_type(i));
  }

  std::string examples() const { return first_ == nullptr ? "" : "; its first message is " + first_->full_name(); }

  File& pool_;
  std::vector<std::string> folders_;
  std::set<std::string> started_;  // files, so that a cycle of imports ends
  std::vector<const pb::Descriptor*> messages_;
  const pb::Descriptor* first_ = nullptr;
};

const ValueType& without_optional(const ValueType* type) { return type->kind == Kind::Optional ? *type->element : *type; }

/// With one schema for all messages, a field that it lacks is a mistake and not an older version.
void require_fields(const pb::Descriptor& message, const ValueType& type) {
  if (type.kind != Kind::Record && type.kind != Kind::Tuple) return;
  const FieldMatch match = match_fields(fields_of(message), type, {});
  if (type.kind == Kind::Record && !match.unmatched.empty())
    fail_in_field(match.unmatched.front()->name, "the message " + message.full_name() + " has no such field");
  for (int i = 0; const ValuePart* part : match.parts) {
    const Field& field = *message.field(i++);
    if (part == nullptr || field.message_type() == nullptr) continue;
    in_field(field.name(), [&] {
      if (const std::string undefined = undefined_type_of(field); !undefined.empty())
        throw PermanentFailure("its type " + undefined + " is in no file that was found; add its folder to the import paths");
      const ValueType& value = without_optional(part->type);
      require_fields(*field.message_type(), field.is_repeated() && value.element != nullptr ? without_optional(value.element) : value);
    });
  }
}

std::unique_ptr<File> load_schema(PlainProtobufOptions options, const ValueType& type) {
  if (options.schema.empty() && options.schema_file.empty()) {
    options.schema = proto_schema_text(type, {});
    options.message.clear();
  }
  const pb::LogSilencer quiet;
  auto file = std::make_unique<File>();
  try {
    file->use_only(SchemaFiles(*file, options).message_named(options.message));
  } catch (const Failure& failure) {
    throw PermanentFailure(std::string("the Protobuf schema cannot be used: ") + failure.what(), failure.details());
  }
  require_fields(*file->messages().front().second, type);
  return file;
}

}  // namespace
}  // namespace proto

FixedSchema plain_protobuf_schema(const PlainProtobufOptions& options) {
  const auto reader = [options](const ValueType& type, std::optional<TimeUnit> time_unit) {
    const MissingFields missing = options.unset_fields == UnsetFields::Defaults ? MissingFields::Default : MissingFields::Refuse;
    return proto::file_reader(proto::load_schema(options, type), type, {time_unit, missing}, options.unset_fields);
  };
  return {reader, [options](const ValueType& type) { return proto::first_message_writer(proto::load_schema(options, type), type); }};
}

}  // namespace weir
