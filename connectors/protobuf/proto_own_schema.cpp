#include <algorithm>
#include <set>

#include <weir/encoding/ascii.hpp>
#include <weir/protobuf/proto_writing.hpp>
#include <weir/registry/field_matching.hpp>

namespace weir {
namespace {

/// PostCodeType of post_code.
std::string type_name_for(std::string_view field) {
  std::string name = field.starts_with('_') ? "Part" : "";
  for (std::size_t i = 0; i < field.size(); ++i) {
    if (field[i] != '_') name += i == 0 || field[i - 1] == '_' ? ascii::upper(field[i]) : field[i];
  }
  return name + "Type";
}

/// POST_CODE of PostCode.
std::string constant_for(std::string_view name) {
  std::string constant;
  for (std::size_t i = 0; i < name.size(); ++i) {
    if (i > 0 && ascii::is_upper(name[i]) && !ascii::is_upper(name[i - 1]) && name[i - 1] != '_') constant += '_';
    constant += ascii::upper(name[i]);
  }
  return constant;
}

/// In proto3 the first symbol must be 0, and the symbols of all enums of a message share one scope.
std::string enum_text(const ValueType& type, const std::string& name, const std::string& indent) {
  std::vector<EnumSymbol> symbols;
  for (const EnumSymbol& symbol : type.symbols) {
    if (std::ranges::count(symbols, symbol.number, &EnumSymbol::number) == 0)
      symbols.insert(symbol.number == 0 ? symbols.begin() : symbols.end(), symbol);
  }
  if (symbols.front().number != 0) symbols.insert(symbols.begin(), {"Unspecified", 0});
  std::string text = indent + "enum " + name + " {\n";
  for (const EnumSymbol& symbol : symbols)
    text += indent + "  " + constant_for(name) + "_" + constant_for(symbol.name) + " = " + std::to_string(symbol.number) + ";\n";
  return text + indent + "}\n";
}

class ProtoText {
 public:
  explicit ProtoText(std::string_view name_field) : name_field_(name_field) {}

  /// A value that is no record becomes the field `value`.
  std::string message(const ValueType& type, const std::string& name, const std::string& indent) {
    if (type.is_required) return message(*type.element, name, indent);
    Scope scope{indent + "  "};
    std::string fields;
    int number = 0;
    const auto add = [&](const ValueType& part, const std::string& field) {
      const std::string declared = in_field(field, [&] { return field_type(part, type_name_for(field), scope); });
      fields += scope.indent + declared + " " + field + " = " + std::to_string(++number) + ";\n";
    };
    const ValuePart* left_out = match_fields({}, type, name_field_).name;
    if (type.kind != Kind::Record && type.kind != Kind::Tuple) add(type, "value");
    for (std::size_t i = 0; i < type.parts.size(); ++i) {
      if (&type.parts[i] != left_out)
        add(*type.parts[i].type, type.kind == Kind::Tuple ? "part" + field_name_of(type, i) : field_name_of(type, i));
    }
    return indent + "message " + name + " {\n" + fields + scope.types + indent + "}\n";
  }

  const std::set<std::string>& imports() const { return imports_; }

 private:
  struct Scope {
    std::string indent;
    std::string types = {};  // that its fields need
  };

  std::string field_type(const ValueType& type, const std::string& name, Scope& scope) {
    if (type.is_required) return field_type(*type.element, name, scope);
    if (type.kind == Kind::Optional) return "optional " + item_type(*type.element, name, scope);
    if (sort_of(type) == ValueSort::Bytes || (type.kind != Kind::List && type.kind != Kind::Map)) return item_type(type, name, scope);
    const ValueSort key = type.kind == Kind::Map ? sort_of(*type.element->parts[0].type) : ValueSort::Other;
    if (key != ValueSort::Text && key != ValueSort::Integer && key != ValueSort::Flag)
      return "repeated " + item_type(*type.element, name, scope);
    return "map<" + item_type(*type.element->parts[0].type, name, scope) + ", " + item_type(*type.element->parts[1].type, name, scope) +
           ">";
  }

  std::string item_type(const ValueType& type, const std::string& name, Scope& scope) {
    if (type.is_required) return item_type(*type.element, name, scope);
    if (!type.symbols.empty()) {
      scope.types += enum_text(type, name, scope.indent);
      return name;
    }
    if (sort_of(type) == ValueSort::Bytes) return "bytes";
    switch (type.kind) {
      case Kind::Bool: return "bool";
      case Kind::Int8:
      case Kind::Int16:
      case Kind::Int32: return "int32";
      case Kind::Int64: return "int64";
      case Kind::UInt8:
      case Kind::UInt16:
      case Kind::UInt32: return "uint32";
      case Kind::UInt64: return "uint64";
      case Kind::Float32: return "float";
      case Kind::Float64: return "double";
      case Kind::Text:
      case Kind::Decimal64:
      case Kind::Decimal128: return "string";
      case Kind::Time:
      case Kind::Timestamp: return imported("google/protobuf/timestamp.proto", "google.protobuf.Timestamp");
      case Kind::Duration: return imported("google/protobuf/duration.proto", "google.protobuf.Duration");
      case Kind::Date: return imported("google/type/date.proto", "google.type.Date");
      case Kind::TimeOfDay: return imported("google/type/timeofday.proto", "google.type.TimeOfDay");
      case Kind::Optional: throw PermanentFailure("Protobuf has no absent value within a list, a map or an optional");
      default: scope.types += message(type, name, scope.indent); return name;
    }
  }

  std::string imported(const char* file, const char* type) {
    imports_.insert(file);
    return type;
  }

  std::string_view name_field_;
  std::set<std::string> imports_;
};

}  // namespace

std::string proto_schema_text(const ValueType& type, const SchemaOptions& options) {
  const std::size_t dot = options.name.rfind('.');
  ProtoText proto(options.name_field);
  const std::string message = proto.message(type, options.name.substr(dot + 1), "");
  std::string text = "syntax = \"proto3\";\n";
  if (dot != std::string::npos) text += "package " + options.name.substr(0, dot) + ";\n";
  for (const std::string& file : proto.imports()) text += "import \"" + file + "\";\n";
  return text + "\n" + message;
}

}  // namespace weir
