// One RocksDB database, without a write-ahead log. Its directory goes with it; its copies stay.
//
//   DIR/<id>.live/db/       a store that is open
//   DIR/<id>.copy/          a checkpoint of one, by hard links: complete, or not there under this name
#pragma once

#include <filesystem>
#include <memory>

#include <rocksdb/options.h>

#include <weir/state/cold_store.hpp>

#include "read_pool.hpp"

namespace weir::rocks {

inline constexpr const char* kLive = ".live";
inline constexpr const char* kCopy = ".copy";

/// What the stores of a disk share. It outlives them.
struct Shared {
  std::filesystem::path directory;
  rocksdb::Options options;
  ReadPool readers;
};

/// An empty one. Throws Failure.
std::unique_ptr<ColdStore> open_store(Shared& shared);
/// Null when the copy cannot be had.
std::unique_ptr<ColdStore> open_copy(Shared& shared, CopyId copy);

}  // namespace weir::rocks
