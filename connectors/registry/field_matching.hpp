// Matches the names in a schema with those of a record, for all formats: fields, the branches of a union, and the symbols of an enum. A
// name that is the same comes first, then an alias, then the only name that is spelled alike (connectors/field_names.hpp). Pure.
//
// A union of several types is held by a choice: a record whose fields are all optional and named after the branches.
//
//   struct Event { std::optional<Deposit> deposit; std::optional<Withdrawal> withdrawal; std::optional<std::int64_t> long_; };
#pragma once

#include <span>

#include <weir/registry/plain_values.hpp>
#include <weir/registry/schema_format.hpp>

namespace weir {

struct SchemaField {
  std::string name;
  std::vector<std::string> aliases = {};
};

/// How one record of a schema goes with one type of record.
struct FieldMatch {
  std::vector<const ValuePart*> parts;      // for each of the schema's fields; null: the record lacks it
  std::vector<const ValuePart*> unmatched;  // of the record
  const ValuePart* name = nullptr;          // the `name_field`, if the record has it
};

/// Tuples match by place, if they have as many parts.
FieldMatch match_fields(std::span<const SchemaField> fields, const ValueType& record, std::string_view name_field);

/// For a source. The field that gets no value, although it needs one; null if there is none.
const ValuePart* missing_field(const FieldMatch& match, MissingFields rule);
[[noreturn]] void fail_missing_field();
/// For a source: empty unless the record gets no value at all from the schema's record `name`.
std::string warning_of(const FieldMatch& match, const std::string& name);
/// For a sink. Throws PermanentFailure when a field would be left out against the rule.
void require_matched(const FieldMatch& match, ExtraFields rule);

/// Gives the `name_field` of a record its value, if the match has one.
void put_name(const FieldMatch& match, std::string_view name, void* record);
/// The text in the `name_field`; empty if it is absent.
std::string_view name_in(const ValuePart& part, const void* record);

/// The field of a choice for the branch with that name, such as "shop.Deposit" or "long"; null if the record is no choice or has none.
const ValuePart* choice_for(std::string_view branch, const ValueType& record, std::string_view name_field);

/// The same for a branch that is a record with these fields. Null also if it is one of its fields that the record names.
const ValuePart* choice_for(std::string_view branch, std::span<const SchemaField> fields, const ValueType& record,
                            std::string_view name_field);

/// Null if the enum has none of that name.
const EnumSymbol* symbol_named(std::string_view name, const ValueType& type);
/// The index of a symbol among those of a schema. Throws PermanentFailure when it is not among them.
std::size_t symbol_index(std::string_view symbol, std::span<const std::string> symbols);

/// Throws PermanentFailure with the field's name before the message, or before the path in it: "field 'address.city': …".
[[noreturn]] void fail_in_field(std::string_view name, std::string_view message, const SharedErrorDetails& details = {});
/// The same for a failure within the field. If that names an inner field, the two names are joined to a path.
[[noreturn]] void fail_in_field(std::string_view name, const Failure& inner);

/// Runs `work`, and names the field in a PermanentFailure.
template <class Work>
auto in_field(std::string_view name, const Work& work) {
  try {
    return work();
  } catch (const PermanentFailure& failure) {
    fail_in_field(name, failure);
  }
}

/// What a part is called in a schema that follows from its record: a tuple's are _0, _1, …
std::string field_name_of(const ValueType& record, std::size_t index);

}  // namespace weir
