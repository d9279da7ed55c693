// Clusters up to Weir 0.19 ignored a script's checkpoint directory, so a running job may name one that the nodes cannot or must not use. The
// directory therefore counts only if the bundle (script_bundle.hpp) has the field "uploads", which earlier releases neither write nor read.
// Scripts that cannot name such a directory do not get the field, so the ids of their bundles stay the same.
#pragma once

#include <weir/node/script_bundle.hpp>

namespace weir {

/// `bytes` is the encoded form of `bundle`.
bool ignores_checkpoint_dir(const ScriptBundle& bundle, std::string_view bytes);

}  // namespace weir
