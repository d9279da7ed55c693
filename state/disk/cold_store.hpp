// The names that key_value_store.hpp had up to release 0.13.
#pragma once

#include <weir/state/key_value_store.hpp>

namespace weir {

using ColdScan = StoreScan;
using ColdLog = BlockLog;
using ColdStore = KeyValueStore;
using ColdDisk = StoreFactory;

}  // namespace weir
