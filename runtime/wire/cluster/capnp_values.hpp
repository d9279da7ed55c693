// Texts and sizes between our types and Cap'n Proto's, for the codecs of this folder.
#pragma once

#include <string>

#include <capnp/blob.h>

namespace weir::wire {

inline std::string text(capnp::Text::Reader stored) { return {stored.begin(), stored.size()}; }

/// The result borrows `ours`.
inline capnp::Text::Reader text(const std::string& ours) { return {ours.data(), ours.size()}; }

capnp::uint size_of(const auto& list) { return static_cast<capnp::uint>(list.size()); }

}  // namespace weir::wire
