#include <weir/sql/user_functions.hpp>

#include <algorithm>
#include <cctype>

#include <weir/base/hash.hpp>
#include <weir/rows/native_call.hpp>
#include <weir/rows/user_channel.hpp>
#include <weir/sql/code_settings.hpp>
#include <weir/sql/parser.hpp>
#include <weir/sql/type_names.hpp>
#include <weir/tables/python_table.hpp>

namespace weir::sql {
namespace {

/// Returns the connector of the Python job that has pickled this function, or null for any other function.
const rows::PythonConnector* pickling_job_of(const CatalogEntry& function, const rows::TableConnectors& connectors) {
  const auto found = connectors.by_name.find("python");
  if (found == connectors.by_name.end() || !function.foreign_class.text.starts_with("weir$")) return nullptr;
  return dynamic_cast<const rows::PythonConnector*>(found->second.get());
}

rows::DataType type_in_signature(const std::string& text, const rows::UserFunction& function) {
  ScriptText script("", text);
  try {
    return type_of(parse_type_name(script));
  } catch (const SqlError& error) {
    throw PermanentFailure("the function " + function.name + " declares the type " + text + ": " + error.message());
  }
}

/// Python does not enforce NOT NULL.
rows::DataType nullable_throughout(rows::DataType type) {
  const bool has_entries = type.id == rows::TypeId::Map || type.id == rows::TypeId::Multiset;
  for (rows::Field& field : has_entries ? type.fields.front().type.fields : type.fields) field.type = nullable_throughout(field.type);
  return type.id == rows::TypeId::Multiset ? rows::DataType::multiset(type.key()) : type.or_null();
}

rows::UserSignature user_signature_of(const rows::UserFunction& function, UserFunctions::Properties properties,
                                      const rows::Expressions& arguments) {
  rows::DataType result = type_in_signature(properties["returns"], function);
  if (function.language == "Python") result = nullable_throughout(std::move(result));
  if (properties["kind"] == "table") result = rows::DataType::array(result.not_null());
  rows::Fields parameters = mapped(arguments, [](const rows::Expression& argument) { return rows::Field{"", argument.type()}; });
  if (!properties["takes"].empty()) parameters = type_in_signature(properties["takes"], function).fields;
  if (parameters.size() != arguments.size()) {
    throw PermanentFailure(function.name + " takes " + std::to_string(parameters.size()) +
                           (parameters.size() == 1 ? " argument, not " : " arguments, not ") + std::to_string(arguments.size()));
  }
  return {.arguments = rows::encode_arguments(arguments),
          .parameters = std::move(parameters),
          .result = std::move(result),
          .time_zone = {},
          .deterministic = properties["deterministic"] == "true",
          .finishes = properties["finishes"] == "true",
          .retracts = properties["retracts"] == "true",
          .merges = properties["merges"] == "true",
          .accumulator = properties["accumulator"]};
}

}  // namespace

void UserFunctions::add_jar(const std::string& path) {
  if (std::ranges::count(jars_, path) == 0) jars_.push_back(path);
}

UserFunctions::Loaded& UserFunctions::load(const CatalogEntry& entry) {
  const rows::PythonConnector* const job = pickling_job_of(entry, connectors_);
  if (job == nullptr && !code_) throw PermanentFailure("this program cannot call functions in Java or Python");
  rows::UserFunction function{nullptr, "C++", entry.name.text, entry.foreign_class.text};
  if (job == nullptr && entry.language == "CPP") {
    function.native = code_->native(entry.files, function.implementation);
  } else {
    const CodeEnvironment environment = environment_of(entry, settings_, jars_);
    function.host = job != nullptr ? job->functions() : code_->host(environment);
    function.language = environment.language;
    function.job_parameters = job_parameters_of(settings_);
  }
  std::ranges::transform(function.name, function.name.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  std::vector<Loaded>& variants = loaded_[function.name];
  if (const auto known = std::ranges::find(variants, function, &Loaded::function); known != variants.end()) return *known;
  Loaded loaded{function, variants.size()};
  if (function.native) {
    loaded.description["kind"] = std::array{"scalar", "table", "aggregate"}.at(static_cast<std::size_t>(function.native->kind));
  } else if (job == nullptr) {
    loaded.description = code_->properties(function, rows::user_request(rows::UserRequest::Describe));
  } else {
    for (const auto& [key, value] : entry.table.options) loaded.description[key.text] = value.text;
  }
  // A Python job only numbers its functions, and Weir's own parameters only limit concurrency.
  std::uint64_t definition = job == nullptr ? hash_bytes(function.implementation) : 0;
  for (const auto& [key, value] : function.job_parameters) {
    if (!key.starts_with("weir.")) definition = hash_join(hash_join(definition, hash_bytes(key)), hash_bytes(value));
  }
  if (std::uint64_t& all = definitions_.try_emplace(function.name, definition).first->second; all != definition)
    all = hash_join(all, definition);
  return variants.emplace_back(std::move(loaded));
}

std::shared_ptr<const rows::UserCall> UserFunctions::bind(const CatalogEntry& entry, const rows::Expressions& arguments) {
  Loaded& loaded = load(entry);
  const std::string encoded = rows::encode_arguments(arguments);
  std::shared_ptr<const rows::UserCall>& call = loaded.calls[settings_.time_zone + " " + encoded];
  if (call) return call;
  if (loaded.function.native)
    return call = std::make_shared<rows::UserCall>(loaded.function, loaded.variant, rows::native_signature(loaded.function, arguments));
  Properties properties = loaded.description;
  if (pickling_job_of(entry, connectors_) == nullptr) {
    rows::MessageWriter request = rows::user_request(rows::UserRequest::Bind);
    properties.merge(code_->properties(loaded.function, request.add(loaded.function.name).add_number(std::ssize(arguments)).add(encoded)));
  }
  for (const auto& property : properties) {
    if (property.first.starts_with("RAW:")) raw_layouts_.insert(property);
  }
  rows::UserSignature signature = user_signature_of(loaded.function, std::move(properties), arguments);
  signature.time_zone = settings_.time_zone;
  call = std::make_shared<rows::UserCall>(loaded.function, loaded.variant, std::move(signature));
  return call;
}

}  // namespace weir::sql
