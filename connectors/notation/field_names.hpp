// Programs write one name in several styles: post_code, postCode, POST_CODE, Post Code. A column or member without an exact match is
// assigned to the field whose name differs only in style. A near match, such as _id for id, may mean something else. It is not read, but a
// message mentions it when the field gets no value.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include <weir/record/value_type.hpp>

namespace weir {

enum class Likeness : std::uint8_t {
  None,
  Near,   // the same letters and digits, and other signs: @timestamp, Cost Total $
  Alike,  // but for case, spaces, and underscores and hyphens within. Not so names of one letter: t and T often stand side by side
  Exact,
};

Likeness likeness(std::string_view name, std::string_view other);

/// The index of the field that has this name, or else of the only one that is spelled alike.
std::optional<std::size_t> field_for(std::string_view name, std::span<const ValuePart> fields);

/// Whether a name that belongs to none of the fields comes near that of this one.
bool is_near_miss(std::string_view name, const ValuePart& field, std::span<const ValuePart> fields);

/// For a message about a field of a record that has got no value: "; if '@at' is meant, set .notation = {.names = {{"at", "@at"}}}".
/// `outer` is the path of the record with a dot after it, or empty.
std::string name_advice(const ValueType& record, const ValuePart& field, std::string_view name, const std::string& outer = {});

}  // namespace weir
