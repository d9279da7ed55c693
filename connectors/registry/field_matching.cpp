#include <weir/registry/field_matching.hpp>

#include <algorithm>

#include <weir/base/error_codes.hpp>
#include <weir/connectors/connector_terms.hpp>
#include <weir/connectors/field_names.hpp>

namespace weir {
namespace {

struct FieldMismatch : PermanentFailure {
  FieldMismatch(std::string_view why, const ErrorDetails& located)
      : PermanentFailure(("field '" + located.subject + "': ").append(why), located), reason(why) {}
  std::string reason;
};

/// What the field holds, also if it is optional.
const ValueType& held_type(const ValuePart& part) { return part.type->kind == Kind::Optional ? *part.type->element : *part.type; }

bool is_name_field(const ValuePart& part, std::string_view name_field) {
  return !name_field.empty() && part.name == name_field && held_type(part).kind == Kind::Text;
}

/// The index of the one item that passes the test; empty if none or several do.
template <class Test>
std::optional<std::size_t> only_one(std::size_t count, Test passes) {
  std::optional<std::size_t> found;
  for (std::size_t i = 0; i < count; ++i) {
    if (!passes(i)) continue;
    if (found) return std::nullopt;
    found = i;
  }
  return found;
}

template <class NameAt>
std::optional<std::size_t> index_named(std::string_view name, std::size_t count, NameAt name_at) {
  for (std::size_t i = 0; i < count; ++i) {
    if (name_at(i) == name) return i;
  }
  return only_one(count, [&](std::size_t i) { return likeness(name, name_at(i)) >= Likeness::Alike; });
}

}  // namespace

FieldMatch match_fields(std::span<const SchemaField> fields, const ValueType& record, std::string_view name_field) {
  FieldMatch match{.parts = std::vector<const ValuePart*>(fields.size()), .unmatched = {}};
  for (std::size_t i = 0; const ValuePart& part : record.parts) {
    if (record.kind == Kind::Tuple && record.parts.size() == fields.size()) match.parts[i++] = &part;
    else if (is_name_field(part, name_field)) match.name = &part;
    else match.unmatched.push_back(&part);
  }
  const auto match_by = [&](auto fits) {
    std::erase_if(match.unmatched, [&](const ValuePart* part) {
      const auto found = only_one(fields.size(), [&](std::size_t i) { return match.parts[i] == nullptr && fits(fields[i], part->name); });
      if (found) match.parts[*found] = part;
      return found.has_value();
    });
  };
  match_by([](const SchemaField& field, std::string_view name) { return field.name == name; });
  match_by([](const SchemaField& field, std::string_view name) { return std::ranges::count(field.aliases, name) > 0; });
  match_by([](const SchemaField& field, std::string_view name) { return likeness(field.name, name) >= Likeness::Alike; });
  return match;
}

const ValuePart* missing_field(const FieldMatch& match, MissingFields rule) {
  const auto needy = std::ranges::find_if(match.unmatched, [](const ValuePart* part) { return !part->type->is_nullable(); });
  return rule == MissingFields::Default || needy == match.unmatched.end() ? nullptr : *needy;
}

std::string warning_of(const FieldMatch& match, const std::string& name) {
  const auto is_null = [](const ValuePart* part) { return part == nullptr; };
  if (match.parts.empty() || match.unmatched.empty() || match.name != nullptr || !std::ranges::all_of(match.parts, is_null)) return {};
  return "the message's " + quoted_excerpt(name, name.size()) + " has none of the record's fields, such as " +
         quoted_excerpt(match.unmatched.front()->name) + ", so the record is empty";
}

void require_matched(const FieldMatch& match, ExtraFields rule) {
  if (match.unmatched.empty()) return;
  if (match.unmatched.front()->name.empty()) throw PermanentFailure("the schema's record and the tuple differ in their number of fields");
  if (rule == ExtraFields::Refuse)
    fail_in_field(match.unmatched.front()->name, "the schema lacks it" + term::kOmitField.text(), term::kOmitField);
}

void put_name(const FieldMatch& match, std::string_view name, void* record) {
  if (match.name == nullptr) return;
  const ValueSlot slot{match.name->type, match.name->of(record)};
  if (slot.is(Kind::Optional)) slot.add([&](ValueSlot text) { put_text(name, text); });
  else put_text(name, slot);
}

std::string_view name_in(const ValuePart& part, const void* record) {
  const void* text = present_in(part, record);
  return text == nullptr ? std::string_view() : held_type(part).text(text);
}

const ValuePart* choice_for(std::string_view branch, const ValueType& record, std::string_view name_field) {
  const auto may_be_absent = [&](const ValuePart& part) { return part.type->is_nullable() || is_name_field(part, name_field); };
  if (record.kind != Kind::Record || !std::ranges::all_of(record.parts, may_be_absent)) return nullptr;
  for (const std::string_view name : {branch, branch.substr(branch.rfind('.') + 1)}) {
    const auto is_named = [&](const ValuePart& part) {
      return !is_name_field(part, name_field) && likeness(name, part.name) != Likeness::None;
    };
    if (const auto found = std::ranges::find_if(record.parts, is_named); found != record.parts.end()) return &*found;
  }
  return nullptr;
}

const ValuePart* choice_for(std::string_view branch, std::span<const SchemaField> fields, const ValueType& record,
                            std::string_view name_field) {
  const ValuePart* part = choice_for(branch, record, name_field);
  if (part == nullptr || part->type->element->kind != Kind::Record) return nullptr;
  if (std::ranges::count(match_fields(fields, record, name_field).parts, part) == 0) return part;
  // Deposit{deposit} goes into a field `deposit` as a whole only if the type of that has a field `deposit` too.
  const auto same_name = [&](const ValuePart& inner) { return likeness(inner.name, part->name) >= Likeness::Alike; };
  return std::ranges::any_of(part->type->element->parts, same_name) ? part : nullptr;
}

const EnumSymbol* symbol_named(std::string_view name, const ValueType& type) {
  const auto index = index_named(name, type.symbols.size(), [&](std::size_t i) { return type.symbols[i].name; });
  return index ? &type.symbols[*index] : nullptr;
}

std::size_t symbol_index(std::string_view symbol, std::span<const std::string> symbols) {
  const auto index = index_named(symbol, symbols.size(), [&](std::size_t i) { return std::string_view(symbols[i]); });
  if (!index) throw PermanentFailure("the schema's enum has no symbol " + quoted_excerpt(symbol));
  return *index;
}

void fail_missing_field() { throw Failure("the message's schema lacks it; " + term::kNullableField.text(), term::kNullableField); }

void fail_in_field(std::string_view name, std::string_view message, const SharedErrorDetails& details) {
  ErrorDetails located = *details;
  located.code = error_codes::kFieldMismatch.name;
  located.subject = name;
  throw FieldMismatch(message, located);
}

void fail_in_field(std::string_view name, const Failure& inner) {
  const auto* nested = dynamic_cast<const FieldMismatch*>(&inner);
  if (nested == nullptr) fail_in_field(name, inner.what(), inner.details());
  fail_in_field(std::string(name) + "." + inner.details()->subject, nested->reason, inner.details());
}

std::string field_name_of(const ValueType& record, std::size_t index) {
  return record.parts[index].name.empty() ? "_" + std::to_string(index) : std::string(record.parts[index].name);
}

}  // namespace weir
