#include <algorithm>
#include <cmath>
#include <exception>
#include <map>

#include <nlohmann/json.hpp>

#include <weir/base/mapped.hpp>
#include <weir/connectors/json_writing.hpp>
#include <weir/registry/field_matching.hpp>
#include <weir/registry/json_bodies.hpp>
#include <weir/registry/time_types.hpp>

namespace weir {
namespace {

using Json = nlohmann::json;

constexpr int kMostPlanSteps = 100'000;  // references may go round, and alternatives multiply
constexpr int kDeepestSchema = 100;      // bounds the stack

/// One schema, and the document whose root its references count from.
struct Subschema {
  const Json* json;
  const Json* document;

  const Json* find(const char* keyword) const { return json->contains(keyword) ? &json->at(keyword) : nullptr; }
  Subschema inner(const Json& part) const { return {&part, document}; }
};

/// Schemas that all hold for a value, without those that only refer to others.
using AllOf = std::vector<Subschema>;

bool allows(const AllOf& all, std::string_view type) {
  const auto is_it = [&](const Json& name) {
    return name.is_string() && (name.get_ref<const std::string&>() == type || (type == "integer" && name == "number"));
  };
  return std::ranges::all_of(all, [&](const Subschema& schema) {
    const Json* names = schema.find("type");
    return *schema.json != false && (names == nullptr || std::any_of(names->begin(), names->end(), is_it));
  });
}

/// What a schema asks of a number or a text beyond its type.
class ValueLimits {
 public:
  explicit ValueLimits(const AllOf& all) {
    for (const Subschema& schema : all) {
      for (const char* keyword : {"minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "minLength", "maxLength"}) {
        if (const Json* limit = schema.find(keyword); limit != nullptr && limit->is_number()) limits_.emplace_back(keyword, *limit);
      }
      if (const Json* values = schema.find("enum")) add_choices(*values);
      if (const Json* value = schema.find("const"); value != nullptr && value->is_primitive()) add_choices(*value);
    }
  }

  const std::vector<std::string>& symbols() const { return symbols_; }

  /// `text` is the value in JSON.
  void check(std::string_view text) const {
    if (limits_.empty() && choices_.empty()) return;
    const Json value = Json::parse(text, nullptr, false);
    const auto refuse = [&](std::string_view keyword) {
      throw PermanentFailure("the schema's " + std::string(keyword) + " does not allow " + quoted_excerpt(text));
    };
    for (const std::vector<Json>& choices : choices_) {
      if (std::ranges::find(choices, value) == choices.end()) refuse("enum");
    }
    for (const auto& [keyword, limit] : limits_) {
      if (keyword.ends_with("Length") != value.is_string() || value.is_boolean()) continue;
      const auto begins_letter = [](char byte) { return (byte & 0xc0) != 0x80; };
      const Json measure = value.is_string() ? Json(std::ranges::count_if(value.get_ref<const std::string&>(), begins_letter)) : value;
      const bool is_least = keyword.starts_with("min") || keyword.ends_with("Minimum");
      if (measure == limit ? keyword.starts_with("exclusive") : is_least == (measure < limit)) refuse(keyword);
    }
  }

 private:
  void add_choices(const Json& values) {
    choices_.emplace_back();
    for (const Json& value : values) {
      if (value.is_primitive()) choices_.back().push_back(value);
      if (value.is_string()) symbols_.push_back(value.get<std::string>());
    }
  }

  std::vector<std::pair<std::string_view, Json>> limits_;
  std::vector<std::vector<Json>> choices_;
  std::vector<std::string> symbols_;
};

/// Makes writers; see json_body_writer().
class JsonPlanner {
 public:
  JsonPlanner(const RegisteredSchema& schema, const SchemaOptions& options) : options_(options) {
    const auto add = [&](const std::string& name, const std::string& text) {
      const auto shallow = [](int depth, Json::parse_event_t, const Json&) {
        if (depth > kDeepestSchema) throw PermanentFailure("the schema is nested too deeply");
        return true;
      };
      documents_[name] = Json::parse(text, shallow, false);
      if (documents_[name].is_discarded()) throw PermanentFailure("the schema is not valid JSON");
    };
    for (const ImportedSchema& imported : schema.imports) add(imported.name, imported.text);
    add("", schema.text);
  }

  BodyWriter whole(const ValueType& type) { return plan({{&documents_.at(""), &documents_.at("")}}, type); }

 private:
  Subschema referred(const Subschema& from, const std::string& reference) const {
    const std::size_t hash = std::min(reference.find('#'), reference.size());
    const auto other = documents_.find(reference.substr(0, hash));
    if (other == documents_.end()) throw PermanentFailure("the schema's references lack " + quoted_excerpt(reference));
    const Json& document = hash == 0 ? *from.document : other->second;
    return {&document.at(Json::json_pointer(reference.substr(std::min(hash + 1, reference.size())))), &document};
  }

  /// The ways to satisfy `chosen` and all of `open`: one for each choice among the branches of oneOf and anyOf.
  void expand(AllOf chosen, AllOf open, std::vector<AllOf>& ways) {
    if (++steps_ > kMostPlanSteps || chosen.size() > kDeepestSchema)
      throw PermanentFailure("the schema's references are circular, or too many");
    if (open.empty()) return ways.push_back(std::move(chosen));
    const Subschema schema = chosen.emplace_back(open.back());
    open.pop_back();
    if (const Json* reference = schema.find("$ref")) open.push_back(referred(schema, reference->get<std::string>()));
    if (const Json* parts = schema.find("allOf")) {
      for (const Json& part : *parts) open.push_back(schema.inner(part));
    }
    const Json* branches = schema.find("oneOf") != nullptr ? schema.find("oneOf") : schema.find("anyOf");
    if (branches == nullptr) return expand(std::move(chosen), std::move(open), ways);
    for (const Json& branch : *branches) {
      open.push_back(schema.inner(branch));
      expand(chosen, open, ways);
      open.pop_back();
    }
  }

  std::vector<AllOf> ways_of(const AllOf& schemas) {
    std::vector<AllOf> ways;
    expand({}, schemas, ways);
    return ways;
  }

  bool allows_null(const AllOf& schemas) {
    const auto lists_null = [](const Subschema& schema) {
      const Json* values = schema.find("enum") != nullptr ? schema.find("enum") : schema.find("const");
      return values == nullptr || values->is_null() ||
             std::any_of(values->begin(), values->end(), [](const Json& v) { return v.is_null(); });
    };
    return std::ranges::any_of(ways_of(schemas),
                               [&](const AllOf& way) { return allows(way, "null") && std::ranges::all_of(way, lists_null); });
  }

  BodyWriter plan(const AllOf& schemas, const ValueType& type) {
    if (type.kind == Kind::Optional) {
      return [&type, nullable = allows_null(schemas), write = plan(schemas, *type.element)](std::string& out, const void* value) {
        if (const void* present = present_in(type, value)) write(out, present);
        else if (nullable) out += "null";
        else throw PermanentFailure("it has no value, and the schema allows no null for it");
      };
    }
    std::vector<BodyWriter> fitting;
    std::exception_ptr misfit;
    for (const AllOf& way : ways_of(schemas)) {
      try {
        fitting.push_back(plan_way(way, type));
      } catch (const PermanentFailure&) {
        misfit = std::current_exception();
      }
    }
    if (fitting.empty() && misfit) std::rethrow_exception(misfit);
    if (fitting.empty()) throw PermanentFailure("the schema allows no value for it");
    return fitting.size() == 1 ? fitting.front() : first_that_takes(std::move(fitting));
  }

  static BodyWriter first_that_takes(std::vector<BodyWriter> writers) {
    return [writers = std::move(writers)](std::string& out, const void* value) {
      const std::size_t before = out.size();
      for (std::size_t i = 0; i + 1 < writers.size(); ++i) {
        try {
          return writers[i](out, value);
        } catch (const PermanentFailure&) {
          out.resize(before);
        }
      }
      writers.back()(out, value);
    };
  }

  /// The schemas that a keyword of any of them has.
  static AllOf under(const AllOf& all, const char* keyword) {
    AllOf found;
    for (const Subschema& schema : all) {
      if (const Json* part = schema.find(keyword); part != nullptr && !part->is_array()) found.push_back(schema.inner(*part));
    }
    return found;
  }

  BodyWriter plan_way(const AllOf& all, const ValueType& type) {
    const bool is_object = type.kind == Kind::Record || (type.kind == Kind::Map && type.element->parts[0].type->kind == Kind::Text);
    if (type.is_json) return [&type](std::string& out, const void* value) { append_json(out, type, value, TimeStyle::Iso); };
    if (is_plain_kind(type)) return plan_plain(all, type);
    if (!allows(all, is_object ? "object" : "array"))
      throw PermanentFailure("the schema has no " + std::string(is_object ? "object" : "array") + " for it");
    if (type.kind == Kind::Record) return plan_record(all, type);
    if (type.kind == Kind::Tuple) return plan_tuple(all, type);
    const ValuePart* key = is_object ? type.element->parts.data() : nullptr;
    const BodyWriter item =
        is_object ? plan(under(all, "additionalProperties"), *type.element->parts[1].type) : plan(under(all, "items"), *type.element);
    return [&type, key, item](std::string& out, const void* items) {
      const std::size_t first = (out += key != nullptr ? '{' : '[').size();
      type.each(items, [&](const void* element) {
        if (out.size() > first) out += ',';
        if (key == nullptr) return item(out, element);
        append_json_text(out, key->type->text(key->of(element)));
        item(out += ':', type.element->parts[1].of(element));
      });
      out += key != nullptr ? '}' : ']';
    };
  }

  static bool is_plain_kind(const ValueType& type) { return sort_of(type) != ValueSort::Other && type.kind != Kind::List; }

  BodyWriter plan_tuple(const AllOf& all, const ValueType& type) {
    std::vector<BodyWriter> parts;
    for (const ValuePart& part : type.parts) {
      AllOf schemas = under(all, "items");
      for (const Subschema& schema : all) {
        const Json* items = schema.find("prefixItems") != nullptr ? schema.find("prefixItems") : schema.find("items");
        if (items != nullptr && items->is_array() && parts.size() < items->size()) schemas = {schema.inner(items->at(parts.size()))};
      }
      parts.push_back(plan(schemas, *part.type));
    }
    return [&type, parts = std::move(parts)](std::string& out, const void* tuple) {
      out += '[';
      for (std::size_t i = 0; i < parts.size(); ++i) parts[i](out.append(i == 0 ? "" : ","), type.parts[i].of(tuple));
      out += ']';
    };
  }

  struct Member {
    std::string name;
    AllOf schemas = {};
    bool required = false;
    const ValuePart* part = nullptr;  // null: `text` has the value too
    std::string text = {};            // "name":
    BodyWriter write = {};
    bool is_left_out = false;  // when it has no value
  };

  static std::vector<Member> members_of(const AllOf& all) {
    std::vector<Member> members;
    const auto named = [&](const std::string& name) -> Member& {
      const auto found = std::ranges::find(members, name, &Member::name);
      return found != members.end() ? *found : members.emplace_back(Member{name});
    };
    for (const Subschema& properties : under(all, "properties")) {
      for (const auto& property : properties.json->items()) named(property.key()).schemas.push_back(properties.inner(property.value()));
    }
    for (const Subschema& schema : all) {
      if (const Json* required = schema.find("required"); required != nullptr && required->is_array()) {
        for (const Json& name : *required) named(name.get<std::string>()).required = true;
      }
    }
    return members;
  }

  /// The fields of the record in its order, then the fields that the schema requires.
  std::vector<Member> matched_members(const AllOf& all, const ValueType& type) const {
    std::vector<Member> members = members_of(all);
    const auto fields = mapped(members, [](const Member& member) { return SchemaField{member.name}; });
    const FieldMatch match = match_fields(fields, type, options_.name_field);
    for (std::size_t i = 0; i < members.size(); ++i) members[i].part = match.parts[i];
    const AllOf others = under(all, "additionalProperties");
    if (std::ranges::any_of(others, [](const Subschema& schema) { return *schema.json == false; })) {
      require_matched(match, options_.extra_fields);
    } else if (options_.extra_fields == ExtraFields::Refuse) {
      for (const ValuePart* part : match.unmatched) members.push_back({std::string(part->name), others, false, part});
    }
    std::erase_if(members, [](const Member& member) { return member.part == nullptr && !member.required; });
    std::ranges::stable_sort(members, {},
                             [&](const Member& member) { return member.part != nullptr ? member.part - type.parts.data() : PTRDIFF_MAX; });
    return members;
  }

  BodyWriter plan_record(const AllOf& all, const ValueType& type) {
    std::vector<Member> members = matched_members(all, type);
    for (Member& member : members) {
      append_json_text(member.text, member.name);
      member.text += ':';
      if (member.part == nullptr) {
        const auto has_default = [](const Subschema& schema) { return schema.find("default") != nullptr; };
        const auto given = std::ranges::find_if(member.schemas, has_default);
        if (given == member.schemas.end()) fail_in_field(member.name, "the record lacks it, and the schema has no default for it");
        member.text += given->find("default")->dump();
      } else {
        member.write = in_field(member.name, [&] { return plan(member.schemas, *member.part->type); });
        member.is_left_out = member.part->type->kind == Kind::Optional && !member.required && !allows_null(member.schemas);
      }
      member.schemas.clear();
    }
    return [members = std::move(members)](std::string& out, const void* record) {
      const std::size_t first = (out += '{').size();
      for (const Member& member : members) {
        if (member.is_left_out && present_in(*member.part, record) == nullptr) continue;
        out.append(out.size() > first ? "," : "").append(member.text);
        if (member.part != nullptr) in_field(member.name, [&] { member.write(out, member.part->of(record)); });
      }
      out += '}';
    };
  }

  static BodyWriter plan_plain(const AllOf& all, const ValueType& type) {
    const ValueLimits limits(all);
    return [limits, write = plain_writer(all, type, limits.symbols())](std::string& out, const void* value) {
      const std::size_t before = out.size();
      write(out, value);
      limits.check(std::string_view(out).substr(before));
    };
  }

  static BodyWriter plain_writer(const AllOf& all, const ValueType& type, const std::vector<std::string>& symbols) {
    const ValueSort sort = sort_of(type);
    const bool is_number = sort == ValueSort::Real || sort == ValueSort::Decimal;
    if (allows(all, "boolean") && sort == ValueSort::Flag)
      return [](std::string& out, const void* value) { out += load<bool>(value) ? "true" : "false"; };
    if (allows(all, "number") && is_number) {
      return [&type](std::string& out, const void* value) {
        if (!is_decimal(type.kind) && !std::isfinite(real_of(type, value))) throw PermanentFailure("JSON has no NaN and no infinity");
        append_json(out, type, value, TimeStyle::Iso);
      };
    }
    if (allows(all, "string") && converts_to(ValueSort::Text, type)) {
      return [&type, symbols = sort == ValueSort::Symbol ? symbols : std::vector<std::string>(), room = std::string()](
                 std::string& out, const void* value) mutable {
        const std::string_view text = text_of(type, value, room);
        append_json_text(out, symbols.empty() ? text : symbols[symbol_index(text, symbols)]);
      };
    }
    const TimeType* time = nullptr;  // Kafka Connect has the name of its type in the title
    for (const Subschema& title : under(all, "title")) {
      if (const auto* name = title.json->get_ptr<const std::string*>();
          name != nullptr && name->find('.') != std::string::npos && time == nullptr)
        time = time_type_named(*name);
    }
    if (!allows(all, "integer") || (time != nullptr ? !time->takes(type) : !converts_to(ValueSort::Integer, type)))
      throw PermanentFailure("the schema has no type that holds " + std::string(name_of(type.kind)));
    return [&type, time](std::string& out, const void* value) {
      append_decimal(out, {time != nullptr ? time->number_of(type, value) : integer_of(type, value)});
    };
  }

  const SchemaOptions& options_;
  std::map<std::string, Json> documents_;  // by the name of their reference; the schema itself has none
  int steps_ = 0;
};

}  // namespace

BodyWriter json_body_writer(const RegisteredSchema& schema, const ValueType& type, const SchemaOptions& options) {
  try {
    return JsonPlanner(schema, options).whole(type);
  } catch (const Json::exception& malformed) {
    throw PermanentFailure(std::string("the schema cannot be read as JSON Schema: ") + malformed.what());
  }
}

}  // namespace weir
