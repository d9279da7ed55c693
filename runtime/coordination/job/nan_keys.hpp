// Releases up to 0.5 hashed a NaN by its bits, and the NaN of 0.0 / 0.0 is not that of a parsed "nan". Now all are one key, which may belong
// to another task than the one that stored it. So such a checkpoint's rows of operators with floating-point keys count as scattered: a
// restore reads them all and deals them out anew. Keyed functions store the bytes and the hash of a key, and these are rewritten.
#pragma once

#include <string>

#include <weir/coordination/restore.hpp>
#include <weir/state/manifest.hpp>

namespace weir {

/// The state in which a keyed function notes its key_shape().
constexpr const char* kKeyShapeTable = "~key";

/// Whether such a release wrote the checkpoint.
bool tells_nans_apart(const Manifest& manifest);

/// Whether the schema of keyed rows shows a floating-point number in their key. That of a keyed function's rows never does.
bool has_real_keys(ChunkKind kind, const std::string& schema);
/// The shape that a chunk of kKeyShapeTable holds, if it has a floating-point number; otherwise empty.
std::string real_key_shape(const StateChunk& chunk);

/// Needs all of the operator's chunks. Where a keyed function had state under several NaNs, one of them goes on, and that is a warning.
void unite_nan_keys(const std::string& name, StoredOperator& op);

}  // namespace weir
