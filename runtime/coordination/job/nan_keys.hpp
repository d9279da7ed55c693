// Releases up to 0.5 hashed a NaN by its bits, so 0.0 / 0.0 and a parsed "nan" were different keys. Now all NaNs are one key, which may
// belong to a different task. When restoring such a checkpoint, all rows of operators with floating-point keys are therefore read and
// repartitioned. Keyed functions store the bytes and the hash of a key, and both are rewritten.
#pragma once

#include <string>

#include <weir/coordination/restore.hpp>
#include <weir/state/manifest.hpp>

namespace weir {

/// The state in which a keyed function notes its key_shape().
constexpr const char* kKeyShapeTable = "~key";

/// True if a release up to 0.5 wrote the checkpoint.
bool tells_nans_apart(const Manifest& manifest);

/// Whether the schema of keyed rows shows a floating-point number in their key. That of a keyed function's rows never does.
bool has_real_keys(ChunkKind kind, const std::string& schema);
/// The shape that a chunk of kKeyShapeTable holds, if it has a floating-point number; otherwise empty.
std::string real_key_shape(const StateChunk& chunk);

/// Requires all chunks of the operator. If a keyed function had state under several NaNs, one state is kept and a warning is logged.
void unite_nan_keys(const std::string& name, StoredOperator& op);

}  // namespace weir
